package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.tenants.plan.Allowance;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One account's limits while {@link Resizing} changes them. */
public final class LimitsDraft {
    private static final List<Limit> CORE = List.of(
            Limit.CONNECTIONS,
            Limit.LEAF_NODES,
            Limit.SUBSCRIPTIONS,
            Limit.PAYLOAD_BYTES,
            Limit.IMPORTS,
            Limit.EXPORTS,
            Limit.ARCHIVE_BYTES);
    private static final List<Limit> JETSTREAM =
            List.of(Limit.MEMORY_BYTES, Limit.STORAGE_BYTES, Limit.STREAMS, Limit.CONSUMERS, Limit.MAX_ACK_PENDING);

    /** A limit that an override has lowered. The cut is void once the limit is no longer {@code to}: the tenant has set it since. */
    public record Cut(String tier, String limit, long from, long to) {}

    /** One limit of the account or of one tier. Amounts count every replica, as the pool does. */
    static final class Slot {
        final Limit limit;
        final String tier;
        final boolean follows;
        final long inUse;
        final long before;
        /** Whether these are the only bytes of the account or tier. */
        final boolean onlyBytes;

        long amount;
        /** The amount without the override that lowers it. */
        long uncut;

        private Slot(Limit limit, String tier, boolean follows, Amounts inUse, Amounts share) {
            this.limit = limit;
            this.tier = tier;
            this.follows = follows;
            this.inUse = inUse.get(limit);
            this.before = share.get(limit);
            this.onlyBytes = limit == Limit.MEMORY_BYTES && share.get(Limit.STORAGE_BYTES) == 0;
            this.amount = before;
            this.uncut = before;
        }

        int weight() {
            return limit == Limit.MEMORY_BYTES || limit == Limit.STORAGE_BYTES ? AccountShare.replicas(tier) : 1;
        }
    }

    private final AccountLimits before;
    private final boolean used;
    private final Amounts inUse;
    private final List<Slot> slots = new ArrayList<>();

    /** @param used whether the account has streams, or clients can connect to it */
    public LimitsDraft(
            AccountLimits before,
            Set<Limit> chosen,
            List<Cut> cuts,
            boolean used,
            AccountUse.Use use,
            long imports,
            long exports) {
        this.before = before;
        this.used = used;
        this.inUse = AccountShare.inUse(use)
                .plus(new Amounts(Map.of(
                        Limit.CONNECTIONS,
                        use.connections().orElse(0L),
                        Limit.IMPORTS,
                        imports,
                        Limit.EXPORTS,
                        exports)));
        Amounts share = AccountShare.of(before);
        CORE.forEach(limit -> slots.add(new Slot(limit, AccountShare.FLAT, !chosen.contains(limit), inUse, share)));
        if (AccountShare.hasJetStream(before)) {
            AccountShare.byTier(before).forEach((tier, ofTier) -> {
                boolean flat = AccountShare.FLAT.equals(tier);
                Amounts taken =
                        flat ? inUse : AccountShare.inUse(tier, use.tiers().getOrDefault(tier, AccountUse.Part.NONE));
                JETSTREAM.forEach(
                        limit -> slots.add(new Slot(limit, tier, flat && !chosen.contains(limit), taken, ofTier)));
            });
        }
        for (Cut cut : cuts) {
            slots.stream()
                    .filter(slot -> slot.tier.equals(cut.tier())
                            && slot.limit.code().equals(cut.limit())
                            && slot.before == cut.to())
                    .forEach(slot -> slot.uncut = cut.from());
        }
    }

    /** Undoes the cuts of these limits, up to {@code most}. */
    public void uncut(Predicate<Limit> limits, Amounts most) {
        slots.stream()
                .filter(slot -> limits.test(slot.limit))
                .forEach(slot -> slot.amount = Math.max(slot.amount, Math.min(slot.uncut, most.get(slot.limit))));
    }

    /** What the overrides now take from the account. */
    public List<Cut> cuts(Allowance allowance) {
        return slots.stream()
                .filter(slot -> allowance.lowers(slot.limit) && slot.amount < slot.uncut)
                .map(slot ->
                        new Cut(slot.tier, slot.limit.code(), slot.uncut, slot.amount - slot.amount % slot.weight()))
                .toList();
    }

    boolean isUsed() {
        return used;
    }

    public Amounts inUse() {
        return inUse;
    }

    public AccountLimits before() {
        return before;
    }

    public AccountLimits after() {
        String flat = AccountShare.FLAT;
        Map<String, AccountLimits.JetStream> tiers = before.tiers() == null ? null : new TreeMap<>(before.tiers());
        if (tiers != null) {
            tiers.replaceAll(this::jetStream);
        }
        return new AccountLimits(
                value(flat, Limit.CONNECTIONS, before.connections()),
                value(flat, Limit.LEAF_NODES, before.leafNodes()),
                value(flat, Limit.SUBSCRIPTIONS, before.subscriptions()),
                value(flat, Limit.PAYLOAD_BYTES, before.payloadBytes()),
                value(flat, Limit.IMPORTS, before.imports()),
                value(flat, Limit.EXPORTS, before.exports()),
                value(flat, Limit.ARCHIVE_BYTES, before.archiveBytes()),
                before.wildcardExports(),
                before.bearerTokensAllowed(),
                before.jetstream() == null ? null : jetStream(flat, before.jetstream()),
                tiers);
    }

    Stream<Slot> slots(Limit limit) {
        return slots.stream().filter(slot -> slot.limit == limit);
    }

    private AccountLimits.JetStream jetStream(String tier, AccountLimits.JetStream old) {
        return new AccountLimits.JetStream(
                value(tier, Limit.MEMORY_BYTES, old.memoryBytes()),
                value(tier, Limit.STORAGE_BYTES, old.storageBytes()),
                value(tier, Limit.STREAMS, old.streams()),
                value(tier, Limit.CONSUMERS, old.consumers()),
                value(tier, Limit.MAX_ACK_PENDING, old.maxAckPending()),
                old.memoryMaxStreamBytes(),
                old.storageMaxStreamBytes(),
                old.maxBytesRequired());
    }

    private long value(String tier, Limit limit, long unchanged) {
        return slots(limit)
                .filter(slot -> slot.tier.equals(tier) && slot.amount != slot.before)
                .mapToLong(slot -> Amounts.toWire(slot.amount / slot.weight()))
                .findFirst()
                .orElse(unchanged);
    }
}
