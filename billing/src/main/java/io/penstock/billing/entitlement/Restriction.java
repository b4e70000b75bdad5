package io.penstock.billing.entitlement;

import io.penstock.billing.budget.Action;

/** What the broker refuses, from the mildest to the strictest. */
public enum Restriction {
    /** Nothing. */
    NONE,
    /** Writes to streams, and new or larger streams. */
    BLOCK_GROWTH,
    /** Also core publishing. */
    STOP_PUBLISH,
    /** Connections. */
    STOP_ALL;

    static Restriction of(Action action) {
        return switch (action) {
            case ALERT, THROTTLE -> NONE;
            case BLOCK_GROWTH -> BLOCK_GROWTH;
            case STOP_PUBLISH -> STOP_PUBLISH;
            case STOP_ALL -> STOP_ALL;
        };
    }
}
