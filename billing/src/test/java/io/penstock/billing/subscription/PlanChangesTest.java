package io.penstock.billing.subscription;

import static io.penstock.billing.catalog.TestingCatalog.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.testing.TestingControlPlane;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
class PlanChangesTest extends InvoicingTest {
    private static final String METERED =
            "meters: { egress_bytes: { included: 10 GB, pricing: per_unit, unit_price: { USD: 1, EUR: 1, GBP: 1, JPY: 1 } } }";

    @Inject
    PlanChanges changes;

    @Inject
    PlanSchedule schedule;

    @Inject
    Customers customers;

    @Inject
    Estimates estimates;

    private JsonNode preview(Org org, String plan) {
        return api().get(org.path("/subscription/preview?plan=" + plan)).expect(200);
    }

    private SubscriptionRow advance(Org org, Instant time) {
        return transactions.change(org.id(), () -> schedule.advance(customers.get(org.id()), time));
    }

    private TestingControlPlane.Answer assign(Org org, String plan) {
        return api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"" + plan + "\",\"note\":\"Deal\"}");
    }

    private Estimate estimate(Org org) {
        return transactions.tenant(org.id(), () -> estimates.thisMonth(org.id()));
    }

    @Test
    void anUpgradeIsInvoicedAtOnceFromTheMinimumChargeWithTax() {
        Org reaches = customer(null, "NZ");
        Org below = customer(null, "NZ");

        changes.choose(reaches.id(), "developer", null, month.end().minusSeconds(month.seconds() * 87 / 2900));
        changes.choose(below.id(), "developer", null, month.end().minusSeconds(month.seconds() * 86 / 2900));

        assertThat(invoicesOf(reaches)).extracting(InvoiceView::total).containsExactly(100L);
        assertThat(invoicesOf(below)).isEmpty();
    }

    @Test
    void anInvoiceBlocksUpgradesFromTheSecondItIsDue() {
        Org org = customer(null, "US");
        choose(org, "developer").expect(200);
        Instant due = invoicesOf(org).getFirst().dueAt();

        assertThatThrownBy(() -> changes.choose(org.id(), "pro", null, due)).hasMessageContaining("is overdue");
        changes.choose(org.id(), "pro", null, due.minusSeconds(1));

        assertThat(invoicesOf(org)).hasSize(2);
    }

    @Test
    void onlyAHigherFeeOrAFirstPriceIsAnUpgradeAndOnlyAFreePlanLeadsToATrial() {
        Org free = customer(null, "US");
        Org paying = customer("developer", "US");
        String withTrial = plans.add(version(1, 30, "trial_days: 10"));

        assertThat(preview(paying, plans.add(version(1, 29, ""))).get("kind").asText())
                .isEqualTo("downgrade");
        assertThat(preview(free, plans.add(version(1, 0, METERED))).get("kind").asText())
                .isEqualTo("upgrade");
        assertThat(preview(paying, withTrial).get("total").asLong()).isEqualTo(3000);
        assertThat(preview(free, withTrial).get("lines").findValuesAsText("description"))
                .containsExactly("Trial of 10 days, without charge");
    }

    @Test
    void noneOfTheFourFieldsCanBeClearedUntilTheLastInvoiceIsPaid() {
        Org org = customer(null, "US");
        String path = org.path("/billing-profile");
        String profile = "{\"legal_name\":\"A\",\"address_line1\":\"B\",\"city\":\"C\",\"country\":\"US\"}";
        choose(org, "developer").expect(200);

        for (String field : List.of("legal_name", "address_line1", "city", "country")) {
            assertThat(api().put(path, profile.replace(field, "region"))
                            .expect(422)
                            .toString())
                    .contains("\"field\":\"" + field, "invoices need it");
        }
        assertThat(api().get(path).expect(200).get("legal_name").asText()).isEqualTo("Example Ltd");
        api().put(path, profile).expect(200);
        choose(org, "free").expect(200);
        close(month, org);
        api().put(path, "{}").expect(422);

        invoicesOf(org).forEach(invoice -> pay(org, invoice, invoice.total()));
        api().put(path, "{}").expect(200);
    }

    @Test
    void anIncompleteProfileOnAPaidPlanCanBeFilledInStepByStep() {
        String path = newOrg("developer").path("/billing-profile");

        api().put(path, "{\"city\":\"C\"}").expect(200);
        api().put(path, "{\"country\":\"US\"}").expect(422);
    }

    @Test
    void aPaidPlanNeedsEachOfTheFourFieldsOfTheProfile() {
        Org org = newOrg();
        for (String missing : List.of("legal_name", "address_line1", "city", "country")) {
            String profile = "{\"legal_name\":\"A\",\"address_line1\":\"B\",\"city\":\"C\",\"country\":\"US\"}";
            api().put(org.path("/billing-profile"), profile.replace(missing, "region"))
                    .expect(200);
            choose(org, "developer").expect(422);
        }
    }

    @Test
    void aTrialStopsAtItsAllowanceAndCanBeGivenUpWhateverIsInUse() {
        String plan = plans.add(version(1, 30, "trial_days: 10, " + METERED));
        Org org = customer(null, "US");
        addEgress(org, month.start(), "20");
        clock.moveTo(day(month, 2));
        choose(org, plan).expect(200);
        assertThat(estimate(org).capReached()).as("egress before the trial").isFalse();

        addEgress(org, day(month, 3), "10");
        assertThat(estimate(org))
                .extracting(Estimate::capReached, Estimate::total)
                .containsExactly(true, 0L);

        directory.put(org.id(), org.entry(2, null, Map.of("accounts", 40L)));
        choose(org, plan).expect(200);
        JsonNode givenUp = choose(org, "free").expect(200);
        assertThat(givenUp.at("/scheduled/effective_at")).isEqualTo(givenUp.get("trial_ends_at"));
        choose(org, "developer").expect(409);
    }

    @Test
    void aMoveNeedsThirtyFullDaysOfNotice() {
        String plan = plans.add(version(1, 10, ""));
        Org inTime = customer(plan, "US");
        Org late = customer(plan, "US");
        plans.set(plan, version(1, 10, "move_to: 2"), version(2, 20, ""));
        Instant start = month.next().end();
        Instant lastNotice = start.minus(Duration.ofDays(30));

        assertThat(advance(inTime, lastNotice).moveAt).isEqualTo(start);
        assertThat(advance(late, lastNotice.plusSeconds(1)).moveAt)
                .isEqualTo(BillingPeriod.of(start).end());
        assertThat(advance(inTime, start.minusSeconds(1)).planVersion).isEqualTo(1);
        assertThat(advance(inTime, start).planVersion).isEqualTo(2);
    }

    @Test
    void aDowngradeThatDoesNotFitIsTriedDailyOrWhenItIsChosenAgain() {
        Org org = customer("developer", "US");
        choose(org, "free").expect(200);
        directory.put(org.id(), org.entry(2, null, Map.of("accounts", 4L)));
        Instant retry = month.end().plus(Duration.ofDays(1));

        assertThat(advance(org, month.end()).dueAt).isEqualTo(retry);
        directory.put(org.id(), org.entry(3, null, Map.of("accounts", 3L)));
        assertThat(advance(org, retry.minusSeconds(1)).planKey).isEqualTo("developer");

        clock.moveTo(month.end());
        assertThat(choose(org, "free").expect(200).at("/plan/key").asText()).isEqualTo("free");
    }

    @Test
    void assigningThePresentPlanWithdrawsACancellationAndAClosedOrganisationGetsNoPlan() {
        Org org = customer("developer", "US");
        choose(org, "free").expect(200);
        clock.moveTo(day(month, 10));

        assign(org, "developer").expect(200);

        assertThat(subscription(org).get("scheduled").isNull()).isTrue();
        assertThat(estimate(org).lines()).extracting(Estimate.Line::amount).containsExactly(2900L);

        directory.put(
                org.id(),
                new DirectoryEntry(2, "Closed", month.start(), true, null, List.of(), Map.of(), List.of(), List.of()));
        assign(org, "pro").expect(409);
    }
}
