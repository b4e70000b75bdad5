package io.penstock.billing.catalog;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Optional;

/** Finds the prices for further use that are below what that use costs. Pure. */
final class Losses {

    private static final MathContext SHOWN = new MathContext(4, RoundingMode.UP);

    private Losses() {}

    /** One sentence for each such price. The plan's fees give the rates of exchange from the currency of the costs. */
    static List<String> of(PlanVersion plan, UnitCosts costs) {
        List<String> losses = new ArrayList<>();
        plan.meters().forEach((meter, terms) -> {
            BigDecimal size = terms.packageSize() == null ? BigDecimal.ONE : terms.packageSize();
            for (MeterTerms.Tier tier : terms.tiers()) {
                tier.unitPrices()
                        .forEach((currency, price) -> rate(plan, costs.currency(), currency)
                                .map(costs.of(meter).multiply(size)::multiply)
                                .filter(cost -> price.compareTo(cost) < 0)
                                .ifPresent(cost -> losses.add("%s sells for %s %s and costs %s"
                                        .formatted(
                                                meter.key(),
                                                PlanView.decimal(price),
                                                currency,
                                                PlanView.decimal(cost.round(SHOWN))))));
            }
        });
        return losses;
    }

    /** The currencies in which the plan charges for use, but whose rate of exchange no fee gives. */
    static List<String> unchecked(PlanVersion plan, UnitCosts costs) {
        return plan.meters().values().stream()
                .flatMap(terms -> terms.tiers().stream())
                .flatMap(tier -> tier.unitPrices().keySet().stream())
                .distinct()
                .filter(currency -> rate(plan, costs.currency(), currency).isEmpty())
                .toList();
    }

    /** The monthly fee in major units; 0 if the plan has none in that currency. */
    static BigDecimal fee(PlanVersion plan, String currency) {
        return BigDecimal.valueOf(
                plan.prices().getOrDefault(currency, 0L),
                Currency.getInstance(currency).getDefaultFractionDigits());
    }

    private static Optional<BigDecimal> rate(PlanVersion plan, String from, String to) {
        if (from.equals(to)) {
            return Optional.of(BigDecimal.ONE);
        }
        return fee(plan, from).signum() == 0 || fee(plan, to).signum() == 0
                ? Optional.empty()
                : Optional.of(fee(plan, to).divide(fee(plan, from), MathContext.DECIMAL64));
    }
}
