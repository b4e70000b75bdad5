package io.penstock.billing.subscription;

import static io.penstock.billing.catalog.TestingCatalog.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Item;
import io.penstock.billing.rating.LineKind;
import io.penstock.billing.testing.Database;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Free includes 50 GB of egress here, Developer 100 GB and then 0.09 a GB, Pro 1,000 GB and then 0.08. */
@QuarkusTest
class FairChangeTest extends InvoicingTest {
    @Inject
    PlanChanges changes;

    @Inject
    Accruals accruals;

    @Inject
    Estimates estimates;

    @Inject
    Customers customers;

    @Inject
    Issuer issuer;

    @Inject
    UsageTotals totals;

    private Instant afterTenths(int tenths) {
        return month.start().plusSeconds(month.seconds() / 10 * tenths);
    }

    private void upgrade(Org org, String plan, Instant at) {
        clock.moveTo(at);
        changes.choose(org.id(), plan, null, at);
    }

    private Estimate estimate(Org org) {
        return transactions.tenant(org.id(), () -> estimates.thisMonth(org.id()));
    }

    /** Each line of usage as its quantity, what is included and its amount. */
    private static List<String> usageLines(InvoiceView invoice) {
        return invoice.lines().stream()
                .filter(line -> line.meter() != null)
                .map(line -> line.quantity() + " of " + line.included() + ": " + line.amount())
                .toList();
    }

    private JsonNode hours(Org org, InvoiceView invoice, InvoiceView.Line line) {
        return api().get(org.path("/invoices/" + invoice.id() + "/lines/" + line.id() + "/hours"))
                .expect(200);
    }

    @Test
    void anUpgradeChargesNothingForTrafficThatBothPlansInclude() {
        Org org = customer("developer", "US");
        addEgress(org, month.start(), "90");

        upgrade(org, "pro", afterTenths(1));

        assertThat(estimate(org).meters()).allMatch(meter -> meter.amount() == 0);
        addEgress(org, afterTenths(2), "821");
        InvoiceView invoice = close(month, org);
        assertThat(usageLines(invoice)).containsExactly("90 of 90: 0", "821 of 820: 8");
        assertThat(invoice.lines())
                .filteredOn(line -> line.meter() != null)
                .allMatch(line -> line.description().endsWith("(the month's plans share one allowance)"));
    }

    @Test
    void theQuoteShowsWhatIsLeftOfTheMonthsAllowance() {
        Org org = customer("developer", "US");
        clock.moveTo(afterTenths(5).plusSeconds(600));
        addEgress(org, clock.now(), "90");

        JsonNode preview = api().get(org.path("/subscription/preview?plan=pro")).expect(200);
        changes.choose(
                org.id(),
                "pro",
                null,
                Instant.parse(preview.path("effective_at").asText()));

        String included = preview.at("/allowances/0/included").asText();
        assertThat(new BigDecimal(included)).isBetween(new BigDecimal("459"), new BigDecimal("460"));
        assertThat(estimate(org).meters().getFirst().planIncluded()).isEqualTo(included);
    }

    @Test
    void anUpgradeInTheLastMinuteBuysAMinuteOfAllowance() {
        Org org = customer("developer", "US");
        addEgress(org, month.start(), "1000");

        upgrade(org, "pro", month.end().minusSeconds(60));

        assertThat(close(month, org).lines())
                .filteredOn(line -> line.meter() != null)
                .extracting(InvoiceView.Line::amount)
                .containsExactly(8100L);
    }

    @Test
    void aBurstOnFreeInTheHourOfAnUpgradeIsNotRatedOnThePaidPlan() {
        Org org = customer(null, "US");
        Instant at = afterTenths(5).plusSeconds(900);
        addEgress(org, at.minusSeconds(60), "55");
        upgrade(org, "developer", at);
        addEgress(org, at.minusSeconds(1), "4");
        addEgress(org, at, "7");

        InvoiceView invoice = close(month, org);

        InvoiceView.Line line = invoice.lines().getFirst();
        assertThat(line.quantity()).isEqualTo("7");
        assertThat(hours(org, invoice, line).findValuesAsText("quantity")).containsExactly("7000000000");
        addEgress(org, at, "1");
        assertThat(hours(org, invoice, line).findValuesAsText("quantity")).containsExactly("7000000000");
    }

