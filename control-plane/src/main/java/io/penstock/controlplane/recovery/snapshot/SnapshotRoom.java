package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;

/** Keeps an unattended snapshot from filling its account, where the broker would then refuse the tenant's publishes. Pure. */
final class SnapshotRoom {
    private SnapshotRoom() {}

    /** Takes the broker's information on account and stream. Asks for an eighth more than the uncompressed size. */
    static void require(JsonNode account, StreamInfo stream) {
        int replicas = stream.replicas();
        // A tier's limit counts one replica, and a flat limit all of them.
        boolean tiered = account.path("tiers").has("R" + replicas);
        JsonNode use = tiered ? account.at("/tiers/R" + replicas) : account;
        long bytes = stream.bytes();
        long needed = (bytes + bytes / 8) * (tiered ? 1 : replicas);
        long limit = use.at("/limits/max_storage").asLong(-1);
        long free = Math.max(0, limit - use.path("storage").asLong() - Reservations.unused(use, "storage"));
        if (limit >= 0 && needed > free) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The snapshot may need " + Limit.STORAGE_BYTES.quantity(needed)
                            + " of storage, and the account has " + Limit.STORAGE_BYTES.quantity(free)
                            + " free. Raise its limit, or delete snapshots and keep fewer.");
        }
    }
}
