package io.penstock.billing.budget;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.subscription.Estimate;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Watches the capped allowances of a plan or trial, and the caps before a first payment. */
@ApplicationScoped
class Allowances {
    private static final int WARNING_PERCENT = 80;

    private static final List<Integer> STEPS = List.of(WARNING_PERCENT, 100, MeterTerms.DISCONNECT_PERCENT);

    private final BudgetMail mail;

    Allowances(BudgetMail mail) {
        this.mail = mail;
    }

    /** Returns how many more bytes of traffic change nothing; empty if no number of bytes changes anything. */
    Optional<BigInteger> evaluate(Watch watch, Spending spending) {
        Estimate estimate = spending.estimate().withMoreCaps(spending.unpaidCaps());
        watch.allowanceUsed = estimate.capReached();
        watch.allowanceExceeded = estimate.capExceeded();
        watch.transfersStopped = estimate.transfersUsedUp();
        watch.untilFirstPayment = spending.unpaidCaps().stream().anyMatch(cap -> cap.reached(100));
        for (Estimate.Cap cap : spending.estimate().caps()) {
            lastStep(cap).ifPresent(percent -> mail.allowanceReached(watch.orgId, spending.period(), cap, percent));
        }
        for (Estimate.Cap cap : spending.unpaidCaps()) {
            lastStep(cap).ifPresent(percent -> mail.unpaidCapReached(watch.orgId, spending, cap, percent));
        }
        return estimate.caps().stream()
                .flatMap(cap -> steps(cap).stream()
                        .filter(percent -> !cap.reached(percent))
                        .map(cap::bytesUntil))
                .min(Comparator.naturalOrder());
    }

    /** From the first warning on, the organisation needs an invoice that it can pay. */
    static boolean needFirstPayment(Spending spending) {
        return spending.unpaidCaps().stream().anyMatch(cap -> cap.reached(WARNING_PERCENT));
    }

    private static Optional<Integer> lastStep(Estimate.Cap cap) {
        return steps(cap).reversed().stream().filter(cap::reached).findFirst();
    }

    private static List<Integer> steps(Estimate.Cap cap) {
        return cap.meter() == PricedMeter.REST ? STEPS.subList(0, 2) : STEPS;
    }
}
