package io.penstock.jetstream.consumer;

/** How much work may still be done in a turn. A unit is about the delivery of one small message. */
public final class Allowance {
    /** What one turn of the loop may spend, about a millisecond. */
    static final int TURN = 1_024;

    /** Messages that one slice of a search or count looks at. */
    static final int SCAN_SLICE = 4_096;

    private static final int SCANNED_PER_UNIT = 4;
    private static final int BYTES_PER_UNIT = 2_048;

    private long left;

    Allowance(long units) {
        left = units;
    }

    public static Allowance ofTurn() {
        return new Allowance(TURN);
    }

    /** Whether more work may begin. The last piece of work may overdraw the allowance. */
    public boolean remains() {
        return left > 0;
    }

    public void spend(long units) {
        left -= units;
    }

    void delivered(long bytes) {
        left -= 1 + bytes / BYTES_PER_UNIT;
    }

    /** One slice was searched or counted, both ends included. */
    void scanned(long from, long to) {
        left -= Math.clamp(to - from + 1, 0, SCAN_SLICE) / SCANNED_PER_UNIT;
    }

    void grant(long units) {
        left += units;
    }

    long left() {
        return left;
    }
}
