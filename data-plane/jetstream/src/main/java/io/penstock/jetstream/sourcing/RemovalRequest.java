package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.state.cut.CutConfig;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.cut.RemovalLog;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * A mirror's question about what its origin has removed. It may be repeated.
 *
 * @param identity of the origin that the mirror copies; empty when it is not known
 * @param last the mirror's last sequence
 * @param feed the one that answered last, or 0
 * @param offset how many bytes of that feed the mirror is done with
 * @param keeps whether the mirror holds messages that the origin has removed
 * @param renames whether the mirror stores messages under other subjects
 * @param consumer the name of the mirror's consumer, whose heartbeats may be a {@link QuietOrigin}; empty for none
 * @param limits the mirror's own
 */
record RemovalRequest(
        String mirror,
        String identity,
        long last,
        long feed,
        long offset,
        Scope scope,
        boolean keeps,
        boolean renames,
        String consumer,
        StreamConfig limits) {

    /** Which removals the mirror wants. The order is part of the format. */
    enum Scope {
        ERASURES,
        ALL,
        /** All, for a mirror that is a bucket. */
        BUCKET,
        /** See {@link StoppedMirror}. */
        NONE
    }

    RemovalLog.Content content() {
        return switch (scope) {
            case NONE -> RemovalLog.Content.NONE;
            case ERASURES -> RemovalLog.Content.ERASURES;
            case ALL, BUCKET -> renames ? RemovalLog.Content.ALL_BY_SEQUENCE : RemovalLog.Content.ALL;
        };
    }

    /**
     * The weakest cause for which a following mirror removes a message of this origin. History that the mirror holds stays
     * whatever the origin's limits become, because a gap does not tell what made it.
     */
    Removal.Cause followed(StreamConfig origin) {
        // A queue removes each message once its mirror has it.
        if (origin.retention() != RetentionPolicy.LIMITS) {
            return Removal.Cause.ERASED;
        }
        boolean buckets = scope == Scope.BUCKET && Failover.isBucket(origin);
        if (!keeps && !(buckets ? hasLongerHistory(origin) : CutConfig.hasLongerLimits(limits, origin))) {
            return Removal.Cause.DISCARDED;
        }
        // A bucket would show a key's older value again. An origin that is a mirror reports its origin's limits as
        // purges.
        return buckets || origin.mirror() != null ? Removal.Cause.ERASED : Removal.Cause.DELETED;
    }

    /** Clients give a bucket's mirror no TTL by default, so only one that was set counts. */
    private boolean hasLongerHistory(StreamConfig origin) {
        long history = limits.maxMsgsPerSubject();
        return (origin.maxMsgsPerSubject() > 0 && (history <= 0 || history > origin.maxMsgsPerSubject()))
                || (origin.maxAge() > 0 && limits.maxAge() > origin.maxAge());
    }

    /**
     * The next {@link Removal}s of a feed.
     *
     * @param since older messages may come from an earlier stream of the origin's name
     * @param last the origin's last sequence
     * @param followed see {@link RemovalRequest#followed}
     * @param more whether to ask again at once
     */
    @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
    record Answer(long feed, long since, long last, Removal.Cause followed, boolean more, byte[] removals) {
        byte[] encode() {
            return new ByteWriter(removals.length + 48)
                    .int64(feed)
                    .varint(since)
                    .varint(last)
                    .u8(followed.ordinal())
                    .bool(more)
                    .block(removals)
                    .toBytes();
        }

        static Answer decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            return new Answer(
                    in.int64(), in.varint(), in.varint(), Removal.Cause.values()[in.u8()], in.bool(), in.block());
        }
    }

    @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
    LetterRequest encode() {
        return new LetterRequest.ForMirror(new ByteWriter(128)
                .text(mirror)
                .text(identity)
                .varint(last)
                .int64(feed)
                .varint(offset)
                .u8(scope.ordinal())
                .bool(keeps)
                .bool(renames)
                .text(consumer)
                .int64(limits.maxAge())
                .int64(limits.maxMsgs())
                .int64(limits.maxBytes())
                .int64(limits.maxMsgsPerSubject())
                .toBytes());
    }

    @SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
    static RemovalRequest decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new RemovalRequest(
                in.text(),
                in.text(),
                in.varint(),
                in.int64(),
                in.varint(),
                Scope.values()[in.u8()],
                in.bool(),
                in.bool(),
                in.text(),
                StreamConfig.builder()
                        .maxAge(in.int64())
                        .maxMsgs(in.int64())
                        .maxBytes(in.int64())
                        .maxMsgsPerSubject(in.int64())
                        .build());
    }
}
