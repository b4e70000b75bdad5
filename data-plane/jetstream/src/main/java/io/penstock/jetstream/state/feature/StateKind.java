package io.penstock.jetstream.state.feature;

import java.util.List;

/**
 * The kinds of state that only some streams have. A stream without a kind keeps the bytes and the digest that it had
 * before the kind existed. Checkpoints and digests have the kinds in this order, so a new kind goes first and takes the
 * next format.
 *
 * <p>A checkpoint keeps every kind, and so does a repair, which copies one. Each kind lists the transfers that drop it.
 */
public enum StateKind {
    /** They follow a stream back to its home, where the side stream is published. */
    RESENDS(17, Transfer.MEMORY_RESTART, Transfer.BACKUP),

    /** A stream that was restored or has lost its messages may use their sequences again. */
    ERASURES(16, Transfer.MEMORY_RESTART, Transfer.BACKUP),

    FINISHED_JOBS(15, Transfer.MEMORY_RESTART),

    /** A promoted stream republishes only what it stores itself. A backup has only the unconfirmed messages. */
    OUTBOX(14, Transfer.MEMORY_RESTART, Transfer.BACKUP, Transfer.FAILOVER),
    /** They describe one stream's log. A promoted standby notes those of its last cut in its metadata. */
    EPOCHS(13, Transfer.MEMORY_RESTART, Transfer.BACKUP, Transfer.FAILOVER),
    /** A backup only notes that there are some, and its restore finds them again. */
    UNCLAIMED(12, Transfer.MEMORY_RESTART, Transfer.BACKUP),
    /** No standby follows an origin that was restored or has lost its messages. */
    RECEIVERS(11, Transfer.MEMORY_RESTART, Transfer.BACKUP),
    /** The same holds for these. */
    DELETIONS(10, Transfer.MEMORY_RESTART, Transfer.BACKUP),
    /** A restored standby takes a whole cut. */
    STANDBY(9, Transfer.MEMORY_RESTART, Transfer.BACKUP, Transfer.FAILOVER),
    /** Nodes resend only to the stream that they first sent to. */
    RECENT_PUBLISHES(8, Transfer.MEMORY_RESTART, Transfer.BACKUP, Transfer.FAILOVER),
    /** Only an unfinished import or cut has them. */
    IMPORT_PARTS(7, Transfer.MOVE, Transfer.BACKUP, Transfer.FAILOVER),
    /** A queue cannot have a mirror. */
    MQTT_SESSIONS(6, Transfer.FAILOVER),
    /** A standby that has schemas of its own keeps them. */
    SCHEMAS(5),
    /** The new stream gets the archived messages, and writes its own objects. */
    ARCHIVE(4, Transfer.MOVE, Transfer.BACKUP, Transfer.FAILOVER),
    POSITIONS(3, Transfer.MEMORY_RESTART),
    SCHEDULES(3, Transfer.MEMORY_RESTART),
    /** Stored messages do not show their producers, and a backup has no field for them. */
    PRODUCERS(3, Transfer.MEMORY_RESTART, Transfer.BACKUP);

    /** The ways of a stream that may drop a kind. */
    public enum Transfer {
        /** A restart of an unreplicated stream in memory, which loses its messages. */
        MEMORY_RESTART,
        /** A move to another group. */
        MOVE,
        /** A backup and its restore. */
        BACKUP,
        /** The promotion of the stream's standby. Cuts name the kinds that survive it, so those keep their names. */
        FAILOVER
    }

    private final int format;

    @SuppressWarnings("ImmutableEnumChecker") // Made by List.of.
    private final List<Transfer> droppedBy;

    StateKind(int format, Transfer... droppedBy) {
        this.format = format;
        this.droppedBy = List.of(droppedBy);
    }

    /** The first format of checkpoints that has this kind. */
    public int format() {
        return format;
    }

    public boolean survives(Transfer transfer) {
        return !droppedBy.contains(transfer);
    }
}
