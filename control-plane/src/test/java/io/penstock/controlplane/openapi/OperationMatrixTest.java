package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.BillingSamples;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.Contract.Operation;
import io.penstock.controlplane.testing.MatrixSeeds;
import io.penstock.controlplane.testing.OddInputs;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.ResourceSeeds;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBilling;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What holds for every operation of the document, asked of every operation. {@code StaffTest} has those of staff. */
@QuarkusTest
@TestProfile(QuickProfile.class)
@Tag("generated")
class OperationMatrixTest extends ApiTest {
    private static final String MARKER = "marker-of-tenant-b";
    /** They need a deleted object or a second region. */
    private static final Set<String> TESTED_ELSEWHERE = Set.of(
            "restoreAccount",
            "restoreStream",
            "restoreKvBucket",
            "restoreObjectBucket",
            "createRegionMirror",
            "mirrorAccount",
            "switchAccount",
            "failBackStream",
            "promoteMirror");

    /** The first changes the caller's own view. The others only compute an answer. */
    private static final Set<String> OPEN_TO_READERS = Set.of(
            "dismissOnboarding",
            "checkAdvisor",
            "lookUpSchema",
            "checkSchemaCompatibility",
            "checkVersionCompatibility");

    /** Fields of bodies that hold ids. A new one needs a row here. */
    private static final Map<String, Set<String>> FOREIGN_IDS = Map.ofEntries(
            Map.entry("createUser", Set.of("signing_key_group_id")),
            Map.entry("createShare", Set.of("target_account_id")),
            Map.entry("createStreamShare", Set.of("target_account_id")),
            Map.entry("createImport", Set.of("remote_account_id", "share_id")),
            Map.entry("createCredential", Set.of("signing_key_group_id")),
            Map.entry("createInvitation", Set.of("project_id")),
            Map.entry("createRoleAssignment", Set.of("principal_id", "project_id")),
            Map.entry("createServiceAccount", Set.of("project_id")),
            Map.entry("createServiceAccountToken", Set.of("project_ids", "signing_key_group_ids")),
            Map.entry("createPersonalToken", Set.of("organization_id", "project_ids", "signing_key_group_ids")),
            Map.entry("updateToken", Set.of("project_ids", "signing_key_group_ids")),
            Map.entry("createBudget", Set.of("project_id")),
            Map.entry("putBudget", Set.of("project_id")));

    /** For the tests whose calls are all refused or made by another tenant, and so leave it unchanged. */
    private static Tenant sharedTenant;

    private static Map<String, String> sharedIds;

    private final Map<String, Set<String>> foreignIds = new HashMap<>(FOREIGN_IDS);
    private final List<Operation> operations = new Contract()
            .operations().stream()
                    .filter(one -> !one.isPublic() && !one.isStaff())
                    .toList();

    private Tenant tenant;
    private Map<String, String> ids;

    @BeforeEach
    void prepare() {
        MatrixSeeds.all().forEach(seeds -> foreignIds.putAll(seeds.idFields()));
        if (sharedIds == null) {
            sharedTenant = Tenant.signedUp(base, "matrix");
            sharedIds = seeded(sharedTenant);
        }
        tenant = sharedTenant;
        ids = sharedIds;
        BillingSamples.install(bean(TestingBilling.class));
    }

    private void useOwnTenant() {
        reset();
        tenant = Tenant.signedUp(base, "matrix");
        ids = seeded(tenant);
        BillingSamples.install(bean(TestingBilling.class));
    }

    @AfterEach
    void reset() {
        bean(TestingBilling.class).reset();
    }

    @Test
    void everyIdInABodyHasARowForTheOtherTenantsId() {
        assertThat(operations.stream().filter(one -> one.definition().has("requestBody")))
                .allSatisfy(operation -> assertThat(foreignIds.getOrDefault(operation.id(), Set.of()))
                        .as(operation.id())
                        .containsExactlyInAnyOrderElementsOf(idFields(operation)));
    }

    private Set<String> idFields(Operation operation) {
        Set<String> out = new TreeSet<>();
        for (JsonNode content : operation.definition().at("/requestBody/content")) {
            JsonNode schema = content.path("schema");
            String name = schema.path("$ref").asText().replaceAll(".*/", "");
            (name.isEmpty() ? schema : new Contract().schema(name))
                    .path("properties")
                    .fieldNames()
                    .forEachRemaining(out::add);
        }
        out.removeIf(field -> !field.matches(".*_ids?") || "tax_id".equals(field) || "client_id".equals(field));
        return out;
    }

