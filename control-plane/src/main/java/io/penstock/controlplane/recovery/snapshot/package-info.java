/** Snapshots of a tenant's streams. Each is stored in a sealed stream of the same account, and restored as a new stream. */
package io.penstock.controlplane.recovery.snapshot;
