package io.penstock.billing.rating;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Rates monthly fees: the time owed, by the second, less the time already billed. */
public final class Fees {
    private Fees() {}

    /** The present phase is owed up to the end of the month, which makes the fee one in advance. */
    public static List<Charge> due(Timeline timeline, BillingPeriod period, String currency, Map<Item, Billed> billed) {
        List<Charge> charges = new ArrayList<>();
        for (Phase phase : timeline.phases()) {
            if (!phase.chargeable()) {
                continue;
            }
            Item item = new Item(phase.number(), period, null);
            Billed before = billed.getOrDefault(item, Billed.NOTHING);
            long seconds = timeline.secondsInService(phase.within(period)) - before.seconds();
            if (seconds > 0) {
                charges.add(charge(phase, item, seconds, currency));
            } else if (seconds < 0) {
                charges.add(unused(phase, item, seconds, before));
            }
        }
        charges.removeIf(charge -> charge.amount() == 0);
        return charges;
    }

    private static Charge charge(Phase phase, Item item, long seconds, String currency) {
        BillingPeriod period = item.period();
        long price = phase.plan().price(currency);
        long amount = share(price, seconds, period.seconds());
        boolean whole = seconds == period.seconds();
        return new Charge(
                whole ? LineKind.FLAT : LineKind.PRORATION,
                phase.plan().name() + " plan, " + (whole ? "" : "part of ") + Wording.month(period),
                phase.within(period),
                new Charge.Measure(months(seconds, period), "month", null, Money.major(price, currency)),
                amount,
                new Charge.Basis(item, seconds, amount, List.of()));
    }

    /** Gives back a share of what was really charged, which is less than the price after a void or a refund. */
    private static Charge unused(Phase phase, Item item, long seconds, Billed before) {
        BillingPeriod period = item.period();
        long amount = share(Math.max(0, before.charged()), seconds, before.seconds());
        Interval span = phase.within(period);
        return new Charge(
                LineKind.PRORATION,
                phase.plan().name() + " plan, unused time in " + Wording.month(period),
                span.to().isBefore(period.end()) ? new Interval(span.to(), period.end()) : span,
                new Charge.Measure(months(seconds, period), "month", null, null),
                amount,
                new Charge.Basis(item, seconds, amount, List.of()));
    }

    private static long share(long amount, long part, long whole) {
        return BigDecimal.valueOf(amount)
                .multiply(BigDecimal.valueOf(part))
                .divide(BigDecimal.valueOf(whole), 0, RoundingMode.HALF_UP)
                .longValueExact();
    }

    private static BigDecimal months(long seconds, BillingPeriod period) {
        return Wording.quantity(BigDecimal.valueOf(seconds), BigDecimal.valueOf(period.seconds()));
    }
}