    @Test
    void otherTenantsIdsInBodiesAreRefused() {
        Tenant other = Tenant.signedUp(base, "foreign");
        Map<String, String> own = seededPlain(other);
        assertThat(operations.stream().filter(one -> foreignIds.containsKey(one.id())))
                .allSatisfy(operation -> {
                    for (String field : foreignIds.get(operation.id())) {
                        Map<String, Object> body = new HashMap<>(body(operation, own));
                        body.put(field, field.endsWith("_ids") ? List.of(foreign(field)) : foreign(field));
                        Answer answer =
                                other.api().call(operation.method(), path(operation, own), body, withEtag(headers()));
                        assertThat(answer.code())
                                .as(operation.id() + " " + field + " " + answer.body())
                                .isIn("validation_failed", "not_found");
                        assertThat(answer.raw().body()).doesNotContain(MARKER);
                    }
                });
    }

    private String foreign(String field) {
        String name = field.replaceAll("_ids?$", "");
        return switch (name) {
            case "principal" -> ids.get("member");
            case "organization" -> ids.get("org");
            case "signing_key_group" -> ids.get("group");
            case "target_account", "remote_account" -> ids.get("account");
            default -> ids.get(name);
        };
    }

    @Test
    void withoutSessionEverythingIs401() {
        ApiClient nobody = new ApiClient(base);
        assertThat(operations).allSatisfy(operation -> {
            Answer answer = nobody.call(operation.method(), path(operation, ids), body(operation, ids), Map.of());
            assertThat(answer.status()).as(operation.id()).isEqualTo(401);
            assertThat(answer.header("WWW-Authenticate")).isNotNull();
            assertThat(answer.header("Cache-Control")).contains("no-store");
            assertThat(answer.header("X-Request-Id")).isEqualTo(answer.text("request_id"));
        });
    }

    @Test
    void withoutFormTokenOrFromAnotherSiteEveryChangeIs403() {
        ApiClient withoutToken = tenant.api().without("X-CSRF-Token");
        assertThat(operations.stream().filter(Operation::changes)).allSatisfy(operation -> {
            String path = path(operation, ids);
            assertThat(withoutToken
                            .call(operation.method(), path, body(operation, ids), Map.of())
                            .code())
                    .as(operation.id())
                    .isEqualTo("csrf_failed");
            assertThat(tenant.api()
                            .call(operation.method(), path, body(operation, ids), Map.of("Origin", "http://evil.test"))
                            .code())
                    .isEqualTo("csrf_failed");
            assertThat(tenant.api()
                            .call(operation.method(), path, body(operation, ids), Map.of("Origin", ""))
                            .code())
                    .isEqualTo("csrf_failed");
            assertThat(tenant.api()
                            .call(
                                    operation.method(),
                                    path,
                                    body(operation, ids),
                                    Map.of("Sec-Fetch-Site", "cross-site"))
                            .code())
                    .isEqualTo("csrf_failed");
        });
    }

    @Test
    void readRightsChangeNothingThatOthersSee() {
        useOwnTenant();
        String events = "/v1/orgs/" + tenant.org() + "/audit-events?page[size]=500&publishes=include";
        String checklist = tenant.accountPath() + "/onboarding";
        List<ApiClient> readers = List.of(
                tenant.join(base, "viewer", null),
                ApiClient.withToken(base, tenant.token("admin", "*:read", "messages:read")));
        JsonNode before = tenant.api().get(events).body().path("data");

        for (ApiClient reader : readers) {
            assertThat(operations.stream()
                            .filter(Operation::changes)
                            .filter(one -> !one.permission().isEmpty())
                            .filter(one ->
                                    reader.call(one.method(), path(one, ids), body(one, ids), withEtag(headers()))
                                                    .status()
                                            != 403)
                            .map(Operation::id))
                    .containsExactlyInAnyOrderElementsOf(OPEN_TO_READERS);
            assertThat(reader.get(checklist).text("dismissed")).isEqualTo("true");
        }

        assertThat(tenant.api().get(checklist).text("dismissed")).isEqualTo("false");
        assertThat(tenant.api().get(events).body().path("data")).isEqualTo(before);
    }

    @Test
    void unknownFieldIs400() {
        assertThat(operations.stream()
                        .filter(one -> !RegistryPaths.contains(one.path()))
                        .filter(one -> one.definition().has("requestBody"))
                        .filter(one ->
                                !one.definition().at("/requestBody/content").has("application/octet-stream")))
                .allSatisfy(operation -> {
                    Map<String, Object> body = new HashMap<>(body(operation, ids));
                    body.put("org_id", "org_of_somebody");
                    Answer answer = tenant.api().call(operation.method(), path(operation, ids), body, headers());
                    assertThat(answer.code()).as(operation.id()).isEqualTo("unknown_field");
                    assertThat(answer.text("invalid_parameters.0.field")).isEqualTo("org_id");
                });
    }

