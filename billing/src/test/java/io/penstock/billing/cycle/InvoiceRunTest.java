package io.penstock.billing.cycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.hold.Hold;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class InvoiceRunTest extends InvoicingTest {
    private static final int KINDS = 3;

    @Inject
    Hold hold;

    @Inject
    TestingCrashes crashes;

    @Inject
    MonthClose monthClose;

    /** Otherwise every round would catch up on all months of the organisations of earlier tests. */
    @BeforeEach
    void retireOtherOrganisations() {
        transactions.worker(() -> sql.update("update subscription set open_month = '9000-01-01'"));
    }

    /** Organisations of one kind owe the same: with tax, with credit, or with a cancellation. */
    private Org organisation(int kind) {
        Org org = customer("developer", kind == 0 ? "NZ" : "US");
        addEgress(org, month.start(), "150");
        addEgress(org, month.end(), "1234.5");
        if (kind == 1) {
            grant(org, 7000, null);
            grant(org, 500, null);
        } else if (kind == 2) {
            choose(org, "free").expect(200);
        }
        return org;
    }

    /** Everything about an organisation's money that does not depend on ids or on the time of the run. */
    private List<Object> books(Org org) {
        return List.of(
                invoicesOf(org).stream()
                        .map(invoice ->
                                List.of(invoice.periodStart(), lines(invoice), invoice.total(), invoice.status()))
                        .toList(),
                Arrays.stream(LedgerAccount.values())
                        .map(account -> balance(org, account))
                        .toList(),
                mailSubjects(org).size());
    }

    private void assertNumbersHaveNoGaps() {
        List<String> numbers = transactions.worker(() -> sql.list(
                "select number from invoice where kind = 'INVOICE' order by position", row -> row.getString(1)));
        assertThat(numbers)
                .isEqualTo(IntStream.rangeClosed(1, numbers.size())
                        .mapToObj("INV-%06d"::formatted)
                        .toList());
    }

    @Test
    void waitsForTheCollectionWindowAndCatchesUpInOrder() {
        Org org = organisation(0);

        clock.moveTo(MonthClose.dueAt(month).minusSeconds(600));
        assertThat(run.round().closed()).isZero();

        BillingPeriod third = month.next().next();
        clock.moveTo(MonthClose.dueAt(third));
        assertThat(run.round()).isEqualTo(new InvoiceRun.Result(1, 0));
        assertThat(run.round().closed()).isZero();
        assertThat(invoicesOf(org))
                .map(InvoiceView::periodStart)
                .containsExactly(month.start(), month.end(), third.start());
        assertThat(invoicesOf(org))
                .map(InvoicingTest::lines)
                .containsExactly(
                        List.of("FLAT 2900", "USAGE 450", "FLAT 2900"),
                        List.of("USAGE 10211", "FLAT 2900"),
                        List.of("FLAT 2900"));
    }

    @Test
    void waitsForIntakeButNotForEver() {
        Org org = organisation(0);
        InvoiceRun behind = new InvoiceRun(transactions, sql, clock, time -> false, monthClose, hold, 1);
        Instant longOverdue = MonthClose.dueAt(month).plus(InvoiceRun.MAX_WAIT_FOR_INTAKE);

        clock.moveTo(MonthClose.dueAt(month));
        assertThat(behind.round().closed()).isZero();
        clock.moveTo(longOverdue.minusSeconds(600));
        assertThat(behind.round().closed()).isZero();

        clock.moveTo(longOverdue);
        InvoiceRun justStarted = new InvoiceRun(transactions, sql, clock, time -> false, monthClose, hold, 1);
        assertThat(justStarted.round().closed()).isZero();
        assertThat(behind.round().closed()).isEqualTo(1);
        assertThat(invoicesOf(org)).hasSize(1);
    }

    @Test
    void twoRunsAtOnceInvoiceEachOrganisationOnce() {
        List<Org> orgs = Stream.generate(() -> organisation(0)).limit(8).toList();
        clock.moveTo(MonthClose.dueAt(month));

        CompletableFuture<InvoiceRun.Result> other = CompletableFuture.supplyAsync(run::round);

        assertThat(run.round().failed() + other.join().failed()).isZero();
        assertThat(orgs).allSatisfy(org -> assertThat(invoicesOf(org)).hasSize(1));
        assertNumbersHaveNoGaps();
    }

    @Test
    void case22RunKilledAt100RandomPointsGivesTheSameInvoices() throws SQLException {
        long seed = 22;
        List<Org> undisturbed =
                IntStream.range(0, KINDS).mapToObj(this::organisation).toList();
        List<Org> disturbed = IntStream.range(0, 10 * KINDS)
                .mapToObj(i -> organisation(i % KINDS))
                .toList();
        close(month.next().next().next(), undisturbed.toArray(Org[]::new));

        crashes.arm(new Random(seed), 80, 20);
        int leftAfterCommit;
        long beforeCommit;
        try {
            assertThat(Stream.generate(this::finishes).limit(200).anyMatch(finished -> finished))
                    .isTrue();
        } finally {
            leftAfterCommit = crashes.leftAfterCommit();
            beforeCommit = crashes.disarm();
        }

        assertThat(beforeCommit).as("seed %d", seed).isEqualTo(80);
        assertThat(leftAfterCommit).as("seed %d", seed).isZero();
        assertThat(invoicesOf(undisturbed.getFirst())).hasSize(4);
        List<List<Object>> expected = undisturbed.stream().map(this::books).toList();
        for (int i = 0; i < disturbed.size(); i++) {
            assertThat(books(disturbed.get(i))).as("seed %d", seed).isEqualTo(expected.get(i % KINDS));
        }
        assertNumbersHaveNoGaps();
    }

    /** With one thread, so that the seed decides where the run is killed. */
    private boolean finishes() {
        try {
            return new InvoiceRun(transactions, sql, clock, time -> true, monthClose, hold, 1)
                            .round()
                            .failed()
                    == 0;
        } catch (RuntimeException killedBetweenOrganisations) {
            return false;
        }
    }
}
