package io.penstock.jetstream.failover.standby;

/** Who waits for a standby's next cut. A round that serves several takes the one that is listed last. */
public enum Urgency {
    NONE,
    /** A stream that has handed messages over to the origin. */
    HAND_OVER,
    /** A planned promotion. */
    PROMOTION,
    /** A {@link HandOverSearch}. A cut that would have to wait is only staged. */
    STAGE,
    /** The same, and a promotion keeps the staged messages. */
    KEEP;

    boolean onlyStages() {
        return this == STAGE || this == KEEP;
    }
}
