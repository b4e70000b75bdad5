package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import java.util.List;
import java.util.Locale;

/** What a series records. Rates are per second. */
public enum Metric {
    MESSAGES_IN(true),
    MESSAGES_OUT(true),
    BYTES_IN(true),
    BYTES_OUT(true),
    ACKS(true),
    REDELIVERIES(true),
    CONNECTIONS(false),
    STORAGE_BYTES(false),
    MEMORY_BYTES(false),
    MESSAGES(false),
    CONSUMERS(false),
    LAG_MESSAGES(false),
    LAG_SECONDS(false),
    ACK_PENDING(false),
    WAITING_PULLS(false);

    // Rows store their values in these orders, so a new metric goes at the end.
    private static final List<Metric> OF_ACCOUNT = List.of(
            MESSAGES_IN,
            MESSAGES_OUT,
            BYTES_IN,
            BYTES_OUT,
            REDELIVERIES,
            CONNECTIONS,
            STORAGE_BYTES,
            MEMORY_BYTES,
            LAG_MESSAGES,
            LAG_SECONDS);
    private static final List<Metric> OF_STREAM = List.of(
            MESSAGES_IN, MESSAGES_OUT, REDELIVERIES, STORAGE_BYTES, MESSAGES, CONSUMERS, LAG_MESSAGES, LAG_SECONDS);
    private static final List<Metric> OF_CONSUMER =
            List.of(MESSAGES_OUT, ACKS, REDELIVERIES, LAG_MESSAGES, LAG_SECONDS, ACK_PENDING, WAITING_PULLS);

    private final boolean rate;

    Metric(boolean rate) {
        this.rate = rate;
    }

    public static List<Metric> of(SeriesKey.Kind kind) {
        return switch (kind) {
            case ACCOUNT -> OF_ACCOUNT;
            case STREAM -> OF_STREAM;
            case CONSUMER -> OF_CONSUMER;
        };
    }

    boolean isRate() {
        return rate;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
