package io.penstock.consensus.link;

import java.util.OptionalInt;

/** The versions of the peer protocol that a node supports. Two nodes use the highest version that both support. */
public record VersionRange(int lowest, int highest) {
    /** Nodes of this version send no range in their greeting. */
    public static final int FIRST = 1;

    /** From this version on, large frames are sent in fragments. */
    public static final int FRAGMENTS = 2;

    /** From this version on, nodes know the records of mirrors, sources, schedules, counters and dead letters. */
    public static final int SOURCING = 3;

    /** From this version on, nodes know the balancer's records, incremental snapshots and chunked manifests. */
    public static final int BALANCING = 4;

    /** From this version on, nodes know the records and files of streams that archive to object storage. */
    public static final int ARCHIVING = 5;

    /** From this version on, nodes know the schemas of streams and the producer headers. */
    public static final int SCHEMAS = 6;

    /** From this version on, nodes know MQTT sessions. */
    public static final int MQTT = 7;

    /** From this version on, nodes move, restore and repair a stream's state in parts, and know MQTT's discard record. */
    public static final int STATE_PARTS = 8;

    /** From this version on, nodes compare their stores, recover groups, and name the streams that were deleted. */
    public static final int STORE_CHECKS = 9;

    /** From this version on, nodes compile patterns with lookaround and Avro names outside the specification. */
    public static final int SCHEMA_SYNTAX = 10;

    /** From this version on, nodes know MQTT's records that change subscriptions, and topic filters with escapes. */
    public static final int MQTT_CHANGES = 10;

    /** From this version on, nodes know the stream of MQTT's dead letters and the count of those that did not fit. */
    public static final int MQTT_DEAD_LETTERS = 10;

    /** From this version on, nodes know the record that gives stored messages their TTLs. */
    public static final int STORED_TTLS = 10;

    /** What this release supports. */
    public static final VersionRange SUPPORTED = new VersionRange(FIRST, MQTT_DEAD_LETTERS);

    public VersionRange {
        if (lowest < FIRST || highest < lowest || highest > 255) {
            throw new IllegalArgumentException("not a range of versions: " + lowest + " to " + highest);
        }
    }

    public static VersionRange only(int version) {
        return new VersionRange(version, version);
    }

    /** The highest common version; empty when the ranges do not overlap. */
    OptionalInt agree(VersionRange other) {
        int version = Math.min(highest, other.highest);
        return version >= Math.max(lowest, other.lowest) ? OptionalInt.of(version) : OptionalInt.empty();
    }

    @Override
    public String toString() {
        return lowest == highest ? "version " + lowest : "versions " + lowest + " to " + highest;
    }
}
