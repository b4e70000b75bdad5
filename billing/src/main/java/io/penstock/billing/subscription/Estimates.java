package io.penstock.billing.subscription;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Fees;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Phase;
import io.penstock.billing.rating.RatedUsage;
import io.penstock.billing.rating.Timeline;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** Rates the running month with the rules of the invoice, in the caller's transaction. */
@ApplicationScoped
public class Estimates {
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final UsageTotals usage;

    Estimates(Customers customers, Subscriptions subscriptions, UsageTotals usage) {
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.usage = usage;
    }

    public Estimate thisMonth(String orgId) {
        return withMoreUsage(orgId).apply(Usage.NONE);
    }

    /**
     * Rates this month as if the given usage were still to come on the present plan; of two numbers of connections the
     * higher counts. The stored usage is read once for all calls of the function.
     */
    public Function<Usage, Estimate> withMoreUsage(String orgId) {
        String currency = customers.get(orgId).currency;
        BillingPeriod period = BillingPeriod.of(subscriptions.now());
        Timeline timeline = subscriptions.timeline(orgId);
        Map<Interval, Usage> stored = new HashMap<>();
        return more -> {
            Function<Interval, Usage> source = window -> stored.computeIfAbsent(
                            window, unread -> usage.between(orgId, unread.from(), unread.to(), UsageTotals.EVERYTHING))
                    .plus(window.to().equals(period.end()) ? more : Usage.NONE);
            List<RatedUsage> rated = RatedUsage.of(timeline, period, currency, source);
            List<Charge> charges = new ArrayList<>(Fees.due(timeline, period, currency, Map.of()));
            rated.forEach(use -> use.charge().ifPresent(charges::add));
            Phase present = timeline.present();
            return new Estimate(
                    period,
                    currency,
                    charges.stream().map(Estimates::line).toList(),
                    Arrays.stream(PricedMeter.values())
                            .map(meter -> meter(meter, rated, present))
                            .toList(),
                    caps(rated, present),
                    timeline.phases().stream()
                            .filter(Phase::chargeable)
                            .map(phase -> phase.within(period))
                            .filter(span -> span.seconds() > 0)
                            .toList());
        };
    }

    private static Estimate.Line line(Charge charge) {
        PricedMeter meter = charge.basis().item().meter();
        return new Estimate.Line(charge.description(), meter == null ? null : meter.key(), charge.amount());
    }

    private static Estimate.Meter meter(PricedMeter meter, List<RatedUsage> all, Phase present) {
        List<RatedUsage> rated =
                all.stream().filter(use -> use.item().meter() == meter).toList();
        BinaryOperator<BigDecimal> combine = meter == PricedMeter.CONNECTIONS ? BigDecimal::max : BigDecimal::add;
        BigDecimal cap = cap(present, meter);
        Optional<RatedUsage> onPlan = rated.stream()
                .filter(use -> use.phase().number() == present.number())
                .findFirst();
        BigDecimal quantity = rated.stream().map(RatedUsage::quantity).reduce(BigDecimal.ZERO, combine);
        BigDecimal planQuantity = onPlan.map(RatedUsage::quantity).orElse(BigDecimal.ZERO);
        BigDecimal allowance =
                cap != null ? cap : onPlan.map(RatedUsage::included).orElse(BigDecimal.ZERO);
        boolean hasAllowance = allowance.signum() > 0
                || onPlan.filter(use -> use.terms().included().signum() > 0).isPresent();
        BigDecimal included = meter == PricedMeter.CONNECTIONS || !hasAllowance
                ? allowance
                : allowance.add(quantity).subtract(planQuantity);
        return new Estimate.Meter(
                meter.key(),
                meter.unit(),
                PlanView.decimal(quantity),
                PlanView.decimal(included),
                PlanView.decimal(planQuantity),
                PlanView.decimal(allowance),
                rated.stream().mapToLong(RatedUsage::amount).sum());
    }

    private static List<Estimate.Cap> caps(List<RatedUsage> rated, Phase present) {
        return Arrays.stream(PricedMeter.values())
                .filter(meter -> cap(present, meter) != null)
                .map(meter -> new Estimate.Cap(
                        meter,
                        rated.stream()
                                .filter(use -> use.phase().number() == present.number()
                                        && use.item().meter() == meter)
                                .map(RatedUsage::quantity)
                                .reduce(BigDecimal.ZERO, BigDecimal::add),
                        cap(present, meter)))
                .toList();
    }

    /** Null if the meter has no cap. */
    private static BigDecimal cap(Phase phase, PricedMeter meter) {
        MeterTerms terms = phase.plan().meters().get(meter);
        return terms != null && meter.traffic() && (terms.capped() || phase.trial()) ? terms.included() : null;
    }
}
