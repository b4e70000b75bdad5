package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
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
 */
public record RatedUsage(
        Phase phase,
        Item item,
        List<Interval> windows,
        BigDecimal quantity,
        BigDecimal included,
        long amount,
        String currency) {

    private static final MeterTerms UNMETERED = new MeterTerms(BigDecimal.ZERO, false, null, null, List.of());

    /** Rates every meter for the part of {@code phase} that lies in {@code period}; nothing if there is no such part. */
    public static List<RatedUsage> of(
            Timeline timeline, Phase phase, BillingPeriod period, String currency, Function<Interval, Usage> source) {
        Interval span = phase.within(period);
        if (span.seconds() == 0) {
            return List.of();
        }
        Map<Interval, Usage> read = new HashMap<>();
        List<RatedUsage> rated = new ArrayList<>();
        for (PricedMeter meter : PricedMeter.values()) {
            List<Interval> windows = timeline.accruing(span, meter.stored());
            if (meter == PricedMeter.CONNECTIONS && windows.size() > 1) {
                // Percentiles of parts cannot be combined.
                windows = List.of(new Interval(
                        windows.getFirst().from(), windows.getLast().to()));
            }
            BigInteger raw = windows.stream()
                    .map(window -> read.computeIfAbsent(window, source).of(meter.key()))
                    .reduce(BigInteger.ZERO, BigInteger::add);
            long seconds = meter == PricedMeter.CONNECTIONS ? timeline.secondsInService(span) : span.seconds();
            rated.add(rate(phase, new Item(phase.number(), period, meter), windows, raw, seconds, currency));
        }
        return rated;
    }

    /**
     * For a part of a month, a sum gets that part of its allowance and tiers. Connections are a level: they keep the
     * whole allowance and cost that part of the price.
     */
    private static RatedUsage rate(
            Phase phase, Item item, List<Interval> windows, BigInteger raw, long seconds, String currency) {
        MeterTerms terms = phase.plan().meters().getOrDefault(item.meter(), UNMETERED);
        boolean level = item.meter() == PricedMeter.CONNECTIONS;
        BigDecimal month = BigDecimal.valueOf(item.period().seconds());
        BigDecimal part = BigDecimal.valueOf(seconds);
        BigDecimal rawPerUnit = item.meter().rawPerUnit(item.period().seconds());
        BigDecimal denominator = rawPerUnit.multiply(month);

        BigDecimal used = new BigDecimal(raw).multiply(month);
        BigDecimal share = rawPerUnit.multiply(level ? month : part);
        BigDecimal included = terms.included().multiply(share);
        BigDecimal price = phase.chargeable()
                ? UsagePrice.of(terms, currency, used.subtract(included), share, denominator)
                : BigDecimal.ZERO;
        long amount = Money.round(price.multiply(level ? part : month), denominator.multiply(month), currency);
        return new RatedUsage(
                phase,
                item,
                windows,
                Wording.quantity(used, denominator),
                Wording.quantity(included, denominator),
                amount,
                currency);
    }

    public MeterTerms terms() {
        return phase.plan().meters().getOrDefault(item.meter(), UNMETERED);
    }

    /** The line for a month that is billed for the first time. A meter without a price or without use has none. */
    public Optional<Charge> charge() {
        return phase.chargeable() && terms().priced() && quantity.signum() > 0
                ? Optional.of(line(LineKind.USAGE, subject(), amount, amount))
                : Optional.empty();
    }

    /** The difference to what was billed before. The line shows the month's whole quantity as it is now known. */
    public Optional<Charge> correction(Map<Item, Billed> billed) {
        Billed before = billed.getOrDefault(item, Billed.NOTHING);
        long difference = amount - before.rated();
        long owed = Math.max(difference, -Math.max(0, before.charged()));
        if (owed == 0) {
            return Optional.empty();
        }
        String description = subject() + ": corrected from " + Money.format(before.rated(), currency) + " to "
                + Money.format(amount, currency);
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
