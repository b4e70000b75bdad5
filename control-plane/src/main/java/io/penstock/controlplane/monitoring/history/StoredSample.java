package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Snapshot;
import java.time.Instant;

/**
 * The latest sample of an account.
 *
 * @param idleSince when the account was last seen in use
 * @param continuesUntil a sample after this time follows a gap
 */
record StoredSample(Snapshot snapshot, Instant idleSince, Instant continuesUntil) {
    boolean idle() {
        return idleSince.isBefore(snapshot.time());
    }
}