    @Test
    void everyPutAndPatchRefusesAMissingOrTruncatedBody() {
        ApiClient staff = new ApiClient(base).signInAsStaff(UUID.randomUUID().toString(), "bodies@staff.test");
        Map<String, String> known = new HashMap<>(ids);
        known.putIfAbsent("limit", "streams");
        assertThat(new Contract()
                        .operations().stream()
                                .filter(one -> Set.of("PUT", "PATCH").contains(one.method()))
                                .filter(one -> !"uploadObject".equals(one.id())))
                .hasSizeGreaterThan(30)
                .allSatisfy(operation -> {
                    ApiClient api = operation.isStaff() ? staff : tenant.api();
                    for (String sent :
                            Arrays.asList(null, "", "\r\n", "null", "{", "{\"name\":\"a", "{\"name\":\"a\",")) {
                        Answer answer =
                                api.unchecked(operation.method(), path(operation, known), sent, withEtag(headers()));
                        assertThat(answer.status())
                                .as(operation.id() + " " + sent + " " + answer.body())
                                .isEqualTo(400);
                    }
                });
    }

    @Test
    void noOddValueGivesAServerError() {
        useOwnTenant();
        List<String> failed = new ArrayList<>();
        // Deletions come last, so that the other calls find their objects.
        operations.stream()
                .filter(one -> !"logout".equals(one.id()))
                .sorted(Comparator.comparing(one -> "DELETE".equals(one.method())))
                .forEach(operation -> {
                    for (OddInputs.Call odd :
                            OddInputs.of(operation, path(operation, ids), () -> body(operation, ids))) {
                        Answer answer =
                                tenant.api().unchecked(operation.method(), odd.path(), odd.body(), withEtag(headers()));
                        boolean explained =
                                answer.status() < 400 || !answer.code().isEmpty();
                        if (answer.status() >= 500 || !explained) {
                            failed.add(operation.id() + " " + odd.what() + ": " + answer.status());
                        }
                    }
                });
        assertThat(failed).isEmpty();
    }

    @Test
    void staleEtagIs412AndMissingOneIs428WhereItIsRequired() {
        useOwnTenant();
        assertThat(operations.stream().filter(one -> parameters(one).contains("IfMatch")))
                .allSatisfy(operation -> {
                    String path = path(operation, ids);
                    Answer stale = tenant.api()
                            .call(operation.method(), path, body(operation, ids), Map.of("If-Match", "\"stale\""));
                    assertThat(stale.code()).as(operation.id()).isEqualTo("version_mismatch");
                    assertThat(stale.header("ETag")).isEqualTo(stale.text("params.current_etag"));
                    if (parameters(operation).contains("IfMatchRequired")) {
                        assertThat(tenant.api()
                                        .call(operation.method(), path, body(operation, ids), Map.of())
                                        .code())
                                .as(operation.id())
                                .isEqualTo("precondition_required");
                    }
                });
    }

    @Test
    void repeatWithTheSameKeyGetsTheSameAnswer() {
        useOwnTenant();
        assertThat(operations.stream()
                        .filter(one -> parameters(one).contains("IdemKey"))
                        .filter(one -> !TESTED_ELSEWHERE.contains(one.id())))
                .allSatisfy(operation -> {
                    Map<String, String> headers = headers();
                    Map<String, Object> body = body(operation, ids);
                    Answer first = tenant.api().call("POST", path(operation, ids), body, headers);
                    Answer again = tenant.api().call("POST", path(operation, ids), body, headers);
                    assertThat(first.status())
                            .as(operation.id() + " " + first.body())
                            .isBetween(200, 299);
                    assertThat(again.status()).isEqualTo(first.status());
                    assertThat(again.header("Idempotent-Replayed")).isEqualTo("true");
                    assertThat(again.header("Location")).isEqualTo(first.header("Location"));
                    boolean secret = parameters(operation).contains("IdemKeyRequired");
                    assertThat(again.body().equals(first.body()))
                            .as(operation.id())
                            .isEqualTo(!secret);
                });
    }

