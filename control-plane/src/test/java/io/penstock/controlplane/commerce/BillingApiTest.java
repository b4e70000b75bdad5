package io.penstock.controlplane.commerce;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.Contract.Operation;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the control plane adds when it forwards a tenant's calls to billing. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class BillingApiTest extends ApiTest {
    private static final String WEBHOOK = "/v1/payment-webhooks/stripe";

    private final List<Operation> operations = BillingSamples.forwarded().stream()
            .filter(one -> !one.permission().isEmpty())
            .toList();

    private TestingBilling billing;
    private Tenant tenant;
    private String org;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "billing");
        org = "/v1/orgs/" + tenant.org();
        billing = bean(TestingBilling.class);
        BillingSamples.install(billing);
    }

    @AfterEach
    void reset() {
        billing.reset();
    }

    @Test
    void everyOperationGoesToItsOwnPathAndEveryChangeIsAudited() {
        String user = tenant.api().get("/v1/me").text("user.id");
        for (Operation operation : operations) {
            Answer answer = call(tenant.api(), operation, tenant.org());
            assertThat(answer.status()).as(operation.id()).isBetween(200, 204);
            Billing.Call sent = sent(answer);
            assertThat(sent.method() + " /v1" + sent.path())
                    .isEqualTo(operation.method() + " " + answer.raw().uri().getPath());
            assertThat(sent.why().principal()).isEqualTo(user);
            JsonNode newest = newestEvent();
            assertThat(newest.path("request_id").asText().equals(answer.header("X-Request-Id")))
                    .as(operation.id() + " is audited")
                    .isEqualTo(operation.changes());
        }
    }

    @Test
    void roleOrTokenOfOneProjectReachesNoBillingOfTheOrganisation() {
        ApiClient member = tenant.join(base, "admin", tenant.project());
        ApiClient token = ApiClient.withToken(base, tenant.token("owner", "streams:read"));
        for (Operation operation : operations) {
            boolean forAll = "organization:read".equals(operation.permission());
            assertThat(call(member, operation, tenant.org()).status()).isEqualTo(forAll ? 200 : 403);
            assertThat(call(token, operation, tenant.org()).status()).isEqualTo(403);
            assertThat(call(member, operation, tenant.project()).status())
                    .as("a project's id in place of the organisation's")
                    .isEqualTo(404);
        }
    }

    @Test
    void idsCannotChangeTheForwardedPath() {
        Tenant other = Tenant.signedUp(base, "neighbour");
        List<String> paths = List.of(
                org + "/invoices/..%2F..%2F" + other.org() + "%2Finvoices",
                org + "/invoices/inv_1%3Flimit=1",
                org + "/invoices/inv_1%2Fpdf",
                org + "/budgets/" + "b".repeat(65),
                org + "/%2E%2E/" + other.org() + "/invoices");
        for (String path : paths) {
            Answer answer = tenant.api().unchecked("GET", path, null, Map.of());
            assertThat(answer.status()).as(path).isEqualTo(404);
            assertThat(forwardedFor(answer)).as(path).isEmpty();
        }
    }

    @Test
    void queryIsCheckedAndTimesAreSentInUtc() {
        Answer answer =
                tenant.api().get(org + "/usage?from=2026-12-01&to=2026-12-02T01:00:00+01:00&granularity= Hour&meter=");
        assertThat(sent(answer).query())
                .isEqualTo(Map.of("from", "2026-12-01T00:00:00Z", "to", "2026-12-02T00:00:00Z", "granularity", "hour"));
        Map<String, String> refused = Map.of(
                "/usage?from=01.12.2026", "from",
                "/usage?to=2026-12-01T00:00:00", "to",
                "/usage?meter=egress", "meter",
                "/usage?projectid=x", "projectid",
                "/usage?meter=messages_in&meter=messages_out", "meter",
                "/usage/estimate?storage_bytes=1.000", "storage_bytes",
                "/subscription/preview", "plan",
                "/invoices?cursor=x", "cursor");
        refused.forEach((path, field) -> assertThat(tenant.api().get(org + path).text("invalid_parameters.0.field"))
                .as(path)
                .isEqualTo(field));
    }

    @Test
    void cursorsAreSealedForTheirList() {
        billing.on(
                "GET",
                "/orgs/[^/]+/invoices",
                call -> TestingBilling.json(200, Map.of("data", List.of(), "next_cursor", "2026 & on")));
        String cursor = tenant.api().get(org + "/invoices?page[size]=7").text("page.next");

        Answer next = tenant.api().get(org + "/invoices?page[size]=7&page[after]=" + cursor);

        assertThat(sent(next).query()).isEqualTo(Map.of("limit", "7", "cursor", "2026 & on"));
        assertThat(tenant.api().get(org + "/credits?page[after]=" + cursor).code())
                .isEqualTo("invalid_cursor");
    }

    @Test
    void amountThatIsNoWholeNumberIsRefusedAndNotRounded() {
        for (String amount : List.of("12.99", "12.0", "\"12\"", "\"12,99\"", "1e3")) {
            Answer answer = tenant.api().post(org + "/budgets", "{\"name\":\"b\",\"amount\":" + amount + "}");
            assertThat(answer.text("detail")).as(amount).startsWith("amount: must be a whole number");
        }
        Answer threshold = tenant.api().post(org + "/budgets", "{\"name\":\"b\",\"amount\":1,\"thresholds\":[0.8]}");
        assertThat(threshold.text("invalid_parameters.0.field")).isEqualTo("thresholds[0]");
    }

    @Test
    void repeatAfterAnOutageCarriesTheSameKeyAndAnotherPersonsKeyDiffers() {
        Map<String, Object> budget = Map.of("name", "b", "amount", 100);
        billing.on("POST", "/orgs/[^/]+/budgets", call -> {
            throw Billing.away();
        });
        Answer lost = tenant.api().post(org + "/budgets", budget, "Idempotency-Key", "k");
        assertThat(newestEvent().at("/details/outcome").asText()).isEqualTo("unknown");
        BillingSamples.install(billing);

        Answer made = tenant.api().post(org + "/budgets", budget, "Idempotency-Key", "k");
        Answer replayed = tenant.api().post(org + "/budgets", budget, "Idempotency-Key", "k");
        Answer others = tenant.join(base, "billing", null).post(org + "/budgets", budget, "Idempotency-Key", "k");

        assertThat(made.header("Location")).endsWith(org + "/budgets/" + made.text("id"));
        assertThat(forwardedFor(replayed)).isEmpty();
        assertThat(sent(made).headers())
                .containsKey("Idempotency-Key")
                .isEqualTo(sent(lost).headers())
                .isNotEqualTo(sent(others).headers());
    }

    @Test
    void refusalOfBillingIsPassedOnAndAudited() {
        Map<String, Object> problem = Map.of(
                "code",
                "plan_not_feasible",
                "detail",
                "Lower the accounts first.",
                "params",
                Map.of("excess", List.of(Map.of("limit", "accounts"))),
                "errors",
                List.of(Map.of("field", "plan", "message", "too small")));
        billing.on("PUT", "/orgs/[^/]+/subscription", call -> TestingBilling.json(409, problem));

        Answer answer = tenant.api().call("PUT", org + "/subscription", Map.of("plan", "free"), Map.of());

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.text("detail")).isEqualTo("Lower the accounts first.");
        assertThat(answer.text("params.excess.0.limit")).isEqualTo("accounts");
        assertThat(answer.text("invalid_parameters.0.reason")).isEqualTo("too small");
        assertThat(newestEvent().at("/details/code").asText()).isEqualTo("plan_not_feasible");
    }

    @Test
    void refusedStatementDoesNotLookLikeAnEndedSession() {
        billing.on("GET", "/orgs/[^/]+/credits", call -> TestingBilling.problem(401, "unauthenticated", "signature"));
        billing.on("GET", "/orgs/[^/]+/invoices", call -> TestingBilling.problem(500, "internal", "select from"));

        assertThat(tenant.api().get(org + "/credits").code()).isEqualTo("unavailable");
        Answer failed = tenant.api().get(org + "/invoices");
        assertThat(failed.code()).isEqualTo("internal");
        assertThat(failed.raw().body()).doesNotContain("select from");
    }

    @Test
    void withBillingAwayItsRoutesAre503AndManagementGoesOn() {
        billing.down(true);
        for (Operation operation : operations) {
            Answer answer = call(tenant.api(), operation, tenant.org());
            assertThat(answer.status()).as(operation.id()).isEqualTo(503);
            assertThat(answer.header("Retry-After")).as(operation.id()).isNotNull();
        }
        assertThat(tenant.api().get(org + "/limits").status()).isEqualTo(200);
        assertThat(tenant.api()
                        .post(tenant.accountPath() + "/streams", Map.of("name", "S"))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void withoutBillingItsRoutesSaySo() {
        billing.reset();
        assertThat(operations)
                .allSatisfy(operation -> assertThat(
                                call(tenant.api(), operation, tenant.org()).text("detail"))
                        .contains("not configured"));
    }

    @Test
    void documentsAreAttachmentsWithOurTypeAndAPlainName() {
        byte[] page = "<script>".getBytes(StandardCharsets.UTF_8);
        Map<String, String> odd = Map.of("content-type", "text/html", "content-disposition", "filename=\"../a.html\"");
        Map<String, String> plain = Map.of("content-disposition", "attachment; filename=\"INV-2026-000001.pdf\"");
        billing.on("GET", ".*/csv", call -> new Billing.Answer(200, odd, page));
        billing.on("GET", ".*/pdf", call -> new Billing.Answer(200, plain, page));

        Answer csv = tenant.api().get(org + "/invoices/inv_1/csv");
        Answer pdf = tenant.api().get(org + "/invoices/inv_1/pdf");

        assertThat(csv.raw().body()).isEqualTo("<script>");
        assertThat(csv.header("Content-Type")).startsWith("text/csv");
        assertThat(csv.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(csv.header("Content-Disposition")).isEqualTo("attachment; filename=\"inv_1.csv\"");
        assertThat(pdf.header("Content-Disposition")).isEqualTo("attachment; filename=\"INV-2026-000001.pdf\"");
        assertThat(sent(pdf).timeout().toSeconds())
                .as("longer than billing may queue a document")
                .isGreaterThan(20);
    }

    @Test
    void webhookIsForwardedByteForByteWithoutOriginAndIsBounded() {
        ApiClient stripe = new ApiClient(base);
        Map<String, String> headers = Map.of("Origin", "", "Stripe-Signature", "t=1,v1=abc");
        String event = "{ \"id\" :\r\n \"evt_Łódź\" }";

        Answer taken = stripe.call("POST", WEBHOOK, event, headers);

        assertThat(taken.status()).isEqualTo(204);
        assertThat(sent(taken).body()).isEqualTo(event.getBytes(StandardCharsets.UTF_8));
        assertThat(sent(taken).headers()).isEqualTo(Map.of("Stripe-Signature", "t=1,v1=abc"));
        assertThat(stripe.call("POST", WEBHOOK, event, Map.of()).status()).isEqualTo(400);
        assertThat(stripe.call("POST", WEBHOOK, " ".repeat(256 * 1024), headers).status())
                .isEqualTo(204);
        assertThat(stripe.call("POST", WEBHOOK, " ".repeat(256 * 1024 + 1), headers)
                        .status())
                .isEqualTo(413);
    }

    @Test
    void anEstimateTakesPlainQuantities() {
        Answer estimate = new ApiClient(base)
                .get(
                        "/v1/plans/estimates?egress_bytes=1&storage_bytes=99999999999999999&archive_bytes=3&connections=999999999");

        assertThat(sent(estimate).path()).isEqualTo("/plans/estimates");
        assertThat(sent(estimate).query())
                .isEqualTo(Map.of(
                        "egress_bytes",
                        "1",
                        "storage_bytes",
                        "99999999999999999",
                        "archive_bytes",
                        "3",
                        "connections",
                        "999999999"));
        for (String wrong : List.of(
                "egress_bytes=much",
                "workload=rate=1",
                "workload=rate=999m,size=1TB",
                "storage_bytes=100000000000000000",
                "connections=1000000000",
                "streams=1")) {
            assertThat(new ApiClient(base).get("/v1/plans/estimates?" + wrong).status())
                    .as(wrong)
                    .isEqualTo(400);
        }
    }

    @Test
    void anEstimateAddsUpWorkloadsAndQuantities() {
        Answer estimate = new ApiClient(base)
                .get("/v1/plans/estimates?workload=rate=1,size=1kB,readers=2&workload=rate=1,000/month, size=1 MB"
                        + "&egress_bytes=1.5GB&connections=3,050");

        assertThat(sent(estimate).query())
                .containsEntry("ingress_bytes", "3628000000")
                .containsEntry("egress_bytes", "7756000000")
                .containsEntry("connections", "3050")
                .containsOnlyKeys("ingress_bytes", "egress_bytes", "protocol_bytes", "connections");
        assertThat(estimate.body().at("/usage/protocol_bytes").asText())
                .isEqualTo(sent(estimate).query().get("protocol_bytes"));
        assertThat(new ApiClient(base)
                        .get("/v1/plans/estimates?workload=rate=1,size=1&workload=rate=1,size=big")
                        .text("invalid_parameters.0.reason"))
                .startsWith("number 2: size: \"big\" is not a size");
    }

    @Test
    void plansNeedNoSession() {
        Answer plans = new ApiClient(base).get("/v1/plans?currency=eur");
        assertThat(plans.status()).isEqualTo(200);
        assertThat(sent(plans).query()).isEqualTo(Map.of("currency", "EUR"));
    }

    private static Answer call(ApiClient caller, Operation operation, String orgId) {
        return caller.call(
                operation.method(), BillingSamples.path(operation, orgId), BillingSamples.body(operation), Map.of());
    }

    private JsonNode newestEvent() {
        return tenant.api().get(org + "/audit-events?page[size]=1").body().at("/data/0");
    }

    /** The calls that carry the request's id; those of the feeds have their own. */
    private List<Billing.Call> forwardedFor(Answer answer) {
        return billing.calls().stream()
                .filter(call -> call.why().requestId().equals(answer.header("X-Request-Id")))
                .toList();
    }

    private Billing.Call sent(Answer answer) {
        List<Billing.Call> calls = forwardedFor(answer);
        assertThat(calls).as(answer.raw().body()).hasSize(1);
        return calls.getFirst();
    }
}
