package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** What an account takes of its organisation's pool. Pure. */
public final class AccountShare {
    /** The key of flat limits, under which the broker counts every replica itself. */
    static final String FLAT = "";

    private AccountShare() {}

    /** What the limits allow, with the bytes of a tier counted once for each replica. */
    public static Amounts of(AccountLimits limits) {
        Amounts own = new Amounts(Map.of(
                Limit.ACCOUNTS, 1L,
                Limit.CONNECTIONS, Amounts.fromWire(limits.connections()),
                Limit.LEAF_NODES, Amounts.fromWire(limits.leafNodes()),
                Limit.SUBSCRIPTIONS, Amounts.fromWire(limits.subscriptions()),
                Limit.PAYLOAD_BYTES, Amounts.fromWire(limits.payloadBytes()),
                Limit.ARCHIVE_BYTES, Amounts.fromWire(limits.archiveBytes()),
                Limit.IMPORTS, Amounts.fromWire(limits.imports()),
                Limit.EXPORTS, Amounts.fromWire(limits.exports())));
        return byTier(limits).values().stream().reduce(own, Amounts::plus);
    }

    /** Without memory and storage the broker turns JetStream off. */
    public static boolean hasJetStream(AccountLimits limits) {
        Amounts share = of(limits);
        return share.get(Limit.STORAGE_BYTES) > 0 || share.get(Limit.MEMORY_BYTES) > 0;
    }

    /** What the streams store or reserve, and their number and that of their consumers. */
    public static Amounts inUse(AccountUse.Use use) {
        return use.tiers().entrySet().stream()
                .map(tier -> inUse(tier.getKey(), tier.getValue()))
                .reduce(archive(use.archivedBytes()), Amounts::plus);
    }

    /** What the streams take beyond the limits. One tier's room does not make up for another's excess. */
    public static Amounts excess(AccountLimits limits, AccountUse.Use use) {
        Map<String, Amounts> allowed = byTier(limits);
        Amounts archive = archive(Amounts.fromWire(limits.archiveBytes()));
        if (allowed.containsKey(FLAT)) {
            return inUse(use).above(allowed.get(FLAT).plus(archive));
        }
        return use.tiers().entrySet().stream()
                .map(tier ->
                        inUse(tier.getKey(), tier.getValue()).above(allowed.getOrDefault(tier.getKey(), Amounts.NONE)))
                .reduce(archive(use.archivedBytes()).above(archive), Amounts::plus);
    }

    private static Amounts archive(long bytes) {
        return new Amounts(Map.of(Limit.ARCHIVE_BYTES, bytes));
    }

    /** What the tiers of {@code next} allow beyond the same tiers of {@code old}; nothing if {@code next} is flat. */
    static Amounts tierRaises(AccountLimits old, AccountLimits next) {
        Map<String, Amounts> before = byTier(old);
        return byTier(next).entrySet().stream()
                .filter(tier -> !FLAT.equals(tier.getKey()))
                .map(tier -> tier.getValue().above(before.getOrDefault(tier.getKey(), Amounts.NONE)))
                .reduce(Amounts.NONE, Amounts::plus)
                .pooled();
    }

    /** 3 for R3; 1 for a name that is no tier. */
    static int replicas(String tier) {
        return tier.matches("R[1-9]") ? tier.charAt(1) - '0' : 1;
    }

    static Amounts inUse(String tier, AccountUse.Part part) {
        return new Amounts(Map.of(
                Limit.STORAGE_BYTES, Amounts.product(part.storageTaken(), replicas(tier)),
                Limit.MEMORY_BYTES, Amounts.product(part.memoryTaken(), replicas(tier)),
                Limit.STREAMS, part.streams(),
                Limit.CONSUMERS, part.consumers()));
    }

    static Map<String, Amounts> byTier(AccountLimits limits) {
        Map<String, AccountLimits.JetStream> tiers = limits.jetstream() != null
                ? Map.of(FLAT, limits.jetstream())
                : Objects.requireNonNullElse(limits.tiers(), Map.of());
        boolean on = tiers.values().stream().anyMatch(tier -> tier.storageBytes() != 0 || tier.memoryBytes() != 0);
        Map<String, Amounts> out = new HashMap<>();
        tiers.forEach((name, tier) -> out.put(name, on ? of(tier, replicas(name)) : Amounts.NONE));
        return out;
    }

    private static Amounts of(AccountLimits.JetStream tier, int replicas) {
        return new Amounts(Map.of(
                Limit.STORAGE_BYTES, Amounts.product(Amounts.fromWire(tier.storageBytes()), replicas),
                Limit.MEMORY_BYTES, Amounts.product(Amounts.fromWire(tier.memoryBytes()), replicas),
                Limit.STREAMS, zeroIsUnlimited(tier.streams()),
                Limit.CONSUMERS, zeroIsUnlimited(tier.consumers()),
                Limit.MAX_ACK_PENDING, zeroIsUnlimited(tier.maxAckPending())));
    }

    private static long zeroIsUnlimited(long limit) {
        return limit <= 0 ? Amounts.UNLIMITED : limit;
    }
}
