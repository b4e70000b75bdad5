package io.penstock.billing.budget;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.subscription.Subscription;
import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.Usage;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;

/** Watches the egress allowance of a plan or trial that stops publishing when it is used up. */
@ApplicationScoped
class Allowances {
    private static final int WARNING_PERCENT = 80;
    private static final int GB_DIGITS = 9;

    private final BudgetMail mail;

    Allowances(BudgetMail mail) {
        this.mail = mail;
    }

    /** Returns how many more bytes can be sent before anything changes; empty if no number of bytes changes it. */
    Optional<BigInteger> evaluate(Watch watch, Subscription subscription, Spending spending) {
        MeterTerms terms = subscription.plan().meters().get(PricedMeter.EGRESS);
        watch.allowanceUsed = spending.estimate().capReached();
        if (terms == null || !(terms.capped() || subscription.trialing())) {
            return Optional.empty();
        }
        if (watch.allowanceUsed) {
            mail.allowanceUsed(watch.orgId, spending.period(), terms.included());
            return Optional.empty();
        }
        BigInteger cap = bytes(terms.included());
        BigInteger warning = cap.multiply(BigInteger.valueOf(WARNING_PERCENT)).divide(BigInteger.valueOf(100));
        boolean warned = spending.estimateWith(Usage.only(Meter.EGRESS_BYTES.key(), cap.subtract(warning)))
                .capReached();
        if (warned) {
            mail.allowanceNearlyUsed(watch.orgId, spending.period(), WARNING_PERCENT, terms.included());
        }
        // This includes egress on an earlier plan of the month, so the result can be too low but never too high.
        BigInteger used = spending.estimate().meters().stream()
                .filter(meter -> meter.meter().equals(Meter.EGRESS_BYTES.key()))
                .map(meter -> bytes(new BigDecimal(meter.quantity())))
                .reduce(BigInteger.ZERO, BigInteger::add);
        return Optional.of((warned ? cap : warning).subtract(used));
    }

    private static BigInteger bytes(BigDecimal gigabytes) {
        return gigabytes.movePointRight(GB_DIGITS).toBigInteger();
    }
}
