/**
 * An organisation's limits and standing. A new organisation gets billing's default plan as last seen, or the shipped
 * Free limits if billing has never answered. Organisations made without billing, or by 0.1.0, are {@code unlimited}.
 *
 * <p>A limit that is left out of a new account, or set to null, gets the usual default if that fits, else what is left
 * divided by the free account slots. Accounts in a bounded pool carry the tag {@code penstock.pooled_limits}, and their
 * byte limits cannot go below what their streams store or reserve. The archive limit has its own column, and
 * reaches the broker as the tag {@code penstock.archive_bytes:N}. No tag means 0 in a bounded pool and unlimited elsewhere.
 *
 * <p>A billing database restored from a backup is believed, and each entitlement that goes back is logged as a warning,
 * so that staff can repeat lost suspensions and plan changes.
 */
package io.penstock.controlplane.tenants.plan;
