package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.protocol.text.Digits;

/**
 * The subject an acknowledgement is published to: {@code $JS.ACK.<stream>.<consumer>.<deliveries>.<stream
 * sequence>.<consumer sequence>.<time>.<pending>}, or with domain and account hash before the stream.
 *
 * @param timeAt where the time begins in the subject
 * @param time the message time that the subject shows, in nanoseconds; negative when it is no number
 */
public record AckSubject(
        String stream,
        String consumer,
        long deliveries,
        long streamSequence,
        long consumerSequence,
        boolean longForm,
        String subject,
        int timeAt,
        long time) {
    private static final int SHORT_TOKENS = 9;
    private static final int LONG_TOKENS = 11;

    /** The nanoseconds of a message's time have more digits. */
    private static final int MOST_PLACEHOLDER_DIGITS = 9;

    /** Reads a subject; null when it is not of this form. */
    public static AckSubject parse(String subject) {
        int tokens = 1;
        for (int i = 0; i < subject.length(); i++) {
            if (subject.charAt(i) == '.') {
                tokens++;
            }
        }
        int from;
        if (tokens == SHORT_TOKENS || tokens == SHORT_TOKENS + 1) {
            from = "$JS.ACK.".length();
        } else if (tokens >= LONG_TOKENS) {
            from = subject.indexOf('.', subject.indexOf('.', "$JS.ACK.".length()) + 1) + 1;
        } else {
            return null;
        }
        int streamEnd = subject.indexOf('.', from);
        int consumerEnd = subject.indexOf('.', streamEnd + 1);
        int deliveriesEnd = subject.indexOf('.', consumerEnd + 1);
        int streamSequenceEnd = subject.indexOf('.', deliveriesEnd + 1);
        int consumerSequenceEnd = subject.indexOf('.', streamSequenceEnd + 1);
        long deliveries = Digits.parse(subject, consumerEnd + 1, deliveriesEnd);
        long streamSequence = Digits.parse(subject, deliveriesEnd + 1, streamSequenceEnd);
        long consumerSequence = Digits.parse(subject, streamSequenceEnd + 1, consumerSequenceEnd);
        if (deliveries < 0 || streamSequence <= 0 || consumerSequence <= 0) {
            return null;
        }
        return new AckSubject(
                subject.substring(from, streamEnd),
                subject.substring(streamEnd + 1, consumerEnd),
                deliveries,
                streamSequence,
                consumerSequence,
                tokens >= LONG_TOKENS,
                subject,
                consumerSequenceEnd + 1,
                parseTime(subject, consumerSequenceEnd + 1));
    }

    private static long parseTime(String subject, int at) {
        try {
            return Long.parseLong(subject, at, subject.indexOf('.', at), 10);
        } catch (NumberFormatException e) {
            return Long.MIN_VALUE;
        }
    }

    /** The message's key in the consumer's pending set. A redriven message is known by the time that it shows. */
    public long key(ConsumerState consumer) {
        if (consumer.deadLetters() == null) {
            return streamSequence;
        }
        long key = RedrivenMessage.FIRST_KEY + time;
        RedrivenMessage message = consumer.redriven(key);
        return message != null && message.sequence() == streamSequence ? key : streamSequence;
    }

    /** Whether a program built the subject from a sequence, with a placeholder for the time. */
    boolean isHandMade() {
        return subject.indexOf('.', timeAt) - timeAt <= MOST_PLACEHOLDER_DIGITS;
    }

    /** Whether the subject shows this message time. */
    public boolean hasTime(long nanos) {
        return time == nanos;
    }
}
