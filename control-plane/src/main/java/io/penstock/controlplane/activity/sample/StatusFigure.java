package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;

/** The figures of the broker's status that a snapshot keeps for the Prometheus export. */
public enum StatusFigure {
    DISCARDED("/discarded"),
    EXPIRED_UNREAD("/expired_unread"),
    REFUSED("/refused_without_reply"),
    MIRROR_LAG("/mirror/lag"),
    MIRROR_LAG_NANOS("/mirror/lag_time"),
    /** Comes from the stream's info. */
    FAILOVER_AGE_NANOS(null),
    DEAD_LETTERS("/dead_letters/stored"),
    DEAD_LETTERS_WAITING("/dead_letters/waiting"),
    PUBLISH_TO_ACK_MICROS("/publish_to_ack/sum_micros");

    /** With a bucket's index, the key of its count. Empty buckets are left out. */
    private static final String BUCKET = "ACKED_";

    private final String pointer;

    StatusFigure(String pointer) {
        this.pointer = pointer;
    }

    /** The keys are texts, so that a release can read a snapshot with figures that it does not know. */
    static Map<String, Long> of(JsonNode status) {
        Map<String, Long> figures = new HashMap<>();
        for (StatusFigure figure : values()) {
            if (figure.pointer != null && status.at(figure.pointer).isNumber()) {
                figures.put(figure.name(), status.at(figure.pointer).asLong());
            }
        }
        JsonNode counts = status.at("/publish_to_ack/counts");
        for (int i = 0; i < counts.size(); i++) {
            if (counts.path(i).asLong() > 0) {
                figures.put(BUCKET + i, counts.path(i).asLong());
            }
        }
        return Map.copyOf(figures);
    }

    static Map<String, Long> of(StreamSample stream) {
        Map<String, Long> figures = new HashMap<>(of(stream.status()));
        stream.info().failoverAge().ifPresent(age -> figures.put(FAILOVER_AGE_NANOS.name(), age.toNanos()));
        return Map.copyOf(figures);
    }

    /** A bucket of the times from publish to ack, in counters that have {@link #PUBLISH_TO_ACK_MICROS}. */
    public static long ackedIn(int bucket, Counters counters) {
        return counters.figures().getOrDefault(BUCKET + bucket, 0L);
    }

    /** Null when the broker did not report it. */
    public Long in(Counters counters) {
        return counters.figures() == null ? null : counters.figures().get(name());
    }
}
