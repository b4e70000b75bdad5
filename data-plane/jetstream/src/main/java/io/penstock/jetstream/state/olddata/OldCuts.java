package io.penstock.jetstream.state.olddata;

import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;

/**
 * The operations of {@code CutRecord} that nodes wrote at cluster versions 12 to 15. They kept staged messages without a
 * {@code KeptCut}, so a promotion reads the ids, TTLs and schedules from the messages.
 */
public final class OldCuts {
    public static final int MESSAGES = 3;
    public static final int COMMIT = 5;
    public static final int COMMIT_V2 = 8;
    public static final int KEEP = 9;
    public static final int KEEP_BOUNDED = 12;

    /** After {@link #KEEP_BOUNDED}, a promotion reads at most so many kept messages, and no further one beyond so many bytes. */
    private static final int MAX_ADOPTED_MESSAGES = 4_096;

    private static final long MAX_ADOPTED_BYTES = 8 << 20;

    /** Names the dormant mark that these bounds apply. */
    private static final String BOUNDED = "bounded";

    /** Notes the id and the TTL of a stored message, and returns its headers. */
    public interface Intake {
        PublishHeaders restored(long sequence, long timestamp, byte[] headers, long now);
    }

    private OldCuts() {}

    public static void keep(StandbyState standby, int operation, long last) {
        standby.keep(last);
        if (operation == KEEP_BOUNDED) {
            standby.putDormant(BOUNDED, new byte[] {1});
        }
    }

    /** The last sequence that a promotion does not read, of the messages that it keeps up to {@code kept}. */
    public static long lastUnread(StandbyState standby, StreamStore store, long lastArchived, long kept) {
        long floor = Math.max(standby.cut().last(), Math.min(kept, lastArchived));
        if (standby.dormant(BOUNDED) == null) {
            return floor;
        }
        long before = kept;
        long bytes = 0;
        for (int count = 0; before > floor && count < MAX_ADOPTED_MESSAGES && bytes < MAX_ADOPTED_BYTES; count++) {
            long sequence = store.lastSequence(SubjectFilter.ALL, floor + 1, before);
            if (sequence == 0) {
                return floor;
            }
            bytes += store.storedSize(sequence);
            before = sequence - 1;
        }
        return before;
    }

    /**
     * Reads the messages after {@code lastUnread}.
     *
     * @param schedules null if the stream allows none
     */
    public static void adopt(StreamStore store, long lastUnread, Intake intake, ScheduleIndex schedules) {
        for (long s = store.nextSequence(SubjectFilter.ALL, lastUnread + 1);
                s != 0;
                s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
            StoredMessage message = store.load(s);
            long time = message.timestampNanos();
            PublishHeaders headers = intake.restored(s, time, message.headers(), time);
            if (schedules != null) {
                long replaced = s == 1 ? 0 : store.lastSequence(SubjectFilter.of(message.subject()), s - 1);
                schedules.follow(headers, s, time, replaced, 0);
            }
        }
    }
}
