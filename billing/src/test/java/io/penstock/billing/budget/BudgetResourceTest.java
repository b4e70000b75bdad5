package io.penstock.billing.budget;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quarkus.test.junit.QuarkusTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BudgetResourceTest extends BudgetTestBase {
    @Test
    void defaultBudgetFollowsThePlanAndStaysDeleted() {
        assertThat(amounts()).containsExactly("5800");
        completeProfile(org, "US", "USD");
        api().put(org.path("/subscription"), "{\"plan\":\"pro\"}").expect(200);
        assertThat(amounts()).containsExactly("39800");

        org = newOrg("developer");
        deleteDefaultBudget();
        completeProfile(org, "US", "USD");
        api().put(org.path("/subscription"), "{\"plan\":\"pro\"}").expect(200);
        assertThat(amounts()).isEmpty();

        org = newOrg();
        assertThat(amounts()).isEmpty();
    }

    @Test
    void cleansWhatPeopleTypeAndMailsTheRecipients() {
        JsonNode budget = api().post(org.path("/budgets"), """
                        {"name":" Łódź\\r\\nteam ","amount":1000,"thresholds":[100,20,20],"action":" Alert",
                         "recipients":[" Finance <Finance@Example.com> ","finance@example.com"]}
                        """).expect(201);

        assertThat(budget.path("name").asText()).isEqualTo("Łódź team");
        assertThat(budget.path("thresholds").toString()).isEqualTo("[20,100]");
        assertThat(transactions.tenant(
                        org.id(), () -> sql.list("select recipient from notice", row -> row.getString(1))))
                .containsExactlyInAnyOrder("finance@example.com", org.ownerEmail());
    }

    @Test
    void namesTheFieldThatIsWrong() {
        String tooMany = String.join(",", Collections.nCopies(BudgetForm.MAX_RECIPIENTS + 1, "\"a@example.com\""));
        Map.of(
                        "\"amount\":0",
                        "amount",
                        "\"amount\":null",
                        "amount",
                        "\"amount\":9223372036854775807",
                        "amount",
                        "\"amount\":1,\"thresholds\":[0]",
                        "thresholds",
                        "\"amount\":1,\"thresholds\":[null]",
                        "thresholds",
                        "\"amount\":1,\"action\":\"slow\"",
                        "action: one of alert, throttle,",
                        "\"amount\":1,\"recipients\":[\"nobody\"]",
                        "recipients",
                        "\"amount\":1,\"recipients\":[" + tooMany + "]",
                        "recipients",
                        "\"amount\":1,\"project_id\":\"" + newOrg().projectId() + "\"",
                        "project_id")
                .forEach((fields, detail) -> assertThat(
                                api().post(org.path("/budgets"), "{\"name\":\"x\"," + fields + "}")
                                        .expect(422)
                                        .path("detail")
                                        .asText())
                        .startsWith(detail));
        api().post(org.path("/budgets"), "{\"name\":\"x\",\"amount\":12.50}").expect(400);
        assertThat(amounts()).hasSize(1);
    }

    @Test
    void repeatedKeyCreatesOneAndAStaleTagChangesNothing() {
        deleteDefaultBudget();
        JsonNode first = api().post(org.path("/budgets"), form(9000, "alert"), "Idempotency-Key", "k")
                .expect(201);
        JsonNode again = api().post(org.path("/budgets"), form(9000, "alert"), "Idempotency-Key", "k")
                .expect(201);
        assertThat(again.path("id")).isEqualTo(first.path("id"));

        String etag = first.path("etag").asText();
        api().put(path(first), form(9100, "alert"), "If-Match", etag).expect(200);
        api().put(path(first), form(9200, "alert"), "If-Match", etag).expect(412);
        api().post(path(first) + "/actions/lift", "").expect(409);
        assertThat(amounts()).containsExactly("9100");
    }

    @Test
    void numberOfBudgetsIsBoundedAndTheyComeInPages() {
        for (int i = 1; i < BudgetResource.MAX_BUDGETS; i++) {
            create(100_000 + i, "alert");
        }
        api().post(org.path("/budgets"), form(1, "alert")).expect(409);

        List<String> paged = new ArrayList<>();
        String query = "?limit=7";
        JsonNode page;
        do {
            page = api().get(org.path("/budgets" + query)).expect(200);
            paged.addAll(page.findValuesAsText("amount"));
            query = "?limit=7&cursor=" + page.path("next_cursor").asText();
        } while (!page.path("next_cursor").isNull());
        assertThat(paged).hasSize(BudgetResource.MAX_BUDGETS).isEqualTo(amounts());
    }

    @Test
    void anotherOrganisationCannotReachABudgetAndIsNotRestrictedByIt() {
        JsonNode budget = create(100, "stop_all");
        assertThat(restrictions()).hasSize(1);

        org = newOrg("developer");
        api().get(path(budget)).expect(404);
        api().put(path(budget), form(1, "alert")).expect(404);
        api().post(path(budget) + "/actions/lift", "").expect(404);
        api().delete(path(budget)).expect(404);
        assertThat(amounts()).containsExactly("5800");
        assertThat(restrictions()).isEmpty();
    }

    @Test
    void currencyCannotChangeUnderABudget() {
        org = newOrg();
        JsonNode budget = create(5000, "alert");

        assertThat(api().put(org.path("/billing-profile"), "{\"currency\":\"JPY\"}")
                        .expect(422)
                        .toString())
                .contains("your budgets are in USD");
        api().delete(path(budget)).expect(204);
        completeProfile(org, "JP", "JPY");
        assertThat(create(5000, "alert").path("currency").asText()).isEqualTo("JPY");
    }

    @Test
    void theDefaultBudgetStaysAsEditedAndDoesNotComeBesideAnother() {
        JsonNode budget = api().get(org.path("/budgets")).expect(200).at("/data/0");
        assertThat(budget.get("action").asText() + budget.get("thresholds")).isEqualTo("alert[80,100]");
        api().put(path(budget), form(7000, "alert")).expect(200);
        completeProfile(org, "US", "USD");
        api().put(org.path("/subscription"), "{\"plan\":\"pro\"}").expect(200);
        assertThat(amounts()).containsExactly("7000");

        org = newOrg();
        completeProfile(org, "US", "USD");
        create(9000, "alert");
        api().put(org.path("/subscription"), "{\"plan\":\"developer\"}").expect(200);
        assertThat(amounts()).containsExactly("9000");
    }

    @Test
    void aProjectsBudgetHasNoShareOfTheFee() {
        String form = "{\"name\":\"Team\",\"amount\":1,\"action\":\"stop_all\",\"project_id\":\"%s\"}";

        JsonNode budget = api().post(org.path("/budgets"), form.formatted(org.projectId()))
                .expect(201);

        assertThat(budget.get("spent").asLong()).isZero();
        assertThat(budget.get("warning").isNull()).isTrue();
        assertThat(restrictions()).isEmpty();
    }

    private List<String> amounts() {
        return api().get(org.path("/budgets")).expect(200).findValuesAsText("amount");
    }
}
