package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Limits;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.protocol.text.ByteSizes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A limit of which an organisation uses more than a plan allows. {@code used} is -1 for unlimited. */
public record Excess(String limit, long allowed, long used) {
    /** Nothing that is stored depends on these, so the control plane can always lower them. */
    private static final Set<String> ALWAYS_LOWERED =
            Set.of("subscriptions", "payload_bytes", "leaf_nodes", "max_ack_pending");

    /** What is handed out of each limit, or its measured use if that is less. {@code measured} may be null. */
    static Map<String, Long> needed(Map<String, Long> handedOut, Map<String, Long> measured) {
        Map<String, Long> needed = new HashMap<>(handedOut);
        needed.keySet().removeAll(ALWAYS_LOWERED);
        if (measured != null) {
            measured.forEach((limit, use) ->
                    needed.computeIfPresent(limit, (name, share) -> Limits.exceeds(share, use) ? use : share));
        }
        return needed;
    }

    /** Only limits that the change lowers count. An override holds on every plan, so it is never lowered. */
    static List<Excess> of(PlanVersion from, PlanVersion to, Map<String, Long> overrides, Map<String, Long> used) {
        return Limits.REQUIRED.stream()
                .filter(limit -> !overrides.containsKey(limit))
                .filter(limit ->
                        Limits.exceeds(from.limits().get(limit), to.limits().get(limit)))
                .map(limit -> new Excess(limit, to.limits().get(limit), used.getOrDefault(limit, 0L)))
                .filter(excess -> Limits.exceeds(excess.used, excess.allowed))
                .toList();
    }

    static String describe(List<Excess> excess) {
        return excess.stream()
                .map(over -> over.limit + " ("
                        + (over.used == Limits.UNLIMITED ? "unlimited" : over.quantity(over.used) + " in use") + ", "
                        + over.quantity(over.allowed) + " allowed)")
                .collect(Collectors.joining(", "));
    }

    private String quantity(long amount) {
        return limit.endsWith("_bytes") ? ByteSizes.exact(amount) : Long.toString(amount);
    }
}
