package io.penstock.jetstream.failover;

/** Who waits for a standby's next cut. */
enum Urgency {
    NONE,
    /** A stream that has handed messages over to the origin. */
    HAND_OVER,
    /** A planned promotion. The origin's region is up, so the cut need not wait for other standbys. */
    PROMOTION
}
