/**
 * Background work that brings the broker to each account's desired state and releases holds on the pool.
 *
 * <p>A call that needs room settles the holds first, waiting up to 3 s for the broker. A deleted account holds its data
 * until it is purged, or restored and emptied, and its streams cannot grow. When limits move into a tier and the pool
 * cannot hold the old and the new ones together, the account's streams refuse writes ({@code block_growth}) until they
 * are measured and fit, and the reconciler has sent that.
 *
 * <p>Throttles are a separate list in the entitlement, because nodes treat an unknown restriction as {@code stop_all}.
 */
package io.penstock.controlplane.provisioning.reconcile;