    @Test
    void dryRunChangesNothing() {
        useOwnTenant();
        String events = "/v1/orgs/" + tenant.org() + "/audit-events?page[size]=500";
        JsonNode before = tenant.api().get(events).body().path("data");
        assertThat(operations.stream()
                        .filter(one -> parameters(one).contains("DryRun"))
                        .filter(one -> !TESTED_ELSEWHERE.contains(one.id())))
                .allSatisfy(operation -> {
                    Answer answer = tenant.api()
                            .call(
                                    operation.method(),
                                    withDryRun(path(operation, ids)),
                                    body(operation, ids),
                                    withEtag(headers()));
                    // The seeded consumer has no priority group to unpin.
                    List<Integer> expected = "unpinConsumer".equals(operation.id()) ? List.of(422) : List.of(200, 409);
                    assertThat(answer.status())
                            .as(operation.id() + " " + answer.body())
                            .isIn(expected);
                    assertThat(answer.header("Idempotent-Replayed")).isNull();
                });
        assertThat(tenant.api().get(events).body().path("data")).isEqualTo(before);
    }

    @Test
    void otherTenantGets404AndNoByteOfIt() {
        Tenant other = Tenant.signedUp(base, "other");
        assertThat(operations.stream().filter(one -> one.path().contains("{"))).allSatisfy(operation -> {
            Answer answer = other.api()
                    .call(operation.method(), path(operation, ids), body(operation, ids), withEtag(headers()));
            assertThat(answer.status()).as(operation.id()).isEqualTo(404);
            assertThat(answer.raw().body()).doesNotContain(MARKER).doesNotContain(tenant.email());
        });
        assertThat(tenant.api()
                        .get("/v1/accounts/" + tenant.account() + "/streams/S")
                        .status())
                .isEqualTo(200);
        assertThat(tenant.api().get("/v1/users/" + ids.get("user")).text("state"))
                .isEqualTo("active");
    }

    @Test
    void staffGet404FromEveryRouteOfATenant() {
        ApiClient staff = new ApiClient(base).signInAsStaff(UUID.randomUUID().toString(), "matrix@staff.test");
        assertThat(operations.stream().filter(one -> one.path().contains("{"))).allSatisfy(operation -> {
            Answer answer =
                    staff.call(operation.method(), path(operation, ids), body(operation, ids), withEtag(headers()));
            assertThat(answer.status()).as(operation.id()).isEqualTo(404);
        });
    }

    @Test
    void idsOfTheOtherTenantInBodiesAndCursorsAreRefused() {
        useOwnTenant();
        Tenant other = Tenant.signedUp(base, "bodies");
        String users = other.accountPath() + "/users";
        Answer user = other.api().post(users, Map.of("name", "u", "signing_key_group_id", tenant.group()));
        assertThat(user.code()).isEqualTo("validation_failed");
        for (int i = 0; i < 2; i++) {
            tenant.api().post(tenant.accountPath() + "/users", Map.of("name", "page-" + i));
            other.api().post(users, Map.of("name", "page-" + i));
        }
        String cursor =
                tenant.api().get(tenant.accountPath() + "/users?page[size]=1").text("page.next");
        assertThat(other.api()
                        .get(users + "?page[size]=1&page[after]=" + cursor)
                        .code())
                .isEqualTo("invalid_cursor");
    }

    @Test
    void listsOfOneTenantHoldNothingOfTheOther() {
        Tenant other = Tenant.signedUp(base, "lists");
        Map<String, String> own = seededPlain(other);
        assertThat(operations.stream().filter(one -> "GET".equals(one.method())))
                .allSatisfy(operation -> {
                    String path = path(operation, own);
                    Answer answer = other.api().get(path);
                    assertThat(answer.status())
                            .as(operation.id() + " " + answer.body())
                            .isEqualTo(200);
                    assertThat(answer.raw().body()).doesNotContain(MARKER).doesNotContain(tenant.org());
                });
    }

    private Map<String, String> seeded(Tenant owner) {
        Map<String, String> out = seededPlain(owner);
        owner.api().post(owner.accountPath() + "/users", Map.of("name", MARKER));
        owner.api().patch("/v1/orgs/" + owner.org(), Map.of("name", MARKER));
        bean(TestingBroker.class).publish(owner.account(), "s.x", MARKER);
        return out;
    }

    private static Map<String, String> seededPlain(Tenant owner) {
        owner.api()
                .post(
                        owner.accountPath() + "/streams",
                        Map.of(
                                "name",
                                "S",
                                "subjects",
                                List.of("s.>"),
                                "allow_msg_schedules",
                                true,
                                "allow_msg_counter",
                                true));
        owner.api().post(owner.accountPath() + "/streams/S/consumers", Map.of("name", "C"));
        bean(TestingBroker.class).publish(owner.account(), "s.first", "first");
        Answer user = owner.api().post(owner.accountPath() + "/users", Map.of("name", "app"));
        Map<String, String> out = new HashMap<>(Map.of(
                "org", owner.org(),
                "project", owner.project(),
                "account", owner.account(),
                "group", owner.group(),
                "user", user.text("id"),
                "stream", "S",
                "consumer", "C",
                "seq", "1"));
        out.putAll(BillingSamples.IDS);
        seedAccess(owner, out);
        ResourceSeeds.add(owner, bean(TestingBroker.class), out);
        MatrixSeeds.all().forEach(seeds -> seeds.add(owner, out));
        return out;
    }

