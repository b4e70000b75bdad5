/**
 * Collects the nodes' events about changes by NATS clients, for the control plane's audit log. Each account gets up to
 * 1,000 events an hour for deleted streams, 1,000 for purges and deleted consumers, and 1,000 for everything else. Up
 * to 10,000 wait for the control plane. What exceeds a bound is counted in a {@code client_changes.dropped} event, at
 * most one a minute. The hourly allowance of client changes counts in each replica, and two changes within a second can
 * be stored in either order.
 */
package io.penstock.accountservice.changes;