    @Test
    void theHourOfAnUpgradeIsDividedByTimeWhileThePreviousReleaseStoresUsage() throws SQLException {
        Org org = customer(null, "US");
        Instant at = day(month, 16).plusSeconds(900);
        try (Connection _ = Database.connectAsPreviousRelease()) {
            upgrade(org, "developer", at);
        } finally {
            Database.awaitEndOfPreviousRelease();
        }
        addEgress(org, at, "40");
        // The previous release writes usage_hour alone.
        transactions.tenant(org.id(), () -> sql.update("delete from usage_part"));

        assertThat(close(month, org).lines().getFirst().quantity()).isEqualTo("30");
    }

    @Test
    void thePreviousReleaseLeavesTheClosingOfAMonthToThisOne() throws SQLException {
        Org org = customer("developer", "US");
        try (Connection old = Database.connectAsPreviousRelease();
                Statement statement = old.createStatement()) {
            old.setAutoCommit(false);
            statement.execute("set local app.org_id = '" + org.id() + "'");

            assertThat(statement.executeUpdate("update subscription set due_at = now(), open_month = open_month"))
                    .isOne();
            assertThatThrownBy(() -> statement.execute("update subscription set open_month = '" + month.end() + "'"))
                    .hasMessageContaining("a replica of a newer release closes the months");
            old.rollback();

            assertThat(close(month, org).total()).isPositive();
        } finally {
            Database.awaitEndOfPreviousRelease();
        }
    }

    /** No replica of this release is connected to another database, as after going back. */
    @Test
    void thePreviousReleaseClosesMonthsWhenItRunsAlone() throws SQLException, IOException {
        try (Connection old = Database.connectAsPreviousReleaseAlone();
                Statement statement = old.createStatement()) {
            old.setAutoCommit(false);
            statement.execute("create table subscription as select now() open_month");
            statement.execute(
                    Files.readString(Path.of("src/main/resources/db/migration/V33__newest_release_closes_months.sql")));

            assertThat(statement.executeUpdate("update subscription set open_month = 'infinity'"))
                    .isOne();
        } finally {
            Database.awaitEndOfPreviousRelease();
        }
    }

    @Test
    void aProjectsTrafficOnFreeGivesItNoShareOfTheChargesNorOfItsBudget() {
        Org org = customer(null, "US");
        Org otherProject = new Org(org.id(), "proj_other", "acct_other", null);
        Instant at = afterTenths(5).plusSeconds(900);
        addEgress(org, at.minusSeconds(60), "50");
        upgrade(org, "developer", at);
        addEgress(otherProject, at, "150");
        JsonNode budget = api().post(
                        org.path("/budgets"),
                        "{\"name\":\"Team\",\"amount\":100,\"action\":\"stop_all\",\"project_id\":\"%s\"}"
                                .formatted(org.projectId()))
                .expect(201);

        assertThat(estimate(org).meters().getFirst().amount()).isPositive();
        assertThat(api().get(org.path("/budgets/" + budget.path("id").asText()))
                        .expect(200)
                        .required("spent")
                        .asLong())
                .isZero();
    }

    @Test
    void aNewCapCountsItsWholeTimeAndNothingBefore() {
        String capped = plans.add(version(1, 5, "meters: { egress_bytes: { included: 10 GB, capped: true } }"));
        Org org = customer(null, "US");
        Instant at = afterTenths(5).plusSeconds(2700);
        addEgress(org, at.minusSeconds(1), "4");
        upgrade(org, capped, at);

        addEgress(org, at, "10");

        assertThat(estimate(org).caps().getFirst().used()).isEqualByComparingTo("10");
        assertThat(estimate(org).capReached()).isTrue();
    }

