package io.penstock.billing.catalog;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a paid plan allows until an organisation's first payment. Pure.
 *
 * @param plan the plan with byte rates no higher than the default plan's, so that little passes a cap before it holds
 * @param caps in GB, for the whole time until the payment
 */
public record UnpaidTerms(PlanVersion plan, Map<PricedMeter, BigDecimal> caps) {

    private static final List<String> BYTE_RATES = List.of("bytes_per_second", "egress_bytes_per_second");

    /** A cap is the plan's allowance for one month, and at least the default plan's cap. */
    public static UnpaidTerms of(PriceBook book, PlanVersion plan) {
        PlanVersion free = book.defaultVersion();
        Map<String, Long> limits = new LinkedHashMap<>(plan.limits());
        BYTE_RATES.stream()
                .filter(free.limits()::containsKey)
                .forEach(rate -> limits.merge(rate, free.limits().get(rate), Math::min));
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
     * The money that makes a first payment, in minor units: the lowest monthly fee of this plan and the public ones. Old
     * versions count too, so a higher price does not undo a payment.
     */
    public static long firstPayment(PriceBook book, PlanVersion plan, String currency) {
        Stream<PlanVersion> offered =
                book.plans().values().stream().flatMap(List::stream).filter(PlanVersion::isPublic);
        return Stream.concat(Stream.of(plan), offered)
                .mapToLong(version -> version.prices().getOrDefault(currency, 0L))
                .filter(fee -> fee > 0)
                .min()
                .orElse(Math.max(1, book.terms(currency).minimumCharge()));
    }
}
