/**
 * Reports each account's use of this node to the usage stream. docs/internals/billing.md says what is counted.
 *
 * <p>The nodes create the stream (files, work queue, discard new) and create it again if it is deleted. At start and at
 * reload they apply {@code replicas} and a higher {@code max_bytes}. They never lower {@code max_bytes}, since that
 * would remove unread reports. Without {@code replicas}, the stream grows with the cluster to three replicas. Changing
 * {@code account}, or adding or removing the block, needs a restart. Tenants cannot crowd the stream out. Its
 * {@code max_bytes} is reserved like any other, and it is created and written even when tenants have reserved or filled
 * all of {@code max_file}. A node's files can therefore exceed {@code max_file} by {@code max_bytes}. A full disk stops
 * it like any stream.
 */
package io.penstock.server.metering;
