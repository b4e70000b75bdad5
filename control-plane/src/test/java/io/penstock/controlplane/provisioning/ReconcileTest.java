package io.penstock.controlplane.provisioning;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService.LedgerEntry;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.provisioning.reconcile.Reconciler;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.support.problem.ProblemException;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What was asked for arrives at account-service, however often that fails meanwhile. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class ReconcileTest extends ApiTest {
    private final TestingAccountService accountService = bean(TestingAccountService.class);

    @Inject
    Scheduler scheduler;

    @AfterEach
    void up() {
        scheduler.resume();
        accountService.down(false);
    }

    @Test
    void aGroupDeletedDuringASyncDoesNotFailTheAccount() {
        Tenant tenant = withoutWorkers("midsync");
        String id = tenant.api()
                .post(tenant.accountPath() + "/signing-key-groups", Map.of("name", "new"))
                .text("id");
        sync(tenant);
        allow(tenant, "a");
        accountService.duringNextPut(id, () -> tenant.api().delete("/v1/signing-key-groups/" + id, "If-Match", "*"));

        sync(tenant);

        assertThat(syncState(tenant)).isEqualTo("synced");
        assertThat(accountService.group(id)).isNull();
    }

    @Test
    void setUpWaitsForAccountServiceAndGoesOnByItself() {
        accountService.down(true);
        String sub = UUID.randomUUID().toString();
        ApiClient api = new ApiClient(base).signIn(sub, sub + "@wait.test");
        JsonNode failed = Await.until(Duration.ofSeconds(60), () -> {
            JsonNode now = api.get("/v1/me").body().at("/onboarding/bootstrap");
            return "failed".equals(now.path("state").asText()) ? now : null;
        });
        assertThat(failed.at("/steps/3/state").asText()).isEqualTo("succeeded");
        assertThat(failed.at("/steps/4/state").asText()).isEqualTo("failed");
        assertThat(failed.path("account_id").asText()).startsWith("acct_");

        accountService.down(false);
        JsonNode ready = Await.until(Duration.ofSeconds(60), () -> {
            JsonNode now = api.get("/v1/me").body().at("/onboarding/bootstrap");
            return "ready".equals(now.path("state").asText()) ? now : null;
        });
        assertThat(ready.path("account_id")).isEqualTo(failed.path("account_id"));
        assertThat(api.get("/v1/orgs").body().path("data")).hasSize(1);
    }

    @Test
    void changedTemplateReachesAccountServiceWithSysClosed() {
        Tenant tenant = Tenant.signedUp(base, "template");
        String path = "/v1/signing-key-groups/" + tenant.group();
        Answer before = tenant.api().get(path);
        Answer changed = tenant.api()
                .patch(
                        path,
                        Map.of("template", Map.of("publish", Map.of("allow", List.of("orders.>")))),
                        "If-Match",
                        before.header("ETag"));
        assertThat(changed.text("sync.desired_generation")).isEqualTo("2");

        Await.until(Duration.ofSeconds(60), () -> {
            Answer now = tenant.api().get(path);
            return "synced".equals(now.text("sync.state")) ? now : null;
        });
        JsonNode template = accountService.group(tenant.group()).template();
        assertThat(template.at("/publish/allow/0").asText()).isEqualTo("orders.>");
        assertThat(template.at("/publish/deny").toString()).contains("$SYS.REQ.CLAIMS.>");
        for (JsonNode denied : template.at("/publish/deny")) {
            assertThat(List.of("$SYS.REQ.SERVER.PING.CONNZ", "$SYS.REQ.ACCOUNT.PING.CONNZ"))
                    .noneMatch(subject -> SubjectPatterns.isWithin(subject, denied.asText()));
        }
        assertThat(template.at("/subscribe/deny").toString()).contains("$SYS.REQ.>");
    }

    @Test
    void groupCanBeRotatedBeforeItsFirstSync() {
        Tenant tenant = Tenant.signedUp(base, "newgroup");
        String group = createUnsynced(tenant, tenant.accountPath() + "/signing-key-groups");

        Answer rotated = tenant.api().post("/v1/signing-key-groups/" + group + "/actions/rotate", Map.of());

        assertThat(rotated.status()).isEqualTo(200);
    }

    @Test
    void revocationsWorkBeforeTheAccountsFirstSync() {
        Tenant tenant = Tenant.signedUp(base, "newaccount");
        String account = createUnsynced(tenant, "/v1/projects/" + tenant.project() + "/accounts");
        String path = "/v1/accounts/" + account + "/revocations";

        assertThat(tenant.api().post(path, Map.of("public_key", "*")).status()).isEqualTo(201);
        assertThat(tenant.api().get(path).text("data.0.public_key")).isEqualTo("*");
    }

    @Test
    void jwtCanBeReadBeforeTheAccountsFirstSync() {
        Tenant tenant = Tenant.signedUp(base, "newjwt");
        String account = createUnsynced(tenant, "/v1/projects/" + tenant.project() + "/accounts");

        assertThat(tenant.api().get("/v1/accounts/" + account + "/jwt").text("jwt"))
                .isEqualTo("jwt-of-" + account);
    }

    @Test
    void aSignedJwtIsReadWithoutWaitingForTheNodes() {
        Tenant tenant = Tenant.signedUp(base, "signedjwt");
        String account = createUnsynced(tenant, "/v1/projects/" + tenant.project() + "/accounts");
        bean(Tenancy.class)
                .runAs(tenant.org(), _ -> bean(AccountRepository.class).findById(account).publicKey = "A" + account);

        assertThat(tenant.api().get("/v1/accounts/" + account + "/jwt").status())
                .isEqualTo(200);
        assertThat(accountService.account(account)).isNull();
    }

    @Test
    void deviceTopicsChangeBeforeTheAccountsFirstSync() {
        Tenant tenant = Tenant.signedUp(base, "newtopics");
        ApiClient api = tenant.api();
        var topics = List.of(
                "{{tag(penstock-mqtt-pub)}}", "{{tag(penstock-mqtt-pub-tree)}}", "{{tag(penstock-mqtt-pub-tree)}}.>");
        var devices = Map.of("name", "devices", "template", Map.of("publish", Map.of("allow", topics)));
        scheduler.pause();
        accountService.down(true);
        String account = api.post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", "new"))
                .text("id");
        String path = "/v1/accounts/" + account;
        String group = api.post(path + "/signing-key-groups", devices).text("id");
        String user = api.post(path + "/users", Map.of("name", "lamp", "signing_key_group_id", group))
                .text("id");
        accountService.down(false);
        assertThat(accountService.account(account)).isNull();

        Answer changed =
                api.patch("/v1/users/" + user, Map.of("tags", List.of("penstock-mqtt-pub:a")), "If-Match", "*");

        assertThat(changed.status()).as("%s", changed.body()).isEqualTo(200);
        assertThat(accountService.deviceTags(user)).containsExactly("penstock-mqtt-pub:a");
    }

    @Test
    void groupDeletedDuringItsFirstSyncLeavesNoKey() {
        Tenant tenant = withoutWorkers("gonegroup");
        accountService.down(true);
        String id = tenant.api()
                .post(tenant.accountPath() + "/signing-key-groups", Map.of("name", "new"))
                .text("id");
        GroupEntity read = bean(Tenancy.class)
                .runAs(tenant.org(), _ -> bean(GroupRepository.class).findById(id));
        accountService.down(false);
        assertThat(tenant.api()
                        .delete("/v1/signing-key-groups/" + id, "If-Match", "*")
                        .status())
                .isEqualTo(204);

        try {
            bean(Reconciler.class).sendGroup(new Reason("system:reconciler", "account.reconcile", "req"), read);
        } catch (ProblemException overtaken) {
            assertThat(overtaken.params()).containsKey("group_removed");
        }

        // A worker may be sending the group too.
        Await.until(Duration.ofSeconds(10), () -> accountService.group(id) == null ? id : null);
    }

    @Test
    void aCallOnANewAccountDoesNotWaitForTheRetryOfAFailedSync() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "retry");
        String account = createUnsynced(tenant, "/v1/projects/" + tenant.project() + "/accounts");
        PostgresResource.force("update account set sync_state = 'failed' where id = '" + account + "'");
        PostgresResource.force(
                "update sync_task set due_at = now() + interval '1 hour' where account_id = '" + account + "'");

        Answer revoked = tenant.api().post("/v1/accounts/" + account + "/revocations", Map.of("public_key", "*"));

        assertThat(revoked.status()).isEqualTo(201);
    }

    @Test
    void anAccountIsSyncingWhileAnyOfItsGroupsIs() {
        Tenant tenant = withoutWorkers("groupsync");
        List<Runnable> changes = List.of(
                () -> allow(tenant, "a"),
                () -> tenant.api().post(groupPath(tenant) + "/actions/rotate", Map.of()),
                () -> tenant.api().post(tenant.accountPath() + "/signing-key-groups", Map.of("name", "new")));
        for (Runnable change : changes) {
            accountService.duringNextPut(tenant.group(), () -> {
                change.run();
                assertThat(syncState(tenant)).isEqualTo("syncing");
            });
            sync(tenant);
            assertThat(syncState(tenant)).isEqualTo("syncing");
            sync(tenant);
            assertThat(syncState(tenant)).isEqualTo("synced");
        }
    }

    @Test
    void aSlowSyncDoesNotRecordThePreviousKey() {
        Tenant tenant = withoutWorkers("slowkey");
        accountService.duringNextPut(tenant.group(), () -> {
            tenant.api().post(groupPath(tenant) + "/actions/rotate", Map.of());
            sync(tenant);
        });

        sync(tenant);

        assertThat(tenant.api().get(groupPath(tenant)).text("version")).isEqualTo("2");
    }

    @Test
    void aSlowSyncDoesNotLeaveThePreviousTemplateInForce() {
        Tenant tenant = withoutWorkers("slowtemplate");
        accountService.duringNextPut(tenant.group(), () -> {
            allow(tenant, "narrow");
            sync(tenant);
        });

        sync(tenant);
        scheduler.resume();

        Await.until(Duration.ofSeconds(60), () -> "synced".equals(syncState(tenant)) ? tenant : null);
        assertThat(accountService
                        .group(tenant.group())
                        .template()
                        .at("/publish/allow/0")
                        .asText())
                .isEqualTo("narrow");
    }

    @Test
    void aMistypedTemplateIsRefusedAndADryRunSaysThatClientsStay() {
        Tenant tenant = Tenant.signedUp(base, "mistyped");
        Answer refused = allow(tenant, "seen.{{name}}");
        assertThat(refused.status()).isEqualTo(422);
        assertThat(refused.body().toString()).contains("template.publish.allow[0]", "{{name()}}", "{{tag(KEY)}}");
        assertThat(tenant.api()
                        .patch(
                                tenant.accountPath(),
                                Map.of("default_permissions", publishing("{{name}}")),
                                "If-Match",
                                "*")
                        .status())
                .isEqualTo(422);

        tenant.api().post(tenant.accountPath() + "/users", Map.of("name", "app"));
        Answer plan = tenant.api()
                .patch(
                        groupPath(tenant) + "?dry_run=true",
                        Map.of("template", publishing("seen.{{name()}}")),
                        "If-Match",
                        "*");
        assertThat(plan.body().toString()).contains("reaches connected clients").doesNotContain("disconnected");
    }

    @Test
    void aTagThatNamesAnInboxOrBucketMustBeOneToken() {
        Tenant tenant = Tenant.signedUp(base, "idtags");
        ApiClient api = tenant.api();
        String users = tenant.accountPath() + "/users";
        var presets = List.of(Map.of("kind", "inbox"), Map.of("kind", "write_kv", "bucket", "team-{{tag(team)}}"));
        var perUser = Map.of("template", Map.of("presets", presets));
        String ann = "/v1/users/"
                + api.post(users, Map.of("name", "ann", "tags", List.of("id:ann@example.com")))
                        .text("id");

        Answer refused = api.patch(groupPath(tenant), perUser, "If-Match", "*");
        assertThat(refused.status()).isEqualTo(422);
        assertThat(refused.text("detail")).contains("id:ann@example.com of user ann");
        api.patch(ann, Map.of("tags", List.of("id:ann", "topics:news.>")), "If-Match", "*");
        assertThat(api.patch(groupPath(tenant), perUser, "If-Match", "*").status())
                .isEqualTo(200);

        for (String tag : List.of("id:*", "ID:ann.x", "id:", "team:a.>", "team:a b")) {
            assertThat(api.post(users, Map.of("name", "bob", "tags", List.of(tag)))
                            .status())
                    .isEqualTo(422);
            assertThat(api.patch(ann, Map.of("tags", List.of(tag)), "If-Match", "*")
                            .status())
                    .isEqualTo(422);
        }
        assertThat(api.post(users, Map.of("name", "bob", "tags", List.of("id:bob")))
                        .status())
                .isEqualTo(201);
    }

    @Test
    void noUserGetsAConnectorsName() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "reserved");
        ApiClient api = tenant.api();
        var named = Map.of("name", "connector-conn_" + "0".repeat(26));
        String user = api.post(tenant.accountPath() + "/users", Map.of("name", "connector-shop"))
                .text("id");
        Answer created = api.post(tenant.accountPath() + "/users", named);
        Answer renamed = api.patch("/v1/users/" + user, named, "If-Match", "*");
        // An earlier release accepted the name.
        PostgresResource.force("update broker_user set name = '" + named.get("name") + "' where id = '" + user + "'");
        Answer issued = api.post("/v1/users/" + user + "/actions/issue", Map.of(), "Idempotency-Key", "k");

        assertThat(List.of(created, renamed, issued)).allSatisfy(answer -> {
            assertThat(answer.status()).isEqualTo(422);
            assertThat(answer.body().toString()).contains("reserved for connectors");
        });
    }

    private Tenant withoutWorkers(String name) {
        Tenant tenant = Tenant.signedUp(base, name);
        scheduler.pause();
        return tenant;
    }

    private static void sync(Tenant tenant) {
        bean(Reconciler.class).now(tenant.org(), tenant.account());
    }

    private static String syncState(Tenant tenant) {
        return tenant.api().get(tenant.accountPath()).text("sync.state");
    }

    private static String groupPath(Tenant tenant) {
        return "/v1/signing-key-groups/" + tenant.group();
    }

    private static Answer allow(Tenant tenant, String subject) {
        return tenant.api().patch(groupPath(tenant), Map.of("template", publishing(subject)), "If-Match", "*");
    }

    private static Map<String, ?> publishing(String subject) {
        return Map.of("publish", Map.of("allow", List.of(subject)));
    }

    private String createUnsynced(Tenant tenant, String collection) {
        scheduler.pause();
        accountService.down(true);
        Answer created = tenant.api().post(collection, Map.of("name", "new"));
        accountService.down(false);
        assertThat(created.status()).isEqualTo(201);
        assertThat(accountService.account(created.text("id"))).isNull();
        assertThat(accountService.group(created.text("id"))).isNull();
        return created.text("id");
    }

    @Test
    void revokingAnIssuanceEndsTheOlderOnesOfItsKeyAndNoNewerOne() {
        Tenant tenant = Tenant.signedUp(base, "samekey");
        String key = "U" + "B".repeat(55);
        Map<String, String> form = Map.of("name", "own", "public_key", key);
        Answer old = tenant.api().post(tenant.accountPath() + "/credentials", form, "Idempotency-Key", "1");
        String issue = "/v1/users/" + old.text("user.id") + "/actions/issue";
        Answer middle = tenant.api().post(issue, Map.of("public_key", key), "Idempotency-Key", "2");
        Answer newest = tenant.api().post(issue, Map.of("public_key", key), "Idempotency-Key", "3");

        tenant.api().post("/v1/issuances/" + middle.text("issuance.id") + "/actions/revoke", Map.of());

        assertThat(List.of(old, middle, newest))
                .map(one -> tenant.api()
                        .get("/v1/issuances/" + one.text("issuance.id"))
                        .text("state"))
                .containsExactly("revoked", "revoked", "active");
    }

    @Test
    void revokeTakesBackWhatWasIssued() {
        Tenant tenant = Tenant.signedUp(base, "revoke");
        Answer made =
                tenant.api().post(tenant.accountPath() + "/credentials", Map.of("name", "app"), "Idempotency-Key", "k");
        String user = made.text("user.id");

        Answer revoked = tenant.api().post("/v1/users/" + user + "/actions/revoke", Map.of("reason", "lost laptop"));

        assertThat(revoked.text("state")).isEqualTo("revoked");
        assertThat(accountService.revoked()).contains(made.text("issuance.user_public_key"));
        assertThat(tenant.api().get("/v1/users/" + user + "/issuances").text("data.0.state"))
                .isEqualTo("revoked");
        Answer again = tenant.api().post("/v1/users/" + user + "/actions/issue", Map.of(), "Idempotency-Key", "k2");
        assertThat(again.status()).isEqualTo(201);
        assertThat(tenant.api().get("/v1/users/" + user).text("state")).isEqualTo("active");
    }

    @Test
    void issuesToOneUserAtTheSameMomentAllSucceed() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "atonce");
        Answer user = tenant.api().post(tenant.accountPath() + "/users", Map.of("name", "app"));
        String issue = "/v1/users/" + user.text("id") + "/actions/issue";

        List<Callable<Integer>> calls = IntStream.range(0, 16)
                .<Callable<Integer>>mapToObj(i -> () -> tenant.api()
                        .post(issue, Map.of(), "Idempotency-Key", "k" + i)
                        .status())
                .toList();
        try (ExecutorService clients = Executors.newFixedThreadPool(8)) {
            for (Future<Integer> answer : clients.invokeAll(calls)) {
                assertThat(answer.get()).isEqualTo(201);
            }
        }
    }

    @Test
    void failedIssueIsShownAndCanBeRepeatedWithTheSameKey() {
        Tenant tenant = Tenant.signedUp(base, "failing");
        Answer user = tenant.api().post(tenant.accountPath() + "/users", Map.of("name", "app"));
        String issue = "/v1/users/" + user.text("id") + "/actions/issue";
        accountService.down(true);
        assertThat(tenant.api().post(issue, Map.of(), "Idempotency-Key", "k").status())
                .isGreaterThanOrEqualTo(500);
        accountService.down(false);
        assertThat(tenant.api().post(issue, Map.of(), "Idempotency-Key", "k").status())
                .isEqualTo(201);
        List<String> states = tenant.api()
                .get("/v1/users/" + user.text("id") + "/issuances")
                .body()
                .path("data")
                .findValuesAsText("state");
        assertThat(states).containsExactly("active", "failed");
    }

    @Test
    void checklistTurnsGreenByFacts() {
        Tenant tenant = Tenant.signedUp(base, "checklist");
        String path = tenant.accountPath() + "/onboarding";
        assertThat(tenant.api().get(path).body().findValuesAsText("done")).containsOnly("false");

        Answer made =
                tenant.api().post(tenant.accountPath() + "/credentials", Map.of("name", "app"), "Idempotency-Key", "k");
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S"));
        Instant first = Instant.parse("2026-11-30T09:41:52Z");
        accountService.connected(
                tenant.account(),
                new LedgerEntry(made.text("issuance.id"), first, first, "go", "1.55.0", "203.0.113.7"));

        JsonNode now = Await.until(Duration.ofSeconds(60), () -> {
            JsonNode body = tenant.api().get(path).body();
            return body.at("/connected/done").asBoolean() ? body : null;
        });
        assertThat(now.at("/connected/client_lang").asText()).isEqualTo("go");
        assertThat(now.at("/connected/user_name").asText()).isEqualTo("app");
        assertThat(now.at("/credential_created/done").asBoolean()).isTrue();
        assertThat(now.at("/stream_created/done").asBoolean()).isTrue();
        assertThat(now.at("/published/done").asBoolean()).isFalse();
        assertThat(tenant.api()
                        .post(path + "/dismiss", null)
                        .body()
                        .path("dismissed")
                        .asBoolean())
                .isTrue();
    }
}
