package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.consumer.context.RepublishTail;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.stream.Republisher;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StoredMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;

/**
 * The republished messages that the receiving stream had not confirmed when it or the sender was copied, so that its copy may
 * lack them.
 *
 * @param confirmed the sequence before them
 * @param imported whether the streams of other accounts may lack them too
 * @param held the outbox's copies, since the stream may have removed the messages
 */
record Unconfirmed(long confirmed, boolean imported, List<Outbox.Entry> held) {
    /** An outbox and a tail fit into this, apart from single large messages, and {@code state.json} stays readable. */
    private static final long MAX_HELD_BYTES = 4L * Outbox.MAX_HELD_BYTES;

    /**
     * Null if there are none.
     *
     * @param management whether the copy may be one for which the stream is held
     */
    static Unconfirmed of(StreamLeader stream, boolean management) {
        Outbox outbox = stream.machine().features().outbox();
        Republisher republisher = stream.feature(Republisher.class);
        if (republisher == null) {
            return null;
        }
        List<RepublishTail> tails = management ? stream.ledConsumers().holds().tails() : List.of();
        long confirmed = republisher.confirmed();
        TreeMap<Long, Outbox.Entry> copies = new TreeMap<>();
        for (Outbox.Entry next = outbox.after(confirmed); next != null; next = outbox.after(next.sequence())) {
            copies.put(next.sequence(), next);
        }
        for (RepublishTail tail : tails) {
            confirmed = Math.min(confirmed, tail.confirmed());
            tail.held().forEach(entry -> copies.put(entry.sequence(), entry));
        }
        boolean imported = tails.stream().anyMatch(RepublishTail::reachesImporters);
        List<Outbox.Entry> held = new ArrayList<>();
        long bytes = 0;
        for (Outbox.Entry next : copies.values()) {
            if (bytes + next.bytes() <= MAX_HELD_BYTES) {
                bytes += next.bytes();
                held.add(next);
            } else if (Outbox.replaces(stream.machine().config())) {
                tails.forEach(RepublishTail::drop);
            }
        }
        return confirmed >= outbox.last() ? null : new Unconfirmed(confirmed, imported, held);
    }

    void write(ObjectNode out) {
        ArrayNode messages =
                out.put("confirmed", confirmed).put("imported", imported).putArray("held");
        for (Outbox.Entry entry : held) {
            StoredMessage message = entry.message();
            byte[] body = Arrays.copyOf(message.headers(), message.headers().length + message.payload().length);
            System.arraycopy(message.payload(), 0, body, message.headers().length, message.payload().length);
            messages.addObject()
                    .put("seq", message.sequence())
                    .put("time", message.timestampNanos())
                    .put("previous", entry.previousOnSubject())
                    .put("subject", message.subject())
                    .put("hdr_len", message.headers().length)
                    .put("body", body);
        }
    }

    static Unconfirmed read(JsonNode in, long lastSequence) throws ArchiveException {
        long confirmed = Math.min(Archive.number(in, "confirmed"), lastSequence);
        List<Outbox.Entry> held = new ArrayList<>();
        long before = confirmed;
        for (JsonNode message : in.path("held")) {
            long sequence = Archive.number(message, "seq");
            long headers = Archive.number(message, "hdr_len");
            byte[] body = body(message);
            if (sequence <= before || sequence > lastSequence || headers > body.length) {
                throw unreadable();
            }
            before = sequence;
            String subject = message.path("subject").asText();
            long time = Archive.number(message, "time");
            Archive.message(new ArchiveEntry(subject, time, sequence, (int) headers, body), MAX_HELD_BYTES);
            held.add(new Outbox.Entry(
                    new StoredMessage(
                            sequence,
                            time,
                            subject,
                            Arrays.copyOf(body, (int) headers),
                            Arrays.copyOfRange(body, (int) headers, body.length)),
                    Archive.number(message, "previous")));
        }
        if (held.stream().mapToLong(Outbox.Entry::bytes).sum() > MAX_HELD_BYTES) {
            throw unreadable();
        }
        return new Unconfirmed(confirmed, in.path("imported").asBoolean(), held);
    }

    private static byte[] body(JsonNode message) throws ArchiveException {
        try {
            return Base64.getDecoder().decode(message.path("body").asText());
        } catch (IllegalArgumentException _) {
            throw unreadable();
        }
    }

    private static ArchiveException unreadable() {
        return new ArchiveException(ArchiveEntry.STATE + ": the messages to republish cannot be read");
    }
}
