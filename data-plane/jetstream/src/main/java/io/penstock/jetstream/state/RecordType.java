package io.penstock.jetstream.state;

/**
 * The records of a log entry. An entry is a run of records:
 *
 * <pre>
 *   length | type | stream id | body
 * </pre>
 *
 * Numbers are varints, the type is one byte; length counts what follows it. A record's time is the entry's time plus its
 * position in the entry, in nanoseconds.
 *
 * <p>A sliced {@code PURGE} ends with one more varint, the sequence where its search may begin. Nothing below it
 * matches any more. A {@code TICK} without a limit, as 0.1.0 wrote
 * it, removes up to 10,000 messages.
 */
public enum RecordType {
    /** Makes a stream; the id is that of the entry and position. Body: account, configuration. */
    STREAM_CREATE(1),
    /** Replaces a stream's configuration. Body: configuration; optionally its version, and whether to read stored TTLs. */
    STREAM_UPDATE(2),
    /** Removes a stream and everything in it. Body: account, folder and erasures of its archive, if it has one. */
    STREAM_DELETE(3),
    /** As {@link #PUBLISH_V2}, with the headers read by {@code LegacyHeaders}. Only earlier releases write it. */
    PUBLISH(4),
    /** Removes messages. Body: count, patterns; sequence below which; how many to keep. */
    PURGE(5),
    /** Stores consecutive messages of a fast batch, each on its own. Body: see {@link FastBatchRecord}. */
    PUBLISH_FAST(20),
    /** Removes one message. Body: sequence, whether to erase. */
    MESSAGE_DELETE(6),
    /** Makes or updates a consumer. Body: name, action, limit, configuration; after a failover, the stream name that was asked. */
    CONSUMER_PUT(7),
    /** Removes a consumer. Body: name. */
    CONSUMER_DELETE(8),
    /** What a consumer delivered and what came back. Body: see {@code ConsumerOps}. */
    CONSUMER_OPS(9),
    /** Sets a consumer back. Body: consumer id, sequence or 0, earlier sequences to deliver first. */
    CONSUMER_RESET(10),
    /** Pauses or resumes a consumer. Body: name, time to resume or 0. */
    CONSUMER_PAUSE(11),
    /** Time has passed: removes what has come to its end. Body: optionally, how many messages to remove at most. */
    TICK(12),
    /** Messages of a stream that comes from another group. Body: (sequence, time, subject, headers, payload)*. */
    IMPORT(13),
    /** The rest of a stream that comes from another group, which is whole then. Body: see {@link StreamCopy}. */
    IMPORT_END(14),
    /** A stream goes to another group: it takes no more changes here. Body: version of the metadata that says so. */
    FENCE(15),
    /** A stream stays after all. Body: version of the metadata that says so. For version 0, see {@code MoveArrival}. */
    UNFENCE(16),
    /** Replicas compare: each notes what its streams come to. Body: first stream id, how many streams. */
    CHECK(17),
    /** The cluster's metadata takes in a stream from before the node joined. Body: generation, version. */
    ADOPT(18),
    /** As {@link #PUBLISH_BATCH_V2}, with the headers read by {@code LegacyHeaders}. Only earlier releases write it. */
    PUBLISH_BATCH(19),
    /** Removes messages that no replica can read, and lists them as lost. Body: sequences. */
    MESSAGES_LOST(22),
    /** Stores a message. Body: subject, length of headers, headers, payload. */
    PUBLISH_V2(24),
    /** Stores all messages of an atomic batch or none. Body: see {@link BatchRecord}. */
    PUBLISH_BATCH_V2(25),
    /** As {@link #TICK}, but an expired purge of a key leaves no marker. For streams with delete markers. */
    TICK_V2(26),
    /**
     * Another record, whose removal of messages may be left to {@link #CLEANUP} records. Body: its type, its body.
     */
    DEFERRED(27),
    /** Another record with the {@link AuditEvent} of its change. It has no stream id. Body: its type, the event, its rest. */
    AUDITED(59),
    /** Does one slice of a deferred removal, and forgets the message ids that have left the duplicate window. */
    CLEANUP(28),
    /** Stores messages of a mirror or source, and advances its position. Body: see {@link SourcedRecord}. */
    SOURCED(29),
    /** Sets the position of a mirror or source whose origin was replaced. Body: see {@link SourcedRecord}. */
    SOURCE_RESET(30),
    /** Leaves out the sequences up to one that a restored queue's mirror has reached. Body: that sequence. */
    SKIP(55),
    /** Fires schedules, or sets when they are due. Body: see {@link ScheduleRecord}. */
    SCHEDULED(31),
    /** Stores a message unless its producer sequence was stored before. Body: producer sequence, then as {@link #PUBLISH_V2}. */
    PUBLISH_ONCE(40),
    /**
     * A publish that its node may resend. Body: sender, number, distance to the sender's oldest open
     * number, then the type and body of the publish.
     */
    NUMBERED(46),
    /** Begins to keep account of republishing, or notes its progress. Body: see {@code Outbox}. */
    REPUBLISHED(52),
    /** Gives stored messages their TTLs. Body: last sequence read, (sequence, time, TTL + 1)*. */
    STORED_TTLS(39),
    /** Changes the map of archived objects. Body: see {@code ArchiveRecord}. */
    ARCHIVE(41),
    /** Replaces the stream's schemas. Body: expected generation, generation, bundle. */
    SCHEMAS(42),
    /** Changes the MQTT sessions of a queue. Body: see {@code MqttRecord}. */
    MQTT(43),
    /** A {@code StatePart} of the body of {@link #IMPORT_END}; the last part ends the import. */
    IMPORT_PART(44),
    /** What a standby without cuts copied beside messages. Only earlier releases write it. Body: see {@code FailoverRecord}. */
    FAILOVER(45),
    /** A step of a standby that takes cuts. Body: see {@link CutRecord}. */
    CUT(47);

    /**
     * A bit in the type's byte. The record's time may be earlier than its stream's last one, so the stream keeps its
     * messages' times in order by itself.
     */
    public static final int KEEP_ORDER = 0x80;

    /**
     * Another such bit. Every node had {@code ClusterFeature.SAFE_DEFAULTS} when the record was written, so it is applied
     * by the rules of that feature.
     */
    public static final int SAFE_RULES = 0x40;

    /** The bits of the type's byte that are no part of the type. */
    public static final int FLAGS = KEEP_ORDER | SAFE_RULES;

    private static final RecordType[] BY_CODE = new RecordType[64];

    static {
        for (RecordType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    private final int code;

    RecordType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Whether it brings messages or a consumer's progress, and so changes no configuration. */
    boolean carriesTraffic() {
        return switch (this) {
            case PUBLISH,
                    PUBLISH_V2,
                    PUBLISH_BATCH,
                    PUBLISH_BATCH_V2,
                    PUBLISH_FAST,
                    CONSUMER_OPS,
                    SOURCED,
                    SCHEDULED,
                    PUBLISH_ONCE,
                    NUMBERED,
                    REPUBLISHED,
                    MQTT -> true;
            default -> false;
        };
    }

    /** The type with this code. */
    public static RecordType of(int code) {
        RecordType type = code < BY_CODE.length ? BY_CODE[code] : null;
        if (type == null) {
            throw new IllegalStateException("log record of unknown type " + code + ": written by a newer version");
        }
        return type;
    }
}
