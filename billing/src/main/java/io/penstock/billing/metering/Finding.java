package io.penstock.billing.metering;

import java.util.Locale;

/** A report, or one account of a report, that was quarantined instead of counted. */
record Finding(Reason reason, String detail) {
    enum Reason {
        /** The message is no report, or the database refuses its values. */
        UNREADABLE,
        /** Another message had the same boot and sequence number. */
        DUPLICATE_CONFLICT,
        /** The node's clock is too far ahead. */
        TIMESTAMP_IN_FUTURE,
        /** A counter is lower than in an earlier report of the same boot. */
        COUNTER_WENT_BACK,
        /** A counter rose by more than a node can count. */
        IMPLAUSIBLE,
        /** The counters began so long ago that their last values may have been deleted. */
        UNKNOWN_START;

        String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
