package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.tenants.account.LimitsDraft.Slot;
import io.penstock.controlplane.tenants.plan.Allowance;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/** The rules by which accounts follow a change of plan or of overrides. They change nothing but the drafts. */
public final class Resizing {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private Resizing() {}

    /**
     * Raises the limits that the tenant never set. A ceiling becomes the allowed one. The accounts in use share half of what a
     * pool gains. An unused account only rises to what a new one would get.
     *
     * @param handedOut what all accounts take of the pool now, holds included
     */
    public static void grow(List<LimitsDraft> drafts, Allowance from, Allowance to, Amounts handedOut) {
        Amounts gained = to.raised().above(from.raised());
        Amounts free = to.allowed().above(handedOut);
        // An unlimited plan raises no other limit, but an archive limit of 0 would keep the feature off.
        if (gained.get(Limit.ARCHIVE_BYTES) == Amounts.UNLIMITED
                && to.allowed().get(Limit.ARCHIVE_BYTES) == Amounts.UNLIMITED) {
            slots(drafts, Limit.ARCHIVE_BYTES).stream()
                    .filter(slot -> slot.follows && slot.amount == 0)
                    .forEach(slot -> slot.amount = Amounts.UNLIMITED);
        }
        for (Limit limit : Limit.values()) {
            if (gained.get(limit) == 0 || to.plan().get(limit) == Amounts.UNLIMITED) {
                continue;
            }
            long room = Math.min(gained.get(limit), free.get(limit));
            if (limit.pooled() && room != Amounts.UNLIMITED) {
                growPool(drafts, limit, room);
            } else {
                long allowed = to.allowed().get(limit);
                following(drafts, limit).forEach(slot -> slot.amount = Math.max(slot.amount, allowed));
            }
        }
    }

    private static void growPool(List<LimitsDraft> drafts, Limit limit, long room) {
        List<Slot> all = following(drafts, limit);
        List<Slot> used = following(drafts.stream().filter(LimitsDraft::isUsed).toList(), limit);
        long rest = room;
        for (Slot slot : all) {
            if (!used.contains(slot)) {
                long gain = Math.clamp(DefaultLimits.usual(limit) - slot.amount, 0, room / all.size());
                slot.amount += gain;
                rest -= gain;
            }
        }
        for (Slot slot : used) {
            long share = rounded(limit, Amounts.sum(slot.amount, Math.min(room / 2, rest) / used.size()));
            slot.amount = Math.max(slot.amount, share);
        }
    }

    /**
     * Where a lowering override has ended or risen, raises the limits that the tenant never set to a new account's, as far as the
     * pool goes. An account that was made under the override has no cut to undo.
     */
    public static void refill(List<LimitsDraft> drafts, Allowance from, Allowance to, Amounts handedOut) {
        Amounts usual = AccountShare.of(AccountLimits.initial());
        Amounts free = to.allowed().above(handedOut);
        for (Limit limit : Limit.values()) {
            long most = to.lowered().get(limit);
            if (!from.lowers(limit) || most <= from.allowed().get(limit)) {
                continue;
            }
            List<Slot> following = following(drafts, limit);
            for (Slot slot : following) {
                long raised = limit.pooled()
                        ? Math.min(usual.get(limit), Amounts.sum(slot.amount, free.get(limit) / following.size()))
                        : Math.min(
                                to.plan().get(limit) == Amounts.UNLIMITED ? usual.get(limit) : most,
                                to.allowed().get(limit));
                slot.amount = Math.max(slot.amount, raised);
            }
        }
    }

    /** Lowers limits until they fit into what is allowed. Unused room goes first, from the accounts that have most of it. */
    public static void shrink(List<LimitsDraft> drafts, Allowance allowance) {
        for (Limit limit : Limit.values()) {
            List<Slot> slots = slots(drafts, limit);
            long most = allowance.allowed().get(limit);
            if (!limit.pooled()) {
                // Claims with more imports or exports than their limit cannot be signed.
                slots.forEach(slot ->
                        slot.amount = Math.min(slot.amount, Math.max(most, Math.max(slot.inUse, least(slot)))));
            } else if (sum(slots, slot -> slot.amount) > most) {
                ToLongFunction<Slot> needed = slot -> Math.min(slot.amount, Math.max(slot.inUse, least(slot)));
                if (sum(slots, needed) <= most) {
                    divide(slots, most, needed, slot -> slot.amount);
                } else if (allowance.lowers(limit) && limit != Limit.CONNECTIONS) {
                    // What is in use stays and already exceeds the override, so no account gets room for more.
                    divide(slots, most, Resizing::least, needed);
                } else {
                    // Half of the pool is divided evenly, so that an idle account stays usable.
                    ToLongFunction<Slot> even =
                            slot -> Math.max(least(slot), Math.min(slot.amount, most / 2 / slots.size()));
                    divide(slots, most, even, slot -> Math.max(even.applyAsLong(slot), needed.applyAsLong(slot)));
                }
            }
        }
    }

    /** Gives each slot its floor and an equal part of the rest, up to its cap. */
    private static void divide(List<Slot> slots, long pool, ToLongFunction<Slot> floor, ToLongFunction<Slot> cap) {
        ToLongFunction<Slot> wanted = slot -> cap.applyAsLong(slot) - floor.applyAsLong(slot);
        long rest = Math.max(0, pool - sum(slots, floor));
        int waiting = slots.size();
        for (Slot slot : slots.stream().sorted(Comparator.comparingLong(wanted)).toList()) {
            long part = Math.min(wanted.applyAsLong(slot), rest / waiting--);
            slot.amount = floor.applyAsLong(slot) + part;
            rest -= part;
        }
    }

    /** The broker reads 0 as unlimited for these counts, and hides the streams of an account that has no bytes. */
    private static long least(Slot slot) {
        return switch (slot.limit) {
            case STREAMS, CONSUMERS, MAX_ACK_PENDING, STORAGE_BYTES -> Math.min(slot.amount, slot.weight());
            default -> slot.onlyBytes ? Math.min(slot.amount, slot.weight()) : 0;
        };
    }

    private static long rounded(Limit limit, long amount) {
        boolean size = limit == Limit.STORAGE_BYTES || limit == Limit.MEMORY_BYTES || limit == Limit.ARCHIVE_BYTES;
        return size ? amount - amount % (amount >= GIB ? GIB : MIB) : amount;
    }

    private static List<Slot> following(List<LimitsDraft> drafts, Limit limit) {
        return slots(drafts, limit).stream().filter(slot -> slot.follows).toList();
    }

    private static List<Slot> slots(List<LimitsDraft> drafts, Limit limit) {
        return drafts.stream().flatMap(draft -> draft.slots(limit)).toList();
    }

    private static long sum(List<Slot> slots, ToLongFunction<Slot> amount) {
        return slots.stream().mapToLong(amount).reduce(0, Amounts::sum);
    }
}
