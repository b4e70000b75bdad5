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

    public static Set<Limit> of(AccountEntity row) {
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
        Set<Limit> chosen = differing(before, after);
        chosen.addAll(of(row));
        chosen.removeIf(limit -> given.findPath(limit.code()).isNull());
        store(row, chosen);
    }

    private static void store(AccountEntity row, Set<Limit> chosen) {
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
