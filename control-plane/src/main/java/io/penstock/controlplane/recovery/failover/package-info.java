/** Mirrors of streams in other regions, and their promotion. */
package io.penstock.controlplane.recovery.failover;
