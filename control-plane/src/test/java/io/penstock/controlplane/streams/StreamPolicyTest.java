package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Minimum replicas, deletion protection and the audit of clients, as far as the control plane decides them. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class StreamPolicyTest extends ApiTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final TestingBroker broker = bean(TestingBroker.class);
    private final TestingAccountService accountService = bean(TestingAccountService.class);

    @AfterEach
    void oneNodeAgain() {
        broker.nodes(1);
    }

    private static Answer patch(Tenant tenant, String path, Object body) {
        return tenant.api().patch(path, body, "If-Match", tenant.api().get(path).header("ETag"));
    }

    private boolean flagged(Tenant tenant, String stream, MetadataFlag flag) {
        return flag.isSet(broker.config(tenant.account(), stream));
    }

    @Test
    void aMinimumOfReplicasReachesEveryAccountOfTheProject() {
        Tenant tenant = Tenant.signedUp(base, "minimum");
        String project = "/v1/projects/" + tenant.project();
        String second = tenant.api()
                .post(project + "/accounts", Map.of("name", "second"))
                .text("id");
        assertThat(tenant.api()
                        .post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", "p"))
                        .text("min_replicas"))
                .isEqualTo("1");
        for (int impossible : new int[] {0, 5}) {
            assertThat(tenant.api()
                            .patch(project, Map.of("min_replicas", impossible))
                            .code())
                    .isEqualTo("validation_failed");
        }

        assertThat(tenant.api().patch(project, Map.of("min_replicas", 3)).text("default_replicas"))
                .isEqualTo("3");

        for (String account : List.of(tenant.account(), second)) {
            Await.until(PATIENCE, () -> {
                AccountService.AccountSpec sent = accountService.account(account);
                return sent != null && sent.tags().contains("penstock.min_replicas:3") ? sent : null;
            });
        }
    }

    @Test
    void streamsAndBucketsGetTheMinimumUnlessOneReplicaIsAskedFor() {
        broker.nodes(3);
        Tenant tenant = Tenant.signedUp(base, "single");
        tenant.api().patch("/v1/projects/" + tenant.project(), Map.of("min_replicas", 3));
        Map.of("/streams", "", "/kv", "KV_", "/objects", "OBJ_").forEach((collection, prefix) -> {
            String all = tenant.accountPath() + collection;
            assertThat(tenant.api().post(all, Map.of("name", "usual")).text("num_replicas"))
                    .isEqualTo("3");
            assertThat(tenant.api()
                            .post(all, Map.of("name", "two", "num_replicas", 2))
                            .code())
                    .isEqualTo("validation_failed");
            Answer one = tenant.api().post(all, Map.of("name", "one", "num_replicas", 1));
            assertThat(one.text("num_replicas")).isEqualTo("1");
            assertThat(one.body().toString()).doesNotContain("penstock.");

            patch(tenant, all + "/one", "{\"metadata\": null}");
            assertThat(flagged(tenant, prefix + "one", MetadataFlag.SINGLE_REPLICA))
                    .isTrue();
            assertThat(patch(tenant, all + "/one", "{\"num_replicas\": null}").text("num_replicas"))
                    .isEqualTo("3");
            assertThat(flagged(tenant, prefix + "one", MetadataFlag.SINGLE_REPLICA))
                    .isFalse();
            patch(tenant, all + "/usual", Map.of("num_replicas", 1));
            assertThat(flagged(tenant, prefix + "usual", MetadataFlag.SINGLE_REPLICA))
                    .isTrue();
            assertThat(patch(
                                    tenant,
                                    all + "/usual",
                                    Map.of("metadata", Map.of("penstock.deletion_protection", "false")))
                            .code())
                    .isEqualTo("validation_failed");
        });
    }

    @Test
    void streamsThatWereProtectedOrDeletedBeforeTheBrokerKnewOfItGetTheFlag() {
        Tenant tenant = Tenant.signedUp(base, "backfill");
        String streams = tenant.accountPath() + "/streams";
        tenant.api().post(streams, Map.of("name", "OPEN"));
        String etag = tenant.api()
                .post(streams, Map.of("name", "KEPT", "deletion_protection", true))
                .header("ETag");
        Answer gone = tenant.api().post(streams, Map.of("name", "GONE"));
        broker.publish(tenant.account(), "GONE", "x");
        tenant.api().delete(streams + "/GONE", "If-Match", gone.header("ETag"));
        List.of("KEPT", "GONE")
                .forEach(name -> broker.config(tenant.account(), name).remove("metadata"));

        bean(Tenancy.class).runAs(tenant.org(), scope -> {
            bean(DueTasks.class).add(scope, "streams.protect", tenant.account(), tenant.account(), Instant.EPOCH);
            return null;
        });

        for (String name : List.of("KEPT", "GONE")) {
            Await.until(PATIENCE, () -> flagged(tenant, name, MetadataFlag.DELETION_PROTECTION) ? name : null);
        }
        assertThat(flagged(tenant, "OPEN", MetadataFlag.DELETION_PROTECTION)).isFalse();
        assertThat(tenant.api().get(streams + "/KEPT").header("ETag")).isEqualTo(etag);
    }

    private static AccountService.ClientChange change(String account, String id, String action, long dropped) {
        return new AccountService.ClientChange(
                account, id, Instant.now(), action, "KV_conf", "", "UKEY", "app", "10.0.0.1", "", 0, "", dropped, null);
    }

    private static List<String> clientActions(Tenant tenant) {
        return tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .filter(event -> event.at("/actor/kind").asText().equals("client"))
                .map(event -> event.path("action").asText())
                .toList();
    }

    @Test
    void aChangeOfAClientIsInItsOwnOrganisationsLogOnce() {
        Tenant tenant = Tenant.signedUp(base, "changes");
        Tenant other = Tenant.signedUp(base, "bystander");
        accountService.changed(change("acct_purged", "zero", "stream.delete", 0));
        accountService.changed(change(tenant.account(), "one", "stream.delete", 0));
        Await.until(PATIENCE, () -> clientActions(tenant).isEmpty() ? null : tenant);

        accountService.changed(change(tenant.account(), "one", "stream.delete", 0));
        accountService.changed(change(tenant.account(), "two", "dropped", 12));
        Await.until(PATIENCE, () -> clientActions(tenant).contains("client_changes.dropped") ? tenant : null);

        assertThat(clientActions(tenant)).containsExactlyInAnyOrder("kv_bucket.deleted", "client_changes.dropped");
        assertThat(clientActions(other)).isEmpty();
    }

    @Test
    void aLimitOfNullIsThatOfANewAccountAndZeroStreamsAreRefused() {
        Tenant tenant = Tenant.signedUp(base, "reset");
        String account = tenant.accountPath();
        patch(tenant, account, "{\"limits\": {\"connections\": 7, \"imports\": 3, \"jetstream\": {\"streams\": 5}}}");
        Answer reset =
                patch(tenant, account, "{\"limits\": {\"connections\": null, \"jetstream\": {\"streams\": null}}}");
        assertThat(List.of(
                        reset.text("limits.connections"),
                        reset.text("limits.imports"),
                        reset.text("limits.jetstream.streams")))
                .containsExactly("100", "3", "100");
        for (String limit : List.of("streams", "consumers", "max_ack_pending")) {
            Answer zero = patch(tenant, account, Map.of("limits", Map.of("jetstream", Map.of(limit, 0))));
            assertThat(zero.text("invalid_parameters.0.field")).isEqualTo("limits.jetstream." + limit);
        }
    }

    @Test
    void limitsAreRaisedWhileTheBrokerCannotBeReached() {
        Tenant tenant = Tenant.signedUp(base, "raise");
        broker.unreachable(tenant.account());
        Object more = Map.of("limits", Map.of("connections", 500, "jetstream", Map.of("streams", 200)));
        assertThat(patch(tenant, tenant.accountPath(), more).text("limits.connections"))
                .isEqualTo("500");
        Object fewer = Map.of("limits", Map.of("jetstream", Map.of("streams", 2)));
        assertThat(patch(tenant, tenant.accountPath(), fewer).code()).isEqualTo("unavailable");
    }
}
