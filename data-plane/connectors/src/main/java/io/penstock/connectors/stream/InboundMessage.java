package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.protocol.jetstream.ProducerHeaders;
import java.util.Set;
import java.util.stream.Collectors;

/** A message on its way from an external system into the stream. */
public final class InboundMessage {
    private final String subject;
    private final byte[] payload;
    private final Place source;
    private final String checksum;
    private final StringBuilder headers = new StringBuilder(320);

    /** Header lines for de-duplication, which a dead letter does not get. */
    private String deduplication = "";

    private String via = "";
    private boolean rerouted;

    /** @param payload null counts as empty */
    public InboundMessage(Place source, String subject, byte[] payload) {
        this.source = source;
        this.subject = subject;
        this.payload = payload == null ? new byte[0] : payload;
        this.checksum = Loops.checksum(this.payload);
    }

    /** Notes that the external system moved the message, as RabbitMQ does with a dead letter. */
    public void markRerouted() {
        rerouted = true;
    }

    /** Adds a header whose name the connector chose. It is escaped if NATS clients cannot read the value. */
    public InboundMessage set(String name, String value) {
        boolean plain = !value.startsWith(" ") && !value.endsWith(" ");
        for (int i = 0; plain && i < value.length(); i++) {
            plain = value.charAt(i) >= ' ' && value.charAt(i) <= '~';
        }
        return plain
                ? append(name, value)
                : append(Header.ESCAPED, Header.of(name, value).escape());
    }

    /** Adds a header of the external system. It is escaped if it is binary, invalid or could steer the stream. */
    public InboundMessage copy(String name, byte[] value) {
        Header header = new Header(name, value);
        if (name.equals(Header.VIA) && header.isPlain()) {
            via += "," + header.text();
        } else if (!header.isPlain() || header.hasPrefix("Nats-") || header.hasPrefix("Penstock-")) {
            return append(Header.ESCAPED, header.escape());
        }
        return append(name, header.text());
    }

    /** Has the stream store this message once, and only after {@code previous}. Replaces an earlier call. */
    public InboundMessage producer(String name, long sequence, long previous) {
        deduplication = ProducerHeaders.PRODUCER + ": " + name + "\r\n" + ProducerHeaders.SEQUENCE + ": " + sequence
                + "\r\n" + ProducerHeaders.PREVIOUS + ": " + previous + "\r\n";
        return this;
    }

    /** Has the stream drop repeats of this id within its duplicate window. */
    public InboundMessage messageId(String id) {
        deduplication = "Nats-Msg-Id: " + PercentEncoding.encode(id.getBytes(UTF_8), "") + "\r\n";
        return this;
    }

    public String subject() {
        return subject;
    }

    /** The bytes of payload and headers, without those that steer the stream. */
    public int size() {
        return payload.length + headers.length();
    }

    byte[] payload() {
        return payload;
    }

    public String payloadChecksum() {
        return checksum;
    }

    /** A checksum of source, subject, payload and headers, without those that differ between deliveries. */
    public String fingerprint(Set<String> changingHeaders) {
        String lasting = headers.toString()
                .lines()
                .filter(line -> !changingHeaders.contains(line.substring(0, line.indexOf(':'))))
                .collect(Collectors.joining("\n"));
        return checksum + Loops.checksum((source.name() + "\n" + subject + "\n" + lasting).getBytes(UTF_8));
    }

    /** Whether an outbound connector sent this message from that stream to its source. */
    public boolean isEchoOf(String streamIdentity) {
        return Loops.isEcho(via, streamIdentity, source, checksum, rerouted);
    }

    HeaderBlock headers() {
        return new HeaderBlock(
                deduplication + headers + Header.ORIGIN + ": " + Loops.origin(source, subject, checksum) + "\r\n");
    }

    /** @param whole false for a dead letter that has neither the payload nor the message's own headers */
    HeaderBlock deadLetterHeaders(String stream, String reason, String position, boolean whole) {
        InboundMessage added = new InboundMessage(source, subject, null)
                .set("Penstock-Dead-Reason", "rejected")
                .set("Penstock-Dead-Detail", reason)
                .set("Penstock-Dead-Stream", stream)
                .set("Penstock-Dead-Subject", subject)
                .set("Penstock-Dead-Position", position);
        if (whole) {
            added.headers.append(headers);
        } else {
            added.set("Penstock-Dead-Omitted-Bytes", Integer.toString(size()));
        }
        return new HeaderBlock(added.headers.toString());
    }

    private InboundMessage append(String name, String value) {
        headers.append(name).append(": ").append(value).append("\r\n");
        return this;
    }
}
