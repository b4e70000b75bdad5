package io.penstock.billing.cycle;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.metering.IntakeProgress;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/**
 * Closes every month that is due, with one transaction for each organisation and month. It keeps no state of its own,
 * so it can be killed anywhere and can run in two processes at once.
 */
@ApplicationScoped
public class InvoiceRun {
    /** How long a due month waits for intake. Usage that arrives later becomes an adjustment. */
    static final Duration MAX_WAIT_FOR_INTAKE = Duration.ofDays(1);

    /** After a long stop the month is overdue at once, and intake needs time to read what has piled up. */
    private static final Duration MIN_WAIT_FOR_INTAKE = Duration.ofHours(1);

    /** One thread can work while the other waits for the database. More would queue for the invoice counter. */
    private static final int THREADS = 2;

    private static final Logger LOG = Logger.getLogger(InvoiceRun.class);
    private static final int BATCH = 500;
    private static final int MAX_LOGGED_FAILURES = 3;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final Predicate<Instant> intakeCaughtUpTo;
    private final MonthClose monthClose;
    private final Hold hold;
    private final int threads;

    private volatile Instant waitingSince;
    private volatile Instant pausedUntil = Instant.MIN;

    /** Numbers of organisations. */
    public record Result(int closed, int failed) {}

    @Inject
    InvoiceRun(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            IntakeProgress intake,
            MonthClose monthClose,
            Hold hold) {
        this(transactions, sql, clock, intake::caughtUpTo, monthClose, hold, THREADS);
    }

    InvoiceRun(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            Predicate<Instant> intakeCaughtUpTo,
            MonthClose monthClose,
            Hold hold,
            int threads) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.intakeCaughtUpTo = intakeCaughtUpTo;
        this.monthClose = monthClose;
        this.hold = hold;
        this.threads = threads;
    }

    @Scheduled(every = "2s", delayed = "3s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    void scheduled() {
        if (!clock.now().isBefore(pausedUntil) && round().failed() > 0) {
            pausedUntil = clock.now().plus(PAUSE_AFTER_FAILURE);
        }
    }

    /** An organisation that fails is left for the next round and does not hold up the others. */
    public Result round() {
        Optional<BillingPeriod> last = lastDueMonth();
        if (last.isEmpty()) {
            return new Result(0, 0);
        }
        AtomicInteger failed = new AtomicInteger();
        int tried = 0;
        try (ExecutorService workers = Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().name("invoice-run-", 1).factory())) {
            for (List<String> batch = open(last.get(), "");
                    !batch.isEmpty();
                    batch = open(last.get(), batch.getLast())) {
                batch.stream()
                        .map(orgId -> CompletableFuture.runAsync(() -> tryToClose(orgId, last.get(), failed), workers))
                        .toList()
                        .forEach(CompletableFuture::join);
                tried += batch.size();
            }
        }
        Result result = new Result(tried - failed.get(), failed.get());
        LOG.infof(
                "Closed the months up to %s for %d organisations; %d failed",
                last.get(), result.closed(), result.failed());
        return result;
    }

    private void tryToClose(String orgId, BillingPeriod last, AtomicInteger failed) {
        try {
            close(orgId, last);
        } catch (RuntimeException failure) {
            if (failed.incrementAndGet() <= MAX_LOGGED_FAILURES) {
                LOG.errorf(failure, "Closing the month of %s failed and will be tried again", orgId);
            }
        }
    }

    /** As {@link #round}, for one organisation. A failure is thrown. */
    public void round(String orgId) {
        lastDueMonth().ifPresent(last -> close(orgId, last));
    }

    private void close(String orgId, BillingPeriod last) {
        boolean more = true;
        while (more) {
            more = transactions.change(orgId, () -> monthClose.closeOldest(orgId, last));
        }
    }

    /** Empty if no organisation has a due month open, while billing is held, or while the run waits for intake. */
    private Optional<BillingPeriod> lastDueMonth() {
        Instant now = clock.now();
        BillingPeriod last =
                BillingPeriod.of(now.minus(MonthClose.COLLECTION_WINDOW)).previous();
        return transactions.worker(() -> {
            Optional<Instant> oldest =
                    sql.first("select min(open_month) as month from subscription", row -> Sql.instant(row, "month"));
            if (oldest.isEmpty() || oldest.get().isAfter(last.start()) || hold.isHeld()) {
                waitingSince = null;
                return Optional.empty();
            }
            if (intakeCaughtUpTo.test(MonthClose.dueAt(last))) {
                waitingSince = null;
                return Optional.of(last);
            }
            if (waitingSince == null) {
                waitingSince = now;
                LOG.infof("The invoices for %s wait until the usage reports have been read", last);
            }
            return hasWaitedEnough(last, waitingSince, now) ? Optional.of(last) : Optional.empty();
        });
    }

    private static boolean hasWaitedEnough(BillingPeriod month, Instant since, Instant now) {
        return !now.isBefore(MonthClose.dueAt(month).plus(MAX_WAIT_FOR_INTAKE))
                && !now.isBefore(since.plus(MIN_WAIT_FOR_INTAKE));
    }

    private List<String> open(BillingPeriod last, String after) {
        return transactions.worker(() -> sql.list(
                "select org_id from subscription where org_id > ? and open_month <= ? order by org_id limit ?",
                row -> row.getString(1),
                after,
                last.start(),
                BATCH));
    }
}
