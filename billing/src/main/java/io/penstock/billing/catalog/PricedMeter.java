package io.penstock.billing.catalog;

import java.math.BigDecimal;

/** The meters that a plan can charge for. */
public enum PricedMeter {
    /** Bytes delivered to clients. */
    EGRESS("egress_bytes", "GB", "Egress"),
    /** Stored bytes times replicas, over time. */
    STORAGE("storage_byte_seconds", "GB-month", "Storage"),
    /** The 95th percentile of the hourly maxima. */
    CONNECTIONS("connections_max", "connections", "Connections"),
    /** Bytes in object storage, counted once, over time. */
    ARCHIVE("archive_byte_seconds", "GB-month", "Archive"),
    /** Bytes published by clients. */
    INGRESS("ingress_bytes", "GB", "Ingress"),
    /** Bytes that streams were given to store. */
    WRITES("write_bytes", "GB", "Stream writes"),
    /** Subjects and protocol lines sent to clients. */
    PROTOCOL("protocol_bytes", "GB", "Protocol overhead"),
    /** Payloads read and written through REST and the console. */
    REST("rest_bytes", "GB", "REST transfers"),
    /** Bytes sent to another region. */
    CROSS_REGION("cross_region_bytes", "GB", "Cross-region traffic");

    private static final BigDecimal BYTES_PER_GB = BigDecimal.TEN.pow(9);

    private final String key;
    private final String unit;
    private final String label;

    PricedMeter(String key, String unit, String label) {
        this.key = key;
        this.unit = unit;
        this.label = label;
    }

    public String key() {
        return key;
    }

    public String unit() {
        return unit;
    }

    public String label() {
        return label;
    }

    /** Whether it measures bytes kept over time. */
    public boolean stored() {
        return this == STORAGE || this == ARCHIVE;
    }

    /** Whether it measures bytes that are moved. Only these can be capped. */
    public boolean traffic() {
        return !stored() && this != CONNECTIONS;
    }

    /** How many raw units (bytes, byte-seconds, connections) make one {@link #unit()} in a month of this length. */
    public BigDecimal rawPerUnit(long monthSeconds) {
        return switch (this) {
            case EGRESS, INGRESS, WRITES, PROTOCOL, REST, CROSS_REGION -> BYTES_PER_GB;
            case STORAGE, ARCHIVE -> BYTES_PER_GB.multiply(BigDecimal.valueOf(monthSeconds));
            case CONNECTIONS -> BigDecimal.ONE;
        };
    }
}
