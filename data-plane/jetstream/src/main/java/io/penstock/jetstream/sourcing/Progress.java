package io.penstock.jetstream.sourcing;

/**
 * How far a mirror or source has come.
 *
 * @param completeAt when the copy was last known to be complete; 0 when this leader has not seen that
 * @param completeAtSteady that moment by the steady clock, or {@link Long#MIN_VALUE}
 * @param silentNanos since the origin was last heard; -1 for never
 * @param stall null while it advances
 */
public record Progress(
        boolean connected, long lag, long completeAt, long completeAtSteady, long silentNanos, Stall stall) {

    /** Whether the last request to the origin went unanswered. */
    boolean unreachable() {
        return !connected && stall != null && stall.reason() == Stall.Reason.ORIGIN_UNREACHABLE;
    }

    boolean originRecreated() {
        return !connected && stall != null && stall.reason() == Stall.Reason.ORIGIN_RECREATED;
    }
}
