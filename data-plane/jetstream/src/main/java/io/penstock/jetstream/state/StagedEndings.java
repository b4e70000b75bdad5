package io.penstock.jetstream.state;

import io.penstock.jetstream.state.cut.ExtraHistory;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.function.LongConsumer;

/**
 * The rollups and TTLs among the messages that a standby with extra history has staged. A new leader of the origin reports
 * their work as that of limits, so the standby tells it apart by itself. They are dormant state until the cut is taken:
 *
 * <pre>
 *   (sequence | what it rolls up | its end, or 0)*
 * </pre>
 */
final class StagedEndings {
    private static final String NAME = "staged endings";
    private static final int NOTHING = 0;
    private static final int SUBJECT = 1;
    private static final int ALL = 2;

    private final StandbyState standby;
    private final PublishHeaders headers = new PublishHeaders();
    private final ByteWriter added = new ByteWriter(16);
    private final boolean notes;

    StagedEndings(StreamMachine stream) {
        this.standby = stream.features().standby();
        this.notes = stream.messages().safeRules() && standby.keepsHistory(stream.config());
    }

    void note(long sequence, long time, MessageBytes message) {
        if (!notes || message.headersLength == 0) {
            return;
        }
        StreamConfig origin = standby.config();
        headers.parse(message.array, message.headersOffset, message.headersLength);
        boolean rollsUp = headers.rollup != null && origin.allowRollupHdrs();
        boolean ends = headers.ttlNanos > 0 && origin.allowMsgTtl();
        if (rollsUp || ends) {
            int rollup = !rollsUp ? NOTHING : headers.rollup.equalsIgnoreCase("all") ? ALL : SUBJECT;
            added.varint(sequence).u8(rollup).varint(ends ? time + headers.ttlNanos : 0);
        }
    }

    void save() {
        if (added.length() > 0) {
            byte[] before = standby.dormant(NAME);
            ByteWriter all = new ByteWriter(added.length() + (before == null ? 0 : before.length));
            standby.putDormant(
                    NAME,
                    (before == null ? all : all.raw(before, 0, before.length))
                            .raw(added)
                            .toBytes());
        }
    }

    /** Returns what was saved, and forgets it. */
    static ByteReader take(StandbyState standby) {
        byte[] saved = standby.dormant(NAME);
        standby.putDormant(NAME, new byte[0]);
        return new ByteReader(saved == null ? new byte[0] : saved);
    }

    /**
     * Visits the extra history that the saved messages have ended. The visitor removes it.
     *
     * @param from the origin's first sequence at the cut before
     */
    static void forEachEnded(
            ByteReader saved, StreamStore store, ExtraHistory history, long from, long now, LongConsumer visitor) {
        long first = Math.max(1, from);
        while (saved.hasMore()) {
            long sequence = saved.varint();
            int rollup = saved.u8();
            long end = saved.varint();
            String subject = rollup == SUBJECT ? store.subjectOf(sequence) : null;
            if (rollup == ALL || subject != null) {
                SubjectFilter filter = rollup == ALL ? SubjectFilter.ALL : SubjectFilter.of(subject);
                // The origin has nothing before a rollup, unless the header had no effect there.
                for (long s = store.nextSequence(filter, first);
                        s != 0 && s < sequence && history.contains(s);
                        s = store.nextSequence(filter, s + 1)) {
                    visitor.accept(s);
                }
            }
            if (end > 0 && end <= now) {
                visitor.accept(sequence);
            }
        }
    }
}