    private static void seedAccess(Tenant owner, Map<String, String> out) {
        ApiClient api = owner.api();
        String org = "/v1/orgs/" + owner.org();
        String machine =
                api.post(org + "/service-accounts", Map.of("name", "ci")).text("id");
        out.put("member", api.get("/v1/me").text("user.id"));
        out.put("service_account", machine);
        out.put(
                "assignment",
                api.post(org + "/role-assignments", Map.of("principal_id", machine, "role", "viewer"))
                        .text("id"));
        out.put(
                "invitation",
                api.post(org + "/invitations", Map.of("email", "guest@invited.test", "role", "viewer"))
                        .text("id"));
        Map<String, Object> token = Map.of("name", "t", "scopes", List.of("*:read"));
        out.put(
                "token",
                api.call("POST", "/v1/service-accounts/" + machine + "/tokens", token, headers())
                        .text("token.id"));
        Map<String, Object> personal = new HashMap<>(token);
        personal.put("organization_id", owner.org());
        out.put(
                "personal",
                api.call("POST", "/v1/me/tokens", personal, headers()).text("token.id"));
    }

    /** With every `{parameter}` filled in: one that nobody seeds fails here. */
    private static String path(Operation operation, Map<String, String> ids) {
        String out = operation
                .path()
                .replace("/me/tokens/{token}", "/me/tokens/" + ids.get("personal"))
                .replaceAll("(/schema-registry/.*)\\{subject}", "$1orders")
                .replace("{account}/auth-callout", "{exporter}/auth-callout")
                .replace("/counters/{subject}", "/counters/s.counter");
        for (Map.Entry<String, String> id : ids.entrySet()) {
            out = out.replace("{" + id.getKey() + "}", id.getValue());
        }
        assertThat(out).as("seed what " + operation.id() + " needs").doesNotContain("{");
        for (MatrixSeeds seeds : MatrixSeeds.all()) {
            out += seeds.query(operation.id(), ids);
        }
        return "checkPermission".equals(operation.id())
                ? out + "?permission=streams:read"
                : out + BillingSamples.query(operation);
    }

    private static Map<String, Object> body(Operation operation, Map<String, String> ids) {
        String name = "n-" + UUID.randomUUID().toString().substring(0, 8);
        for (MatrixSeeds seeds : MatrixSeeds.all()) {
            Optional<Map<String, Object>> body = seeds.body(operation.id(), name, ids);
            if (body.isPresent()) {
                return body.get();
            }
        }
        return switch (operation.id()) {
            case "createProject",
                    "createOrganization",
                    "createAccount",
                    "createSigningKeyGroup",
                    "createUser",
                    "createCredential",
                    "createServiceAccount" -> Map.of("name", name);
            case "createServiceAccountToken" -> Map.of("name", name, "scopes", List.of("streams:read"));
            case "createPersonalToken" ->
                Map.of("name", name, "scopes", List.of("streams:read"), "organization_id", ids.get("org"));
            case "createInvitation" -> Map.of("email", name + "@invited.test", "role", "viewer");
            case "createRoleAssignment" -> Map.of("principal_id", ids.get("member"), "role", "viewer");
            case "updateMember" -> Map.of("role", "owner");
            case "deleteMe" -> Map.of("email", "nobody@members.test");
            case "acceptInvitation" -> Map.of("token", "a".repeat(43));
            case "createStream" -> Map.of("name", name, "subjects", List.of(name + ".>"));
            case "createBudget", "putBudget", "putSubscription" -> BillingSamples.body(operation);
            case "createConsumer" -> Map.of("name", name);
            default -> ResourceSeeds.body(operation.id(), name, ids);
        };
    }

    private static String withDryRun(String path) {
        return path + (path.contains("?") ? "&" : "?") + "dry_run=true";
    }

    private static Map<String, String> headers() {
        return Map.of("Idempotency-Key", UUID.randomUUID().toString());
    }

    private static Map<String, String> withEtag(Map<String, String> headers) {
        Map<String, String> out = new HashMap<>(headers);
        out.put("If-Match", "*");
        return out;
    }

    private static String parameters(Operation operation) {
        return operation.definition().path("parameters").toString();
    }
}
