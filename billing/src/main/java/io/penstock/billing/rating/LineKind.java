package io.penstock.billing.rating;

/** Why a line is on an invoice. */
public enum LineKind {
    /** The fee for a whole month. */
    FLAT,
    /** A meter's use in the month that was closed. */
    USAGE,
    /** The fee for part of a month, charged or given back. */
    PRORATION,
    /** An earlier month's use turned out higher. */
    ADJUSTMENT,
    /** An earlier charge is lowered or taken back. */
    CREDIT,
    /** An amount below the minimum charge moves to the next invoice, or arrives from an earlier one. */
    CARRIED_BALANCE
}
