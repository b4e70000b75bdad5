package io.penstock.jetstream.state.header;

/** The headers by which a publisher asks something of a stream. Their names match in exact case only. */
public enum HeaderField {
    MESSAGE_ID("Nats-Msg-Id"),
    EXPECTED_STREAM("Nats-Expected-Stream"),
    EXPECTED_LAST_MESSAGE_ID("Nats-Expected-Last-Msg-Id"),
    EXPECTED_LAST_SEQUENCE("Nats-Expected-Last-Sequence"),
    EXPECTED_LAST_SUBJECT_SEQUENCE("Nats-Expected-Last-Subject-Sequence"),
    EXPECTED_SUBJECT("Nats-Expected-Last-Subject-Sequence-Subject"),
    ROLLUP("Nats-Rollup"),
    TTL("Nats-TTL"),
    STREAM_SOURCE("Nats-Stream-Source"),
    INCREMENT("Nats-Incr"),
    SCHEDULE("Nats-Schedule"),
    SCHEDULER("Nats-Scheduler"),
    SCHEDULE_NEXT("Nats-Schedule-Next"),
    BATCH_ID("Nats-Batch-Id"),
    REQUEST_INFO("Nats-Request-Info");

    private static final HeaderField[] ALL = values();

    public final String header;

    /** This field in a set of fields that is kept as an int. */
    final int bit;

    @SuppressWarnings("EnumOrdinal")
    HeaderField(String header) {
        this.header = header;
        this.bit = 1 << ordinal();
    }

    /** The field that the line at {@code line} sets, or null. */
    public static HeaderField at(byte[] bytes, int line, int end) {
        if (line < end && bytes[line] == 'N') {
            for (HeaderField field : ALL) {
                if (Headers.names(bytes, line, end, field.header)) {
                    return field;
                }
            }
        }
        return null;
    }
}
