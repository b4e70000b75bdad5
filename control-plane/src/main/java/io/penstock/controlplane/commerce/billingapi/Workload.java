package io.penstock.controlplane.commerce.billingapi;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * A steady flow of messages, and what the meters count for it. A stored flow is published with acknowledgements, and each
 * reader is a pull consumer that acknowledges each message. {@code WorkloadMeteringTest} compares the result with a node's. Pure.
 *
 * @param rate messages a second
 * @param size the bytes of a message's headers and payload
 * @param retention how long a stream keeps a message; null for core messages, which no stream stores
 * @param archiveAfter when a message moves to the archive; null for never
 * @param standbys the copies of the stream in other regions
 */
record Workload(
        double rate, long size, long readers, Duration retention, long replicas, Duration archiveAfter, long standbys) {
    /** The average month. */
    static final Duration MONTH = Duration.ofHours(730);

    private static final int SUBJECT_BYTES = 20;

    /** What a message counts in storage besides its subject and size. */
    private static final int STORED_BYTES = 30;

    /** What a message's log record holds besides its subject and size. */
    private static final int RECORD_BYTES = 6;

    /** {@code MSG}, the subscription's id, the size, spaces and line ends. */
    private static final int LINE_BYTES = 15;

    private static final int INBOX_BYTES = 52;

    /** With names of about eight characters for stream and consumer, and sequences of eight digits. */
    private static final int ACK_SUBJECT_BYTES = 68;

    private static final int PUBLISH_ACK_BYTES = 35;

    /** {@code +ACK}, and a message's part of a pull request. */
    private static final int ACK_BYTES = 5;

    /** A connection gets a PING and a PONG every two minutes. */
    private static final double PING_BYTES_PER_SECOND = 12 / 120.0;

    /** The quantities of an estimate, by the names of their parameters. */
    enum Quantity {
        EGRESS_BYTES,
        INGRESS_BYTES,
        WRITE_BYTES,
        PROTOCOL_BYTES,
        REST_BYTES,
        CROSS_REGION_BYTES,
        STORAGE_BYTES,
        ARCHIVE_BYTES
    }

    /** The protocol bytes of a month for connections that stay open. */
    static double pingBytes(long connections) {
        return connections * PING_BYTES_PER_SECOND * MONTH.toSeconds();
    }

    /** The traffic in this time, and what is stored once the retention is reached. */
    Map<Quantity, Double> during(Duration time) {
        double messages = rate * time.toSeconds();
        Map<Quantity, Double> use = new EnumMap<>(Quantity.class);
        if (retention == null) {
            use.put(Quantity.INGRESS_BYTES, messages * size);
            use.put(Quantity.EGRESS_BYTES, messages * readers * size);
            use.put(Quantity.PROTOCOL_BYTES, messages * readers * (LINE_BYTES + SUBJECT_BYTES));
            return use;
        }
        double copies = 1.0 + standbys;
        double storedPerSecond = rate * (size + SUBJECT_BYTES + STORED_BYTES) * copies;
        Duration local = archiveAfter == null || archiveAfter.compareTo(retention) > 0 ? retention : archiveAfter;
        use.put(Quantity.INGRESS_BYTES, messages * (size + readers * ACK_BYTES));
        use.put(Quantity.EGRESS_BYTES, messages * ((double) readers * size + PUBLISH_ACK_BYTES));
        use.put(
                Quantity.PROTOCOL_BYTES,
                messages * (LINE_BYTES + INBOX_BYTES + readers * (LINE_BYTES + SUBJECT_BYTES + ACK_SUBJECT_BYTES)));
        use.put(Quantity.WRITE_BYTES, messages * (size + SUBJECT_BYTES + RECORD_BYTES) * copies);
        use.put(Quantity.CROSS_REGION_BYTES, messages * size * standbys);
        use.put(Quantity.STORAGE_BYTES, storedPerSecond * local.toSeconds() * replicas);
        use.put(Quantity.ARCHIVE_BYTES, storedPerSecond * retention.minus(local).toSeconds());
        return use;
    }
}
