package io.penstock.billing.staff;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.store.Ids;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
class StaffTest extends PayingTest {
    @Test
    void searchIsLiteralAndIgnoresCaseAndPagesNewestFirst() {
        String tag = Ids.next("t");
        List<String> ids = new ArrayList<>();
        for (String name : List.of("Łódź (100%) " + tag, "łódź 1000 " + tag, "Other " + tag)) {
            ids.add(named(name, Map.of()).id());
            clock.advance(Duration.ofSeconds(1));
        }
        assertThat(ids(list("  ŁÓDŹ (100%)  " + tag, ""))).containsExactly(ids.get(0));
        assertThat(ids(list("1.00 " + tag, ""))).isEmpty();
        assertThat(ids(list(ids.get(1) + "@EXAMPLE.com", ""))).containsExactly(ids.get(1));

        JsonNode first = list(tag, "&limit=2");
        JsonNode second =
                list(tag, "&limit=2&cursor=" + first.get("next_cursor").asText());
        assertThat(ids(first)).containsExactly(ids.get(2), ids.get(1));
        assertThat(ids(second)).containsExactly(ids.get(0));
        assertThat(second.get("next_cursor").isNull()).isTrue();
        api().get("/staff/tenants?query=%00").expect(422);
    }

    @Test
    void theStateFilterFollowsTheStanding() {
        String tag = Ids.next("t");
        Org active = named(tag, Map.of());
        Org suspended = named(tag, Map.of());
        staff(suspended, "/actions/suspend", "{\"reason\":\"legal\",\"note\":\"Order\"}")
                .expect(200);
        entitlements.round();
        assertThat(ids(list(tag, "&state=suspended"))).containsExactly(suspended.id());
        assertThat(ids(list(tag, "&state=active"))).containsExactly(active.id());
        assertThat(api().get("/staff/tenants?state=gone")
                        .expect(422)
                        .get("detail")
                        .asText())
                .contains("past_due");
    }

    @Test
    void theDetailShowsPlanLimitsAndMoney() {
        startMonth();
        Org org = payingOrg();
        String path = "/staff/tenants/" + org.id();
        String invoice = issue(org, 2900);
        api().put(path + "/plan", "{\"plan\":\"gold\",\"note\":\"x\"}").expect(422);
        api().put(path + "/plan", "{\"plan\":\"pro\",\"note\":\"x\"}").expect(200);
        api().put(path + "/overrides/members", "{\"value\":7,\"note\":\"Asked\"}")
                .expect(200);
        staff(org, "/credits", "{\"amount\":100,\"reason\":\"Outage\"}").expect(201);

        JsonNode detail = api().get(path).expect(200);
        assertThat(detail.at("/tenant/plan/key").asText()).isEqualTo("pro");
        assertThat(detail.at("/tenant/balance_due").asLong()).isEqualTo(2900);
        assertThat(detail.at("/tenant/month_to_date"))
                .isEqualTo(api().get(org.path("/usage/summary")).expect(200).get("month_to_date"));
        assertThat(detail.at("/limits/members").asLong()).isEqualTo(7);
        assertThat(detail.at("/overrides/0/note").asText()).isEqualTo("Asked");
        assertThat(detail.at("/credits/0/amount").asLong()).isEqualTo(100);
        assertThat(detail.at("/invoices/0/id").asText()).isEqualTo(invoice);
        api().get("/staff/tenants/org_unknown").expect(404);
        api().post("/staff/tenants/org_unknown/actions/restore", NOTE).expect(404);
    }

    @Test
    void aLargeCreditNeedsASecondStaffMemberAndAKeyGrantsOnce() {
        Org org = payingOrg();
        String body = "{\"amount\":50001,\"reason\":\"Outage\"}";
        JsonNode credit = staff(org, "/credits", body, "Idempotency-Key", "k").expect(201);
        assertThat(staff(org, "/credits", body, "Idempotency-Key", "k").expect(201))
                .isEqualTo(credit);
        String approve = "/credits/" + credit.get("id").asText() + "/actions/approve";
        staff(org, approve, "").expect(409);
        api().as("usr_second")
                .post("/staff/tenants/" + newOrg().id() + approve, "")
                .expect(404);
        assertThat(creditBalance(org)).isZero();

        api().as("usr_second").post("/staff/tenants/" + org.id() + approve, "").expect(200);
        assertThat(creditBalance(org)).isEqualTo(50001);
    }

    @Test
    void transfersAreRecordedInPartsAndOnceForEachKey() {
        Org org = payingOrg();
        String invoice = issue(org, 2900);
        markPaid(org, invoice, 1000L, "Idempotency-Key", "k").expect(200);
        JsonNode again = markPaid(org, invoice, 1000L, "Idempotency-Key", "k").expect(200);
        assertThat(again.get("amount_due").asLong()).isEqualTo(1900);
        markPaid(org, invoice, 0L).expect(422);
        staff(org, "/invoices/" + invoice + "/actions/mark-paid", "{\"amount\":19.00,\"reference\":\"x\"}")
                .expect(400);
        staff(org, "/invoices/" + invoice + "/actions/mark-paid", "{}").expect(422);

        assertThat(markPaid(org, invoice, 2000L).expect(200).get("status").asText())
                .isEqualTo("paid");
        assertThat(creditBalance(org)).isEqualTo(100);
        markPaid(org, invoice, null).expect(409);
    }

    @Test
    void staffVerifyATaxId() {
        Org org = payingOrg();
        staff(org, "/actions/verify-tax-id", NOTE).expect(409);
        api().put(org.path("/billing-profile"), "{\"country\":\"DE\",\"tax_id\":\"DE123456789\",\"currency\":\"EUR\"}")
                .expect(200);
        staff(org, "/actions/verify-tax-id", NOTE).expect(200);
        assertThat(api().get("/staff/tenants/" + org.id())
                        .expect(200)
                        .get("tax_status")
                        .asText())
                .isEqualTo("valid");
    }

    @Test
    void allocationAddsUpWhatIsHandedOutAndCountsUnlimitedTenantsApart() {
        JsonNode before = api().get("/staff/allocation").expect(200);
        named("a", Map.of("storage_bytes", 1L << 40, "payload_bytes", -1L));
        named("b", Map.of("storage_bytes", -1L, "streams", -1L));
        JsonNode after = api().get("/staff/allocation").expect(200);
        assertThat(after.at("/allocated/storage_bytes").asLong()
                        - before.at("/allocated/storage_bytes").asLong())
                .isEqualTo(1L << 40);
        assertThat(after.get("unlimited_tenants").asLong()
                        - before.get("unlimited_tenants").asLong())
                .isEqualTo(1);
    }

    private Org named(String name, Map<String, Long> used) {
        Org org = newOrg();
        directory.put(
                org.id(),
                new DirectoryEntry(
                        2, name, Instant.now(), false, null, List.of(org.ownerEmail()), used, List.of(), List.of()));
        return org;
    }

    private JsonNode list(String query, String more) {
        return api().get("/staff/tenants?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8) + more)
                .expect(200);
    }

    private static List<String> ids(JsonNode page) {
        return page.get("data").findValuesAsText("id");
    }
}
