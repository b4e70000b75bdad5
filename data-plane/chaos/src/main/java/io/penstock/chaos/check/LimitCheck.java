package io.penstock.chaos.check;

import java.util.List;

/** I9: no sample shows more than a limit allows, and what is counted is what is there. */
public final class LimitCheck {
    /** Bytes a message without headers counts in files, besides subject and payload. */
    private static final int RECORD_BYTES = 30;

    /** What a stream may hold. */
    public record Limits(long messages, long bytes, long perSubject) {
        /** No limit. */
        public static final long ANY = Long.MAX_VALUE;
    }

    private LimitCheck() {}

    public static void stream(String stream, Limits limits, List<StreamSample> samples, Violations violations) {
        for (StreamSample sample : samples) {
            atMost(stream, "messages", sample.messages(), limits.messages(), violations);
            atMost(stream, "bytes", sample.bytes(), limits.bytes(), violations);
            atMost(stream, "messages of one subject", sample.mostOfASubject(), limits.perSubject(), violations);
        }
    }

    public static void ackPending(String consumer, long most, List<ConsumerSample> samples, Violations violations) {
        samples.forEach(sample -> atMost(consumer, "unacknowledged messages", sample.ackPending(), most, violations));
    }

    /** @param entries all of the stream at the time of the sample, none with headers */
    public static void usage(String stream, StreamSample sample, List<Entry> entries, Violations violations) {
        long bytes = entries.stream()
                .mapToLong(entry ->
                        RECORD_BYTES + entry.subject().length() + entry.value().length())
                .sum();
        if (sample.messages() != entries.size() || sample.bytes() != bytes) {
            violations.add(
                    "I9",
                    "%s counts %d messages and %d bytes, and holds %d and %d"
                            .formatted(stream, sample.messages(), sample.bytes(), entries.size(), bytes));
        }
    }

    private static void atMost(String who, String what, long has, long most, Violations violations) {
        if (has > most) {
            violations.add("I9", "%s has %d %s, the limit is %d".formatted(who, has, what, most));
        }
    }
}
