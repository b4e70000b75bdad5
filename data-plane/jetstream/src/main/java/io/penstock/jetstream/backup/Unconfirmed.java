package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.stream.Republisher;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StoredMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * The republished messages that the receiving stream had not confirmed at a backup, so that its copy may lack them.
 *
 * @param confirmed the sequence before them
 * @param held the outbox's copies, since the stream may have removed the messages
 */
record Unconfirmed(long confirmed, List<Outbox.Entry> held) {
    /** An outbox is larger only by single large messages, and {@code state.json} must stay readable. */
    private static final long MAX_HELD_BYTES = 2L * Outbox.MAX_HELD_BYTES;

    /** Null if there are none. */
    static Unconfirmed of(StreamLeader stream) {
        Outbox outbox = stream.machine().features().outbox();
        Republisher republisher = stream.feature(Republisher.class);
        if (republisher == null || republisher.confirmed() >= outbox.last()) {
            return null;
        }
        List<Outbox.Entry> held = new ArrayList<>();
        long bytes = 0;
        for (Outbox.Entry next = outbox.after(republisher.confirmed());
                next != null;
                next = outbox.after(next.sequence())) {
            if (bytes + next.bytes() <= MAX_HELD_BYTES) {
                bytes += next.bytes();
                held.add(next);
            }
        }
        return new Unconfirmed(republisher.confirmed(), held);
    }

    void write(ObjectNode out) {
        ArrayNode messages = out.put("confirmed", confirmed).putArray("held");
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
        return new Unconfirmed(confirmed, held);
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