    @Test
    void trafficBelongsToItsSideOfATrialsEndThatIsAppliedLate() {
        String plan = plans.add(
                version(1, 30, "trial_days: 10, meters: { egress_bytes: { included: 90 GB, capped: true } }"));
        Org org = customer(null, "US");
        Instant start = day(month, 2).plusSeconds(1800);
        Instant end = start.plus(Duration.ofDays(10));
        upgrade(org, plan, start);
        addEgress(org, end.minusSeconds(1), "80");
        addEgress(org, end, "3");

        clock.moveTo(end.plusSeconds(600));
        choose(org, "free").expect(200);

        assertThat(estimate(org).caps().getFirst().used()).isEqualByComparingTo("3");
    }

    @Test
    void trafficBelongsToItsSideOfASuspension() {
        Org org = customer("developer", "US");
        Instant at = afterTenths(5).plusSeconds(1800);
        addEgress(org, at.minusSeconds(60), "110");
        clock.moveTo(at);
        transactions.change(org.id(), () -> {
            accruals.set(org.id(), Accrual.STORAGE_ONLY);
            return null;
        });
        addEgress(org, at.plusSeconds(600), "5");

        assertThat(usageLines(close(month, org))).containsExactly("110 of 100: 90");
    }

    @Test
    void aShortPeakOfConnectionsStaysFreeAfterAnUpgrade() {
        Org org = customer("developer", "US");
        long freeHours = month.seconds() / 3600 / 20;
        for (int hour = 0; hour < freeHours; hour++) {
            addUsage(org, month.start().plus(Duration.ofHours(hour)), Usage.NONE.withConnections(900));
        }
        Instant at = day(month, 4).plusSeconds(1800);
        upgrade(org, "pro", at);
        addUsage(org, at, Usage.NONE.withConnections(2000));
        assertThat(estimate(org).meters()).allMatch(meter -> meter.amount() == 0);

        addUsage(org, day(month, 3), Usage.NONE.withConnections(900));
        assertThat(estimate(org).meters()).anyMatch(meter -> meter.amount() > 0);
    }

    /** Stores what 0.6.0 stored for 90 GB on Developer and an upgrade within an hour, and closes the month as it did. */
    private InvoiceView closedByRelease060(Org org, Instant upgrade) {
        addEgress(org, month.start(), "88");
        addEgress(org, upgrade, "4");
        clock.moveTo(MonthClose.dueAt(month));
        return transactions.change(org.id(), () -> {
            sql.update("insert into subscription_phase values (?, 2, 'pro', 1, false, ?)", org.id(), upgrade);
            Instant cutOff = totals.cutOff(org.id());
            List<Charge> charges = List.of(
                    usageLine(1, new Interval(month.start(), upgrade), 90, 720),
                    usageLine(2, new Interval(upgrade, month.end()), 2, 0));
            String id = issuer.issue(
                    customers.get(org.id()),
                    issuer.draft(customers.get(org.id()), charges, clock.now()),
                    new Issuer.Occasion(Interval.of(month), clock.now(), true, cutOff, null));
            sql.update(
                    "update subscription set plan_key = 'pro', open_month = ?, usage_cut_off = ?", month.end(), cutOff);
            return invoices.view(org.id(), id);
        });
    }

    private Charge usageLine(int phase, Interval span, int gigabytes, long amount) {
        return new Charge(
                LineKind.USAGE,
                "Egress",
                span,
                new Charge.Measure(BigDecimal.valueOf(gigabytes), "GB", BigDecimal.TEN, null),
                amount,
                new Charge.Basis(new Item(phase, month, PricedMeter.EGRESS), 0, amount, List.of(span)));
    }

    @Test
    void aMonthThatAnEarlierReleaseInvoicedIsChargedOnlyWhatLateUsageAdds() {
        Org org = customer("developer", "US");
        InvoiceView old = closedByRelease060(org, day(month, 4).plusSeconds(1800));
        JsonNode hours = hours(org, old, old.lines().getFirst());
        assertThat(hours.findValuesAsText("quantity")).containsExactly("88000000000", "2000000000");

        addEgress(org, day(month, 2), "1");
        addEgress(org, day(month, 20), "1");
        InvoiceView next = close(month.next(), org);

        assertThat(usageLines(next)).isEmpty();
        assertThat(invoicesOf(org).getFirst()).isEqualTo(old);
        assertThat(hours(org, old, old.lines().getFirst())).isEqualTo(hours);
    }
}
