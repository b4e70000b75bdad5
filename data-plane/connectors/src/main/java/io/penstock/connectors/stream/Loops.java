package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Writes and reads the two headers that keep messages from circling. Pure. Both are stored in streams and external
 * systems, so their formats must stay readable.
 *
 * <p>{@link Header#VIA} has an entry {@code stream@connector:place:payload} for each time that the message, or one whose
 * headers it inherited, left a stream. Release 0.3.0 wrote only {@code stream}, and searches the header for it.
 * {@link Header#ORIGIN} is {@code place:key:payload:subject}. All parts but the stream's identity are checksums.
 */
final class Loops {
    /** Why an outbound connector does not send a message. */
    enum Kind {
        NONE,
        /** The message came from the destination. */
        ORIGIN,
        /** The message came back by another way after this connector sent it, or answers one that it sent. */
        CIRCLE
    }

    private Loops() {}

    static String viaEntry(String stream, String connector, Place to, String subject, byte[] payload) {
        return stream + "@" + checksum(connector) + ":"
                + address(to.name(), Objects.requireNonNullElse(to.key(), subject)) + ":" + checksum(payload);
    }

    /**
     * Whether the stream has this message already: it left the stream with this payload, and was last sent to the place
     * from which it now comes.
     *
     * @param rerouted whether the external system is known to have moved the message
     */
    static boolean isEcho(String via, String stream, Place from, String payloadChecksum, boolean rerouted) {
        if (!via.contains(stream)) {
            return false;
        }
        List<String> entries = List.of(via.split(" *, *", -1));
        List<String> own =
                entries.stream().filter(entry -> entry.startsWith(stream + "@")).toList();
        if (own.isEmpty()) {
            // Release 0.3.0 did not say where it sent a message.
            return !rerouted;
        }
        String last = entries.getLast();
        return own.stream().anyMatch(entry -> entry.endsWith(":" + payloadChecksum))
                && (!last.contains("@")
                        || last.endsWith(":" + address(from.name(), from.key()) + ":" + payloadChecksum));
    }

    static String origin(Place from, String subject, String payloadChecksum) {
        return address(from.servers(), from.name()) + ":" + checksum(from.key()) + ":" + payloadChecksum + ":"
                + checksum(subject);
    }

    /**
     * Judges a stored message. An application that passes the headers on with another subject or payload has made a
     * new message, which is always sent.
     *
     * @param subject null if the stream transforms subjects
     */
    static Kind outbound(String origin, String via, String connector, Place to, String subject, byte[] payload) {
        String[] parts = origin.split(":", -1);
        if (parts.length != 4
                || !parts[2].equals(checksum(payload))
                || (subject != null && !parts[3].equals(checksum(subject)))) {
            return Kind.NONE;
        }
        if (parts[0].equals(address(to.servers(), to.name()))
                && (to.key() == null || parts[1].equals(checksum(to.key())))) {
            return Kind.ORIGIN;
        }
        return via.contains("@" + checksum(connector) + ":") ? Kind.CIRCLE : Kind.NONE;
    }

    static String checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    private static String checksum(String text) {
        return checksum(text.getBytes(UTF_8));
    }

    private static String address(String outer, String inner) {
        return checksum(outer + "\n" + inner);
    }
}
