package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Room;
import java.util.Collection;

/** The limits that an account gets where none are given: the usual ones, cut down to what the plan has left. Pure. */
public record DefaultLimits(Room room, String accountId, long maxPayloadBytes) {
    private static final long USUAL_ARCHIVE_BYTES = 100L << 30;

    /** What a new account takes of a pool that has enough room. */
    static long usual(Limit limit) {
        return limit == Limit.ARCHIVE_BYTES
                ? USUAL_ARCHIVE_BYTES
                : AccountShare.of(AccountLimits.initial()).get(limit);
    }

    public AccountLimits account() {
        AccountLimits usual = AccountLimits.initial();
        return new AccountLimits(
                count(Limit.CONNECTIONS, usual.connections(), 1),
                fit(Limit.LEAF_NODES, usual.leafNodes(), 1),
                fit(Limit.SUBSCRIPTIONS, usual.subscriptions(), 1),
                Math.min(maxPayloadBytes, fit(Limit.PAYLOAD_BYTES, usual.payloadBytes(), 1)),
                fit(Limit.IMPORTS, usual.imports(), 1),
                fit(Limit.EXPORTS, usual.exports(), 1),
                archiveBytes(),
                usual.wildcardExports(),
                usual.bearerTokensAllowed(),
                jetStream(1, 1),
                null);
    }

    /** For each of these tiers, so that all of them together fit. */
    public AccountLimits.JetStream tier(Collection<String> tiers) {
        return jetStream(
                tiers.size(), tiers.stream().mapToInt(AccountShare::replicas).sum());
    }

    private AccountLimits.JetStream jetStream(int tiers, int replicas) {
        AccountLimits.JetStream usual = AccountLimits.JetStream.initial();
        return new AccountLimits.JetStream(
                fit(Limit.MEMORY_BYTES, usual.memoryBytes(), replicas),
                fit(Limit.STORAGE_BYTES, usual.storageBytes(), replicas),
                count(Limit.STREAMS, usual.streams(), tiers),
                count(Limit.CONSUMERS, usual.consumers(), tiers),
                count(Limit.MAX_ACK_PENDING, usual.maxAckPending(), 1),
                usual.memoryMaxStreamBytes(),
                usual.storageMaxStreamBytes(),
                usual.maxBytesRequired());
    }

    /** Half of what is left at most, so that later accounts get some too. */
    private long archiveBytes() {
        return room.limits(Limit.ARCHIVE_BYTES)
                ? Math.min(USUAL_ARCHIVE_BYTES, room.left(accountId, Limit.ARCHIVE_BYTES) / 2)
                : -1;
    }

    /** Never 0, which would mean unlimited streams or an account that nobody can connect to. The pool then refuses the 1. */
    private long count(Limit limit, long usual, int weight) {
        return Math.max(1, fit(limit, usual, weight));
    }

    private long fit(Limit limit, long usual, int weight) {
        return room.fit(accountId, limit, usual, weight);
    }
}
