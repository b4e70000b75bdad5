package io.penstock.billing.reconciliation;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.payment.PaymentAlerts;
import io.penstock.billing.store.Transactions;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;

/** Checks that usage, invoices and the ledger agree. It reports differences and repairs nothing. */
@ApplicationScoped
public class Reconciliation {
    private static final Logger LOG = Logger.getLogger(Reconciliation.class);
    private static final Duration TIME_FOR_A_REQUEST = Duration.ofSeconds(2);
    private static final Duration TIME_FOR_A_DAY = Duration.ofHours(2);

    /** The daily run skips organisations that another process has compared within this time. */
    private static final Duration FRESH = Duration.ofHours(12);

    private static final Duration UNPLACED_SHOWN_FOR = Duration.ofDays(30);

    private final Transactions transactions;
    private final BillingClock clock;
    private final HourAudit hours;
    private final UsageChecks usage;
    private final LedgerChecks ledger;
    private final PaymentAlerts payments;
    private final Hold hold;

    private volatile long failedChecks;

    public record Result(Instant checkedAt, List<Check> checks) {}

    Reconciliation(
            Transactions transactions,
            BillingClock clock,
            HourAudit hours,
            UsageChecks usage,
            LedgerChecks ledger,
            PaymentAlerts payments,
            Hold hold) {
        this.transactions = transactions;
        this.clock = clock;
        this.hours = hours;
        this.usage = usage;
        this.ledger = ledger;
        this.payments = payments;
        this.hold = hold;
    }

    /** Logs each failed check as an error. */
    @Scheduled(cron = "0 30 3 * * ?", timeZone = "UTC", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void daily() {
        hours.renew(clock.now().minus(FRESH), TIME_FOR_A_DAY);
        for (Check check : result().checks()) {
            if (!check.ok()) {
                LOG.errorf("reconciliation: %s failed: %s", check.name(), check.detail());
            }
        }
    }

    /** Runs all checks. Hours are compared for as many organisations as a request has time for. */
    Result now() {
        hours.renew(clock.now(), TIME_FOR_A_REQUEST);
        return result();
    }

    /** In this process's last run; 0 before the first. */
    public long failedChecks() {
        return failedChecks;
    }

    private Result result() {
        return transactions.worker(() -> {
            List<Check> checks = new ArrayList<>();
            checks.add(hours.result());
            checks.addAll(usage.run());
            checks.addAll(ledger.run());
            checks.add(Check.of(
                    "payments", payments.open(), "No disputes, failed refunds or payments without an outcome"));
            checks.add(Check.of("restore", afterARestore(), "Billing is not held, and has every card charge"));
            failedChecks = checks.stream().filter(check -> !check.ok()).count();
            return new Result(clock.now(), checks);
        });
    }

    private List<String> afterARestore() {
        if (hold.isHeld()) {
            return List.of("Billing is held after a restore");
        }
        return hold.unplacedAfter(Instant.now().minus(UNPLACED_SHOWN_FOR)).stream()
                .map(charge -> charge + " was charged to an organisation that the backup lacks; refund it at Stripe")
                .toList();
    }
}
