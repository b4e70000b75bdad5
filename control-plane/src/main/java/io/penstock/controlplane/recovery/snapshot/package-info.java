/**
 * Snapshots of a tenant's streams. Each is stored in a sealed stream of the same account, and restored as a new stream.
 *
 * <p>Limits, metering, backups and the account's purge thus need no code of their own, and control planes share no
 * disk. Clients can receive the chunks, so these are encrypted (AES-CTR). The row has the key and a SHA-256, which is
 * compared before a restore or a download completes.
 *
 * <p>A due task keeps asking for the work until it is done. One control plane holds a lease of 30 s on the row, and
 * another starts again if that ends, three times at most. An organisation has one lease at a time, and a process four.
 * One attempt must fit into the ten minutes of a management credential.
 */
package io.penstock.controlplane.recovery.snapshot;
