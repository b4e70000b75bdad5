package io.penstock.billing.budget;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.entitlement.Entitlement;
import io.penstock.billing.entitlement.Entitlements;
import io.penstock.billing.entitlement.Restriction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BudgetTest extends BudgetTestBase {
    @Inject
    Entitlements entitlements;

    private static final BudgetRestriction STOPPED = new BudgetRestriction(null, Action.STOP_ALL, "budget_exceeded");

    @Test
    void case21ThresholdFiresOnceAndAgainInTheNextMonth() {
        deleteDefaultBudget();
        JsonNode budget = create(11_900, "stop_all");
        clock.moveTo(month.end().minus(1, HOURS));
        use(org.projectId(), clock.now(), 500 * GB);
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> evaluator.evaluate(org.id()));
        evaluator.evaluate(org.id());
        other.join();
        assertThat(mailSubjects(org)).containsExactly("Budget \"Cap\" has reached 50 %");

        clock.moveTo(month.end().minusSeconds(600));
        send(600 * GB);
        assertThat(restrictions()).containsExactly(STOPPED);
        assertThat(api().get(path(budget)).expect(200).path("fired").toString()).isEqualTo("[50,80,100]");

        startMonth();
        runEvaluator(0);
        assertThat(restrictions()).isEmpty();
        send(500 * GB);
        assertThat(mailSubjects(org))
                .filteredOn(subject -> !subject.contains("forecast"))
                .containsExactly(
                        "Budget \"Cap\" has reached 50 %",
                        "Budget \"Cap\" is spent and now enforced", "Budget \"Cap\" has reached 50 %");
    }

    @Test
    void roundEnforcesAtTheAmountAndSkipsOrganisationsWithoutNewUsage() {
        create(3800, "stop_all");
        send(199 * GB);
        assertThat(restrictions()).isEmpty();
        clock.moveTo(clock.now().plus(1, HOURS));
        assertThat(evaluator.due()).doesNotContain(org.id());

        use(org.projectId(), clock.now(), GB);
        while (evaluator.due().contains(org.id())) {
            evaluator.round();
        }

        assertThat(restrictions()).containsExactly(STOPPED);
    }

    @Test
    void liftLastsADayAndRaisingOrDeletingReleasesAtOnce() {
        JsonNode budget = create(3800, "stop_all");
        send(200 * GB);

        JsonNode lifted = api().post(path(budget) + "/actions/lift", "").expect(200);
        assertThat(lifted.path("enforced").asBoolean()).isFalse();
        runEvaluator(23 * 3600);
        assertThat(restrictions()).isEmpty();
        runEvaluator(3600);
        assertThat(restrictions()).containsExactly(STOPPED);

        JsonNode raised = api().put(path(budget), form(5000, "stop_all")).expect(200);
        assertThat(raised.path("fired").toString()).isEqualTo("[50]");
        assertThat(restrictions()).isEmpty();

        api().put(path(budget), form(3000, "stop_all")).expect(200);
        assertThat(restrictions()).containsExactly(STOPPED);
        api().delete(path(budget)).expect(204);
        assertThat(restrictions()).isEmpty();
    }

    @Test
    void projectBudgetCountsItsShareAndRestrictsOnlyItself() {
        String form = "{\"name\":\"Team\",\"amount\":900,\"action\":\"block_growth\",\"project_id\":\"%s\"}";
        JsonNode budget = api().post(org.path("/budgets"), form.formatted(org.projectId()))
                .expect(201);
        use("proj_other", clock.now(), 300 * GB);
        send(100 * GB);
        assertThat(api().get(path(budget)).expect(200).path("spent").asLong()).isEqualTo(675);
        assertThat(restrictions()).isEmpty();

        send(100 * GB);
        assertThat(restrictions())
                .containsExactly(new BudgetRestriction(org.projectId(), Action.BLOCK_GROWTH, "budget_exceeded"));
    }

    @Test
    void throttleIsInTheEntitlementBesideARestrictionUntilItIsLifted() {
        JsonNode budget = create(3000, "throttle");
        send(200 * GB);
        Entitlement throttled = entitlements.refresh(org.id());
        assertThat(throttled.throttles()).containsExactly(new Throttle(null, 100, 102_400));
        assertThat(throttled.standing().restriction()).isEqualTo(Restriction.NONE);

        create(3000, "block_growth");
        assertThat(api().get(org.path("/entitlement"))
                        .expect(200)
                        .at("/throttles/0/bytes_per_second")
                        .asLong())
                .isEqualTo(102_400);

        api().post(path(budget) + "/actions/lift", "").expect(200);
        JsonNode lifted = api().get(org.path("/entitlement")).expect(200);
        assertThat(lifted.has("throttles")).isFalse();
        assertThat(lifted.at("/standing/restriction").asText()).isEqualTo("block_growth");
    }

    @Test
    void overshootAboveATenthIsCreditedOnceForOverlappingBudgets() {
        create(5000, "block_growth");
        create(5000, "stop_publish");
        send(500 * GB);
        assertThat(creditBalance()).isZero();

        send(100 * GB);
        assertThat(creditBalance()).isEqualTo(2900 + 4500 - 5500);

        send(1000 * GB);
        assertThat(creditBalance()).isEqualTo(1900);
    }

    @Test
    void connectionChargesOfAProjectAreNotCredited() {
        String form = "{\"name\":\"Team\",\"amount\":900,\"action\":\"stop_all\",\"project_id\":\"%s\"}";
        api().post(org.path("/budgets"), form.formatted(org.projectId())).expect(201);
        // Connections are charged at the 95th percentile, which ignores up to 37 hours of a month.
        clock.moveTo(month.start().plus(48, HOURS));
        for (int hour = 0; hour < 48; hour++) {
            use(org.projectId(), month.start().plus(hour, HOURS), "connections_max", 1000);
        }
        runEvaluator(Evaluation.PAUSE_IF_ALERTING.toSeconds());
        runEvaluator(Evaluation.SETTLING.toSeconds());

        assertThat(restrictions())
                .containsExactly(new BudgetRestriction(org.projectId(), Action.STOP_ALL, "budget_exceeded"));
        assertThat(creditBalance()).isZero();
    }

    @Test
    void spendingBeforeTheBudgetOrWhileItIsLiftedIsNotCredited() {
        send(1000 * GB);
        JsonNode budget = create(3000, "stop_all");
        runEvaluator(Evaluation.SETTLING.toSeconds());
        api().post(path(budget) + "/actions/lift", "").expect(200);
        send(1000 * GB);
        runEvaluator(24 * 3600);
        runEvaluator(Evaluation.SETTLING.toSeconds());

        assertThat(restrictions()).containsExactly(STOPPED);
        assertThat(creditBalance()).isZero();
    }

    @Test
    void summaryForecastsFromTheLastDaysAndMailsOnce() {
        deleteDefaultBudget();
        create(10_000, "alert");
        use(org.projectId(), month.start(), GB);
        use(org.projectId(), month.start().plus(12, HOURS), 49 * GB);
        use(org.projectId(), month.start().plus(36, HOURS), 150 * GB);
        clock.moveTo(month.start().plus(2, DAYS));
        evaluator.evaluate(org.id());
        evaluator.evaluate(org.id());

        JsonNode summary = api().get(org.path("/usage/summary")).expect(200);
        long daysLeft = month.month().lengthOfMonth() - 2L;
        assertThat(summary.path("month_to_date").asLong()).isEqualTo(3800);
        assertThat(summary.path("forecast").asLong()).isEqualTo(3800 + daysLeft * 900);
        assertThat(summary.path("forecast_low").asLong()).isEqualTo(3800 + daysLeft * 450);
        assertThat(summary.path("forecast_high").asLong()).isEqualTo(3800 + daysLeft * 1350);
        assertThat(summary.at("/projects/0/amount").asLong()).isEqualTo(900);
        assertThat(summary.at("/meters/0/quantity").asText()).isEqualTo("200");
        assertThat(mailSubjects(org)).containsExactly("Budget \"Cap\" is forecast to be exceeded");
    }

    @Test
    void freeAllowanceWarnsThenStopsPublishingUntilNextMonthOrUpgrade() {
        List<BudgetRestriction> used = List.of(new BudgetRestriction(null, Action.STOP_PUBLISH, "allowance_used"));
        org = newOrg();
        send(GB);
        use(org.projectId(), clock.now(), 39 * GB - 1);
        clock.moveTo(clock.now().plus(1, HOURS));
        assertThat(evaluator.due()).doesNotContain(org.id());

        send(1);
        send(10 * GB - 1);
        assertThat(restrictions()).isEmpty();
        send(1);
        assertThat(restrictions()).isEqualTo(used);
        assertThat(mailSubjects(org))
                .containsExactly(
                        "You have used 80 % of this month's egress", "You have used 100 % of this month's egress");

        startMonth();
        runEvaluator(0);
        assertThat(restrictions()).isEmpty();
        send(50 * GB);
        assertThat(restrictions()).isEqualTo(used);

        completeProfile(org, "US", "USD");
        api().put(org.path("/subscription"), "{\"plan\":\"developer\"}").expect(200);
        assertThat(restrictions()).isEmpty();
    }

    @Test
    void restrictingBudgetAtOrBelowTheFullFeeWarnsBeforeItActs() {
        clock.moveTo(month.end().minus(3, DAYS));
        org = newOrg("pro");
        assertThat(create(19_901, "stop_all").get("warning").isNull()).isTrue();
        assertThat(create(19_900, "alert").get("warning").isNull()).isTrue();

        JsonNode budget = create(19_900, "stop_all");
        send(GB);

        assertThat(budget.path("warning").asText()).contains("199.00 USD", "clients cannot connect");
        assertThat(restrictions()).isEmpty();
        assertThat(mailSubjects(org)).containsExactly("Budget \"Cap\" will be used up by the plan's fee");

        api().put(org.path("/subscription"), "{\"plan\":\"free\"}").expect(200);
        assertThat(api().get(path(budget)).expect(200).get("warning").isNull()).isTrue();
    }

    @Test
    void upgradeWarnsOfABudgetThatTheNewFeeUsesUp() {
        clock.moveTo(month.end().minus(3, DAYS));
        create(15_000, "stop_all");
        completeProfile(org, "US", "USD");
        JsonNode preview = api().get(org.path("/subscription/preview?plan=pro")).expect(200);
        assertThat(preview.at("/warnings/0").asText()).contains("199.00 USD", "150.00 USD");

        api().put(org.path("/subscription"), "{\"plan\":\"pro\"}").expect(200);
        runEvaluator(Evaluation.PAUSE_IF_ALERTING.toSeconds());

        assertThat(mailSubjects(org)).contains("Budget \"Cap\" will be used up by the plan's fee");
    }

    @Test
    void eachMonthsLargestOvershootIsCreditedAlsoIfTheBudgetIsChangedFirst() {
        JsonNode budget = create(5000, "stop_all");
        send(500 * GB);
        api().put(path(budget), form(7000, "stop_all")).expect(200);
        assertThat(creditBalance()).isEqualTo(6500 - 5500);

        send(300 * GB);
        api().post(path(budget) + "/actions/lift", "").expect(200);
        assertThat(creditBalance()).isEqualTo(9200 - 7700);

        startMonth();
        assertThat(api().get(path(budget)).expect(200).get("fired")).isEmpty();
        api().put(path(budget), form(5000, "stop_all")).expect(200);
        send(400 * GB);
        api().delete(path(budget)).expect(204);
        assertThat(creditBalance()).isEqualTo(1500 + 5600 - 5500);
    }

    @Test
    void theForecastMailsAgainOnlyAfterTheBudgetIsRaised() {
        deleteDefaultBudget();
        JsonNode budget = create(10_000, "alert");
        use(org.projectId(), month.start(), 100 * GB);
        clock.moveTo(month.start().plus(23, HOURS));
        evaluator.evaluate(org.id());
        assertThat(mailSubjects(org)).as("less than a day of usage").isEmpty();
        clock.moveTo(month.start().plus(25, HOURS));
        use(org.projectId(), month.start().plus(12, HOURS), 100 * GB);

        assertThat(Stream.of(10_000, 10_000, 9999, 10_001))
                .map(amount -> {
                    api().put(path(budget), form(amount, "alert")).expect(200);
                    return mailSubjects(org).size();
                })
                .containsExactly(1, 1, 1, 2);
    }

    private long creditBalance() {
        return api().get(org.path("/usage/summary"))
                .expect(200)
                .path("credit_balance")
                .asLong();
    }
}
