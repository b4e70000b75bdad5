/**
 * Turns usage reports into hours. A sample with an older sequence number adds nothing, so repeated or reordered reports
 * leave totals unchanged. A report that overtakes another takes over its usage, which can move that usage to a later
 * hour; the consumer allows only 20 reports in flight to bound this.
 *
 * <p>Intervals are computed in real time, and only their end is converted to billing's clock. {@code HourlySpread}
 * divides them at hours and at moves between projects. A node's connections at an instant count only if it reported
 * both before and after that instant, so the clients of a dead node are not counted on two nodes.
 */
package io.penstock.billing.metering;
