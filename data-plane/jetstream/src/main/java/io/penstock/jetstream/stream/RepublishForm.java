package io.penstock.jetstream.stream;

import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.Republish;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StoredMessage;
import java.util.SplittableRandom;

/** How a stream republishes a message: under which subject, and with headers that tell where it is stored. */
record RepublishForm(String stream, SubjectTransform transform, boolean headersOnly) {
    /** Null if the stream does not republish. */
    static RepublishForm of(StreamConfig stream) {
        Republish config = stream.republish();
        if (config == null) {
            return null;
        }
        try {
            SubjectTransform transform = SubjectTransform.of(Outbox.source(config), Subjects.fromUtf8(config.dest()));
            return new RepublishForm(stream.name(), transform, config.headersOnly());
        } catch (InvalidTransformException e) {
            throw new IllegalStateException("stream " + stream.name() + " has an invalid republish", e);
        }
    }

    /** Whether a stream may republish what is published on this subject. */
    static boolean mayTake(StreamConfig stream, String subject) {
        return stream.republish() != null
                && (stream.subjectTransform() != null || Subjects.matches(Outbox.source(stream.republish()), subject));
    }

    /** Null if the message is not republished. A repeat gets the same subject from {@code random()}. */
    String subject(StoredMessage message) {
        return transform.apply(
                message.subject(),
                bound -> new SplittableRandom(message.timestampNanos() + message.sequence()).nextInt(bound));
    }

    byte[] headers(Outbox.Entry entry) {
        StoredMessage message = entry.message();
        String lines = "Nats-Stream: " + stream + "\r\nNats-Subject: " + Subjects.toUtf8(message.subject())
                + "\r\nNats-Sequence: " + message.sequence() + "\r\nNats-Time-Stamp: "
                + GoTime.format(message.timestampNanos())
                + "\r\nNats-Last-Sequence: " + entry.previousOnSubject() + "\r\n"
                + (headersOnly ? "Nats-Msg-Size: " + message.payload().length + "\r\n" : "");
        return Headers.append(message.headers(), lines);
    }

    byte[] payload(StoredMessage message) {
        return headersOnly ? Headers.NONE : message.payload();
    }
}
