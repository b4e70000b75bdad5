package io.penstock.billing.rating;

import io.penstock.billing.catalog.PricedMeter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Corrects an invoiced month by what late usage changes. The rules that first rated the month may have been others. */
public final class LateUsage {
    private LateUsage() {}

    /**
     * Both lists rate the same month by today's rules. Where a meter's earlier lines came to more than today's rules
     * ask, that surplus pays for late usage first.
     *
     * @param known the month without the late usage
     */
    public static List<Charge> corrections(List<RatedUsage> known, List<RatedUsage> now, Map<Item, Billed> billed) {
        Map<Item, Long> before = new HashMap<>();
        Map<PricedMeter, Long> surplus = new EnumMap<>(PricedMeter.class);
        for (RatedUsage use : known) {
            before.put(use.item(), use.amount());
            long rated = billed.getOrDefault(use.item(), Billed.NOTHING).rated();
            surplus.merge(use.item().meter(), rated - use.amount(), Long::sum);
        }
        List<Charge> charges = new ArrayList<>();
        for (RatedUsage use : now) {
            long change = use.amount() - before.get(use.item());
            long covered = Math.max(0, Math.min(change, surplus.get(use.item().meter())));
            surplus.merge(use.item().meter(), -covered, Long::sum);
            use.correction(billed.getOrDefault(use.item(), Billed.NOTHING), change - covered)
                    .ifPresent(charges::add);
        }
        return charges;
    }
}
