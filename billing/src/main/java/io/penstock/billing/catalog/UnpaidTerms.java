package io.penstock.billing.catalog;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What a paid plan allows until an organisation's payments cover its fee. Pure.
 *
 * @param plan the plan with lowered byte rates, so that little passes a cap before it holds
 * @param caps in GB, for the whole time until the payment
 */
public record UnpaidTerms(PlanVersion plan, Map<PricedMeter, BigDecimal> caps) {

    private static final String INGRESS_RATE = "bytes_per_second";
    private static final List<String> BYTE_RATES = List.of(INGRESS_RATE, "egress_bytes_per_second");

    /**
     * A cap is the plan's allowance for one month, and at least the default plan's cap. The byte rates are those of
     * {@code covered}, and at least the default plan's. If {@code covered} limits only ingress, that rate holds both ways.
     *
     * @param covered the dearest plan that is paid for, or the default plan
     */
    public static UnpaidTerms of(PriceBook book, PlanVersion plan, PlanVersion covered) {
        PlanVersion free = book.defaultVersion();
        Map<String, Long> limits = new LinkedHashMap<>(plan.limits());
        for (String rate : BYTE_RATES) {
            Long least = free.limits().get(rate);
            Long paidFor = covered.limits().getOrDefault(rate, covered.limits().get(INGRESS_RATE));
            if (least != null && paidFor != null) {
                limits.merge(rate, Math.max(least, paidFor), Math::min);
            }
        }
        Map<PricedMeter, BigDecimal> caps = new EnumMap<>(PricedMeter.class);
        plan.meters().forEach((meter, terms) -> {
            if (meter.traffic()) {
                caps.put(meter, terms.included());
            }
        });
        free.meters().forEach((meter, terms) -> {
            if (terms.capped()) {
                caps.merge(meter, terms.included(), BigDecimal::max);
            }
        });
        return new UnpaidTerms(plan.withLimits(Collections.unmodifiableMap(limits)), Collections.unmodifiableMap(caps));
    }

    /**
     * The money that ends a plan's caps, in minor units: its monthly fee. Old versions count too, so a higher price does not
     * undo a payment. A plan without a fee needs the lowest fee of the public plans.
     */
    public static long firstPayment(PriceBook book, PlanVersion plan, String currency) {
        return plan.prices().getOrDefault(currency, 0L) > 0
                ? lowestFee(book.plans().get(plan.key()).stream(), currency).orElseThrow()
                : leastPayment(book, plan, currency);
    }

    /** The lowest monthly fee of this plan and of all versions of the public ones, in minor units. */
    public static long leastPayment(PriceBook book, PlanVersion plan, String currency) {
        Stream<PlanVersion> offered =
                book.plans().values().stream().flatMap(List::stream).filter(PlanVersion::isPublic);
        return lowestFee(Stream.concat(Stream.of(plan), offered), currency)
                .orElse(Math.max(1, book.terms(currency).minimumCharge()));
    }

    /** The dearest public plan whose caps this much money ends; otherwise the default plan. */
    public static PlanVersion coveredBy(PriceBook book, long paid, String currency) {
        return book.offers().stream()
                .filter(plan -> plan.isPublic() && plan.priced() && firstPayment(book, plan, currency) <= paid)
                .max(Comparator.comparingLong(plan -> plan.prices().getOrDefault(currency, 0L)))
                .orElse(book.defaultVersion());
    }

    private static OptionalLong lowestFee(Stream<PlanVersion> versions, String currency) {
        return versions.mapToLong(version -> version.prices().getOrDefault(currency, 0L))
                .filter(fee -> fee > 0)
                .min();
    }
}
