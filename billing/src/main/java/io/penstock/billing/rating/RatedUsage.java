package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The use of one meter during one phase in one month, with its price.
 *
 * @param windows the time whose usage counts
 * @param quantity in the meter's unit, rounded for display, like {@code included}
 * @param shared whether other phases draw on the same allowance
 */
public record RatedUsage(
        Phase phase,
        Item item,
        List<Interval> windows,
        BigDecimal quantity,
        BigDecimal included,
        boolean shared,
        long amount,
        String currency) {

    private static final String SHARED = " (the month's plans share one allowance)";

    /** Rates every meter for each phase that has time in {@code period}, in the order of the phases. */
    public static List<RatedUsage> of(
            Timeline timeline, BillingPeriod period, String currency, Function<Interval, Usage> source) {
        Map<Interval, Usage> read = new HashMap<>();
        return Arrays.stream(PricedMeter.values())
                .flatMap(meter -> new MeterMonth(
                                timeline, period, meter, currency, window -> read.computeIfAbsent(window, source))
                        .rate().stream())
                .sorted(Comparator.comparingInt(use -> use.phase().number()))
                .toList();
    }

    public MeterTerms terms() {
        return phase.terms(item.meter());
    }

    /** The line for a month that is billed for the first time. A meter without a price or without use has none. */
    public Optional<Charge> charge() {
        return phase.chargeable() && terms().priced() && quantity.signum() > 0
                ? Optional.of(line(LineKind.USAGE, subject() + (shared ? SHARED : ""), amount, amount))
                : Optional.empty();
    }

    /** A change of what was billed before. The line shows the month's whole quantity as it is now known. */
    Optional<Charge> correction(Billed before, long difference) {
        long owed = Math.max(difference, -Math.max(0, before.charged()));
        if (owed == 0) {
            return Optional.empty();
        }
        String description = subject() + ": corrected from " + Money.format(before.rated(), currency) + " to "
                + Money.format(before.rated() + difference, currency);
        return Optional.of(line(owed > 0 ? LineKind.ADJUSTMENT : LineKind.CREDIT, description, owed, difference));
    }

    private String subject() {
        MeterTerms terms = terms();
        String packages = terms.pricing() == MeterTerms.Pricing.PACKAGE
                ? " (" + Money.price(firstPrice(), currency) + " " + currency + " for each started "
                        + PlanView.decimal(terms.packageSize()) + ")"
                : "";
        return item.meter().label() + " on " + phase.plan().name() + ", " + Wording.month(item.period()) + packages;
    }

    private BigDecimal firstPrice() {
        return terms().tiers().getFirst().unitPrices().get(currency);
    }

    private Charge line(LineKind kind, String description, long owed, long rated) {
        BigDecimal unitPrice = terms().pricing() == MeterTerms.Pricing.PER_UNIT ? firstPrice() : null;
        return new Charge(
                kind,
                description,
                phase.within(item.period()),
                new Charge.Measure(quantity, item.meter().unit(), included, unitPrice),
                owed,
                new Charge.Basis(item, 0, rated, windows));
    }
}
