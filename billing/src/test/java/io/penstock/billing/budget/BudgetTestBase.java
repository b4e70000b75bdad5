package io.penstock.billing.budget;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.BillingTest;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageWriter;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Starts each test with a month on Developer: 29.00 USD, and 0.09 for each GB of egress above 100. */
abstract class BudgetTestBase extends BillingTest {
    static final long GB = 1_000_000_000L;

    @Inject
    UsageWriter writer;

    @Inject
    BudgetEvaluator evaluator;

    @Inject
    BudgetRestrictions restrictions;

    BillingPeriod month;
    Org org;

    @BeforeEach
    void subscribe() {
        month = startMonth();
        org = newOrg("developer");
    }

    void deleteDefaultBudget() {
        api().delete(path(api().get(org.path("/budgets")).expect(200).at("/data/0")))
                .expect(204);
    }

    void use(String projectId, Instant time, long bytes) {
        use(projectId, time, "egress_bytes", bytes);
    }

    void use(String projectId, Instant time, String meter, long quantity) {
        transactions.tenant(org.id(), () -> {
            writer.add(org.id(), org.accountId(), projectId, time, Usage.only(meter, BigInteger.valueOf(quantity)));
            return null;
        });
    }

    /** Adds egress now and lets the evaluator see it. */
    void send(long bytes) {
        use(org.projectId(), clock.now(), bytes);
        runEvaluator(Evaluation.PAUSE_IF_ALERTING.toSeconds());
    }

    /** As a round after some seconds, but only for this test's organisation. */
    void runEvaluator(long seconds) {
        clock.moveTo(clock.now().plusSeconds(seconds + 1));
        if (evaluator.due().contains(org.id())) {
            evaluator.evaluate(org.id());
        }
    }

    JsonNode create(long amount, String action) {
        return api().post(org.path("/budgets"), form(amount, action)).expect(201);
    }

    static String form(long amount, String action) {
        return "{\"name\":\"Cap\",\"amount\":%d,\"action\":\"%s\"}".formatted(amount, action);
    }

    String path(JsonNode budget) {
        return org.path("/budgets/" + budget.path("id").asText());
    }

    List<BudgetRestriction> restrictions() {
        return transactions.tenant(org.id(), () -> restrictions.of(org.id()));
    }
}
