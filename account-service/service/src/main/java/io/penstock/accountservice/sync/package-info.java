/**
 * Pushes claims to the nodes, over one connection for each region. Each waits only for its own region's nodes: pings
 * and lookups carry a {@code cluster} filter, and answers that came through a gateway are ignored.
 *
 * <p>Claims count as synced once a region in which the account is open has confirmed them, unless such a region is
 * connected and failed. The regions that did not confirm are stored with the account. A region that connects gets those
 * accounts first. A deletion needs every region. The tags {@code penstock-region:<name>} say where an account is open.
 * Nodes read claims without them as open everywhere, so with several regions the service adds the default region's.
 */
package io.penstock.accountservice.sync;
