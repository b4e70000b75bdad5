package io.penstock.controlplane.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Subscription;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.activity.sample.AccountSummary;
import io.penstock.controlplane.activity.sample.Traffic;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.monitoring.history.Sampler;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Samples, lag and health, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealHistoryTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;
    private String account;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "sampled");
        api = tenant.api();
        account = tenant.accountPath();
        api.post(account + "/streams", Map.of("name", "JOBS", "subjects", List.of("jobs.>")));
    }

    @Test
    void countsTheTrafficOfClientsAndNotItsOwn() throws Exception {
        Instant began = Instant.now();
        sample();
        AccountSummary quiet = sample();
        assertThat(quiet.totals()).isEqualTo(Traffic.Counts.ZERO);
        assertThat(quiet.connections()).isZero();
        assertThat(api.get(account + "/onboarding").text("connected.done")).isEqualTo("false");
        assertThat(connectedSince(began)).doesNotContain(tenant.account());

        try (RealClient client = RealClient.of(tenant)) {
            for (int i = 0; i < 20; i++) {
                client.ask("jobs.a", "12345");
            }
            AccountSummary busy = sample();
            assertThat(busy.totals().messagesIn()).isEqualTo(20);
            assertThat(busy.totals().bytesIn()).isEqualTo(100);
            assertThat(busy.connections()).isOne();
        }
        assertThat(api.get(account + "/metrics/streams/JOBS").body().at("/metrics/messages_in/peak"))
                .anyMatch(peak -> peak.asDouble() > 0);
        Await.until(RealClient.PATIENCE, () -> connectedSince(began).contains(tenant.account()) ? true : null);
    }

    @Test
    void aNewAccountTakesAStreamAtOnceAndItsSamplesCountAsNoApiCalls() {
        String id = api.post("/v1/projects/" + tenant.project() + "/accounts", Map.of("name", "new"))
                .text("id");

        assertThat(api.post("/v1/accounts/" + id + "/streams", Map.of("name", "FIRST"))
                        .status())
                .isEqualTo(201);
        assertThat(bean(Samples.class)
                        .fresh(tenant.org(), id)
                        .usage()
                        .at("/api/total")
                        .asLong(-1))
                .isZero();
    }

    @Test
    void everyListAndPageGivesTheSameVerdict() throws Exception {
        String consumers = account + "/streams/JOBS/consumers";
        api.post(consumers, Map.of("name", "late", "filter_subjects", List.of("jobs.b", "jobs.c")));
        api.post(consumers, Map.of("name", "typo", "filter_subject", "jobs.A"));
        api.post(consumers, Map.of("name", "full", "max_ack_pending", 1, "ack_wait", "1h"));
        try (RealClient client = RealClient.of(tenant)) {
            List.of("jobs.a", "jobs.c", "jobs.b").forEach(subject -> client.ask(subject, "1"));
            Subscription inbox =
                    client.connection().subscribe(client.connection().createInbox());
            client.connection().publish("$JS.API.CONSUMER.MSG.NEXT.JOBS.full", inbox.getSubject(), new byte[] {'1'});
            assertThat(inbox.nextMessage(RealClient.PATIENCE)).isNotNull();
        }

        Instant before = Instant.now();
        Answer list = api.get(account + "/consumers");
        Instant after = Instant.now();

        JsonNode rows = list.body().path("data");
        assertThat(rows)
                .extracting(row -> row.path("name").asText() + " "
                        + row.path("lag_messages").asText() + " "
                        + row.at("/health/reason").asText())
                .containsExactly("full 3 ack_window_full", "late 2 nobody_pulling", "typo 0 filter_matches_nothing");
        for (int seq = 1; seq <= 2; seq++) {
            Instant stored = Instant.parse(
                    api.get(account + "/streams/JOBS/messages/" + seq).text("time"));
            assertThat(Math.round(rows.get(seq - 1).path("lag_seconds").asDouble() * 1000))
                    .isBetween(
                            Duration.between(stored, before).toMillis() - 1,
                            Duration.between(stored, after).toMillis() + 1);
        }
        assertThat(api.get(consumers + "/late?include_status=true").body().path("health"))
                .isEqualTo(rows.get(1).path("health"));
        assertThat(api.get(account + "/overview").text("consumers_needing_look_count"))
                .isEqualTo("3");
        assertThat(List.of(
                        api.get(account + "/stream-summaries").text("data.0.health.message"),
                        api.get(account + "/stream-summaries/JOBS").text("health.message")))
                .containsOnly("3 consumers need a look");

        assertThat(api.delete(account + "/streams/JOBS", "If-Match", "*").status())
                .isBetween(200, 204);
        assertThat(api.get(account + "/consumers").text("total")).isEqualTo("0");
        assertThat(api.get(account + "/stream-summaries").text("total")).isEqualTo("0");
    }

    private AccountSummary sample() {
        bean(Sampler.class).sampleNow(tenant.account());
        return bean(Samples.class)
                .latest(tenant.org(), tenant.account())
                .orElseThrow()
                .account();
    }

    private static List<String> connectedSince(Instant time) {
        return bean(AccountService.class)
                .connectedAccounts(
                        new AccountService.Reason(
                                "test", "read", UUID.randomUUID().toString()),
                        time)
                .accountIds();
    }
}
