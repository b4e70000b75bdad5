package io.penstock.jetstream.consumer.context;

/** How much work may still be done in a turn. A unit is about the delivery of one small message. */
public final class Allowance {
    /** What one turn of the loop may spend, about a millisecond. */
    public static final int TURN = 1_024;

    /** What a request may spend at once, since a turn takes many requests. */
    private static final int REQUEST = 32;

    private static final int LEAST_SCANNED = 128;
    private static final int SCANNED_PER_UNIT = 4;
    private static final int BYTES_PER_UNIT = 1_024;

    private long left;

    public Allowance(long units) {
        left = units;
    }

    public static Allowance ofTurn() {
        return new Allowance(TURN);
    }

    public static Allowance ofRequest() {
        return new Allowance(REQUEST);
    }

    /** Whether more work may begin. The last piece of work may overdraw the allowance. */
    public boolean remains() {
        return left > 0;
    }

    public void spend(long units) {
        left -= units;
    }

    public void delivered(long bytes) {
        left -= 1 + bytes / BYTES_PER_UNIT;
    }

    /** How many messages the next slice of a search or count may look at. */
    public int scannable() {
        return Math.max(LEAST_SCANNED, Math.clamp(left, 0, TURN) * SCANNED_PER_UNIT);
    }

    public void scanned(long messages) {
        left -= messages / SCANNED_PER_UNIT;
    }

    void grant(long units) {
        left += units;
    }

    public long left() {
        return left;
    }
}
