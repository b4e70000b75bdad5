package io.penstock.billing.rating;

import static java.math.BigDecimal.ZERO;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Rates one meter for all phases of one month. Quantities are numerators over {@link #unit}, so that each amount is
 * divided only when it is rounded.
 */
final class MeterMonth {
    private final Timeline timeline;
    private final BillingPeriod period;
    private final PricedMeter meter;
    private final String currency;
    private final BigDecimal month;
    private final BigDecimal unit;
    private final List<Part> parts;

    /** @param share the phase's fraction of the month */
    private record Part(Phase phase, MeterTerms terms, List<Interval> windows, BigDecimal used, BigDecimal share) {
        boolean priced() {
            return phase.chargeable() && terms.priced();
        }
    }

    MeterMonth(
            Timeline timeline,
            BillingPeriod period,
            PricedMeter meter,
            String currency,
            Function<Interval, Usage> source) {
        this.timeline = timeline;
        this.period = period;
        this.meter = meter;
        this.currency = currency;
        this.month = BigDecimal.valueOf(period.seconds());
        this.unit = meter.rawPerUnit(period.seconds()).multiply(month);
        this.parts = timeline.phases().stream()
                .filter(phase -> phase.within(period).seconds() > 0)
                .map(phase -> part(phase, source))
                .toList();
    }

    private Part part(Phase phase, Function<Interval, Usage> source) {
        Interval span = phase.within(period);
        List<Interval> windows = timeline.accruing(span, meter.stored());
        if (meter == PricedMeter.CONNECTIONS && !windows.isEmpty()) {
            // Percentiles of parts cannot be combined, and the maximum of a divided hour belongs to neither side.
            Interval hours =
                    new Interval(windows.getFirst().from(), windows.getLast().to()).wholeHours();
            windows = hours.seconds() == 0 ? List.of() : List.of(hours);
        }
        BigInteger raw = windows.stream()
                .map(window -> source.apply(window).of(meter.key()))
                .reduce(BigInteger.ZERO, BigInteger::add);
        return new Part(
                phase,
                phase.terms(meter),
                windows,
                new BigDecimal(raw).multiply(month),
                meter.rawPerUnit(period.seconds()).multiply(BigDecimal.valueOf(span.seconds())));
    }

    List<RatedUsage> rate() {
        return meter == PricedMeter.CONNECTIONS
                ? parts.stream().map(this::rateLevel).toList()
                : rateSums();
    }

    /** A level has its plan's whole allowance and tiers, and costs the share of the price for the time in service. */
    private RatedUsage rateLevel(Part part) {
        BigDecimal included = part.terms().included().multiply(unit);
        BigDecimal excess = part.used().subtract(included);
        BigDecimal price = part.priced() ? UsagePrice.of(part.terms(), currency, excess, unit, unit) : ZERO;
        long seconds = timeline.secondsInService(part.phase().within(period));
        long amount = Money.round(price.multiply(BigDecimal.valueOf(seconds)), unit.multiply(month), currency);
        return rated(part, included, amount, false);
    }

    /** What exceeds the month's allowance climbs one scale of tiers and packages, at the prices of its own plan. */
    private List<RatedUsage> rateSums() {
        List<BigDecimal> included = included();
        List<BigDecimal> excess = new ArrayList<>();
        BigDecimal pricedShare = ZERO;
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            excess.add(part.priced() ? part.used().subtract(included.get(i)).max(ZERO) : ZERO);
            pricedShare = pricedShare.add(part.priced() ? part.share() : ZERO);
        }
        BigDecimal total = excess.stream().reduce(ZERO, BigDecimal::add);
        BigDecimal before = ZERO;
        List<RatedUsage> rated = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            BigDecimal after = before.add(excess.get(i));
            BigDecimal price = UsagePrice.between(part.terms(), currency, before, after, total, pricedShare, unit);
            rated.add(rated(part, included.get(i), Money.round(price, unit, currency), parts.size() > 1));
            before = after;
        }
        return rated;
    }

    /**
     * The month has one allowance, the sum of its parts' shares, and the parts use it up in order of time. A part that
     * charges nothing uses at most its own share. The last part that charges gets all that is left.
     */
    private List<BigDecimal> included() {
        BigDecimal left = parts.stream().map(this::shareOfAllowance).reduce(ZERO, BigDecimal::add);
        long pricedToCome = parts.stream().filter(Part::priced).count();
        List<BigDecimal> included = new ArrayList<>();
        for (Part part : parts) {
            BigDecimal taken = part.used().min(left);
            if (part.priced()) {
                included.add(--pricedToCome == 0 ? left : taken);
            } else {
                taken = taken.min(shareOfAllowance(part));
                included.add(part.terms().included().multiply(part.share()));
            }
            left = left.subtract(taken);
        }
        return included;
    }

    /** A plan that neither prices nor caps the meter counts like the month's smallest priced one, up to its limit. */
    private BigDecimal shareOfAllowance(Part part) {
        if (part.terms().priced() || part.terms().capped()) {
            return part.terms().included().multiply(part.share());
        }
        BigDecimal smallest = parts.stream()
                .filter(Part::priced)
                .map(priced -> priced.terms().included())
                .min(Comparator.naturalOrder())
                .orElse(ZERO);
        long limit = meter.stored()
                ? part.phase()
                        .plan()
                        .limits()
                        .getOrDefault(meter == PricedMeter.STORAGE ? "storage_bytes" : "archive_bytes", -1L)
                : -1;
        return (limit < 0 ? smallest : smallest.min(BigDecimal.valueOf(limit, 9))).multiply(part.share());
    }

    private RatedUsage rated(Part part, BigDecimal included, long amount, boolean shared) {
        return new RatedUsage(
                part.phase(),
                new Item(part.phase().number(), period, meter),
                part.windows(),
                Wording.quantity(part.used(), unit),
                Wording.quantity(included, unit),
                shared,
                amount,
                currency);
    }
}
