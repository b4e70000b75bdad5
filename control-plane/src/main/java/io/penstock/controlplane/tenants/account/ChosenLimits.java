package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Limit;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Records which limits of an account the tenant has set. The others grow with the plan. */
public final class ChosenLimits {
    private ChosenLimits() {}

    /** In an account of an earlier release, every limit that differs from that release's defaults counts as chosen. */
    public static Set<Limit> of(AccountEntity row, AccountLimits limits) {
        if (row.chosenLimits == null) {
            Set<Limit> unusual = differing(AccountLimits.initial(), limits);
            // The second and third account on the Free plan got a quarter of the usual share.
            Amounts usual = AccountShare.of(AccountLimits.initial());
            Amounts own = AccountShare.of(limits);
            unusual.removeIf(limit -> limit.pooled() && own.get(limit) == usual.get(limit) / 4);
            unusual.remove(Limit.ARCHIVE_BYTES);
            return unusual;
        }
        List<String> names = List.of(row.chosenLimits.split(","));
        Set<Limit> chosen = EnumSet.allOf(Limit.class);
        chosen.removeIf(limit -> !names.contains(limit.code()));
        return chosen;
    }

    /** {@code given} is the request's {@code limits}. */
    public static void created(AccountEntity row, JsonNode given) {
        Set<Limit> chosen = EnumSet.allOf(Limit.class);
        chosen.removeIf(limit -> !given.findPath(limit.code()).isNumber());
        store(row, chosen);
    }

    /** Clients send unchanged values back, so only a different value is a choice. Null takes a choice back. */
    public static void patched(AccountEntity row, JsonNode given, AccountLimits before, AccountLimits after) {
        Set<Limit> old = of(row, before);
        Set<Limit> chosen = differing(before, after);
        chosen.addAll(old);
        chosen.removeIf(limit -> given.findPath(limit.code()).isNull());
        if (!chosen.equals(old) || !before.equals(after)) {
            store(row, chosen);
        }
    }

    public static void store(AccountEntity row, Set<Limit> chosen) {
        row.chosenLimits = chosen.stream().map(Limit::code).sorted().collect(Collectors.joining(","));
    }

    private static Set<Limit> differing(AccountLimits one, AccountLimits other) {
        Amounts first = AccountShare.of(one);
        Amounts second = AccountShare.of(other);
        Set<Limit> differing = EnumSet.allOf(Limit.class);
        differing.removeIf(limit -> first.get(limit) == second.get(limit));
        return differing;
    }
}
