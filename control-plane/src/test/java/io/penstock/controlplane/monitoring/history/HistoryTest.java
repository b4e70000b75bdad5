package io.penstock.controlplane.monitoring.history;

import static io.penstock.controlplane.activity.sample.Infos.stream;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.Infos;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.support.sql.Sql;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The queue, the rollups in PostgreSQL and their routes, with samples at chosen times. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class HistoryTest {
    @TestHTTPResource("/")
    URI base;

    @Inject
    SampleQueue queue;

    @Inject
    Recorder recorder;

    @Inject
    SampleStore store;

    @Inject
    Sampler sampler;

    @Inject
    Tenancy tenancy;

    @Inject
    Sql sql;

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.MINUTES);
    private Tenant tenant;
    private ApiClient api;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "history");
        api = tenant.api();
    }

    @Test
    void keepsThirtyDaysInABoundedNumberOfRows() {
        Instant busyFrom = now.minus(Duration.ofHours(7));
        for (Instant time = now.minus(Duration.ofDays(32)); time.isBefore(busyFrom); time = time.plusSeconds(7200)) {
            record(time, 0, 0);
        }
        for (long second = 0; second <= 7 * 3600; second += 120) {
            record(busyFrom.plusSeconds(second), 1, second * 5);
        }

        for (Resolution resolution : Resolution.values()) {
            long steps = resolution.kept().toSeconds() / resolution.seconds();
            long sinceExpiry = Resolution.TEN_MINUTES.seconds() / resolution.seconds();
            assertThat(count("history_bucket where step_seconds = " + resolution.seconds()))
                    .as(resolution.name())
                    .isBetween(1L, steps + sinceExpiry + 2);
        }
        assertThat(count("history_bucket where starts_at < now() - interval '30 days 3 hours'"))
                .isZero();
        Answer month = api.get(tenant.accountPath() + "/metrics?range=30d");
        assertThat(month.text("step_seconds")).isEqualTo("3600");
        assertThat(means(month, "storage_bytes").subList(0, 720)).containsOnly("1000.0");
        Answer hours = api.get(tenant.accountPath() + "/metrics?range=6h");
        assertThat(hours.text("step_seconds")).isEqualTo("60");
        assertThat(means(hours, "messages_in").subList(0, 350)).containsOnly("5.0");
        assertThat(api.get(tenant.accountPath() + "/metrics?range=24h").text("step_seconds"))
                .isEqualTo("600");
    }

    @Test
    void aLargeAccountIsListedFromItsSampleAndTellsOfTheBoundOnSeries() {
        record(
                now,
                1,
                0,
                IntStream.range(0, 300)
                        .mapToObj(i -> stream("S%03d".formatted(i), "{'state':{'bytes':" + i + "}}"))
                        .toArray(StreamSample[]::new));

        String list = tenant.accountPath() + "/stream-summaries?sort=-bytes&filter[text]= s2 &page[size]=60";
        Answer first = api.get(list);
        Answer second = api.get(list + "&page[after]=" + first.text("page.next"));
        assertThat(List.of(first.text("total"), first.text("sample.live"), first.text("data.0.name")))
                .containsExactly("100", "false", "S299");
        assertThat(second.body().path("data")).hasSize(40);
        assertThat(second.text("data.39.name")).isEqualTo("S200");

        Answer without = api.get(tenant.accountPath() + "/metrics/streams/S299");
        assertThat(without.text("recorded")).isEqualTo("false");
        assertThat(without.body().path("stream_series")).hasToString("{\"used\":100,\"limit\":100,\"reached\":true}");
        assertThat(api.get(tenant.accountPath() + "/metrics/streams/S000").text("recorded"))
                .isEqualTo("true");
    }

    @Test
    void anAccountThatOutgrowsTheQuickWorkersMovesToThoseOfLargeAccounts() {
        for (String name : List.of("A", "B")) {
            api.post(tenant.accountPath() + "/streams", Map.of("name", name, "subjects", List.of(name)));
        }

        sampler.sample(take(now), new SampleBounds(1, 1, 1, Duration.ofMinutes(1)));

        assertThat(count("sample_task where large and next_at <= now()")).isOne();
        assertThat(count("account_sample")).isZero();
        sampler.sampleNow(tenant.account());
        assertThat(count("history_series")).isEqualTo(3);
    }

    @Test
    void onlyTheHolderOfTheLeaseWrites() {
        SampleQueue.Task lost = take(now);
        assertThat(queue.take(tenant.account(), now.plusSeconds(1))).isEmpty();
        SampleQueue.Task holder = take(now.plus(Duration.ofMinutes(3)));

        assertThat(record(lost, sample(now, 1, 0))).isFalse();
        assertThat(count("account_sample")).isZero();
        assertThat(record(holder, sample(now, 1, 0))).isTrue();
    }

    @Test
    void aWorkerLeasesOneAccountHoweverManyAreDue() {
        Tenant.signedUp(base, "due");
        Instant later = now.plus(Duration.ofHours(2));

        SampleQueue.Task task = queue.take(false, later).orElseThrow();

        List<String> leased = tenancy.worker(() ->
                sql.list("select account_id from sample_task where leased_until = ?1", Sql.TEXT, task.leasedUntil()));
        assertThat(leased).singleElement().isEqualTo(task.accountId());
    }

    @Test
    void anIdleAccountRestsUntilAClientConnects() {
        record(now.minus(Duration.ofDays(1)), 0, 0);
        record(now.minus(Duration.ofMinutes(5)), 0, 0);
        assertThat(count("sample_task where next_at < now() + interval '50 minutes'"))
                .isZero();

        queue.connected(List.of(tenant.account()), now, now.plusSeconds(60));

        assertThat(count("sample_task where next_at <= now()")).isOne();
        assertThat(take(now).quietUntil()).contains(now);
    }

    @Test
    void aTokenScrapesWhatItsScopesAllowOfItsOwnProject() {
        record(now, 3, 0, stream("ORDERS", "{'state':{'messages':5}}"));
        String path = "/v1/projects/" + tenant.project() + "/openmetrics";

        Answer full =
                bearer(tenant.token("viewer", "accounts:read", "streams:read")).get(path);
        Answer narrow = bearer(tenant.token("viewer", "accounts:read")).get(path);

        assertThat(full.raw().body()).contains("stream=\"ORDERS\"} 5.0");
        assertThat(narrow.raw().body()).contains("penstock_account_connections").doesNotContain("ORDERS");
        Tenant other = Tenant.signedUp(base, "neighbour");
        assertThat(other.api().get(path).status()).isEqualTo(404);
        for (String table : List.of("account_sample", "history_series", "history_bucket")) {
            assertThat(count(tenant, table)).isPositive();
            assertThat(count(other, table)).isZero();
        }
    }

    @Test
    void refusesBadQueriesByName() {
        Map.of(
                        "/metrics?range=31d", "range",
                        "/metrics?range=1,5h", "range",
                        "/metrics?range=1h&from=2026-12-01", "range",
                        "/metrics?from=yesterday", "from",
                        "/metrics?from=2999-01-01", "from",
                        "/metrics?to=2001-01-01", "to",
                        "/consumers?sort=speed", "sort",
                        "/consumers?filter[health]=sick", "filter[health]",
                        "/stream-summaries?filter[view]=some", "filter[view]")
                .forEach((query, field) -> assertThat(
                                api.get(tenant.accountPath() + query).text("invalid_parameters.0.field"))
                        .as(query)
                        .isEqualTo(field));
    }

    private ApiClient bearer(String token) {
        return ApiClient.withToken(base, token);
    }

    private SampleQueue.Task take(Instant time) {
        return queue.take(tenant.account(), time).orElseThrow();
    }

    private void record(Instant time, long connections, long messages, StreamSample... streams) {
        assertThat(record(take(time), sample(time, connections, messages, streams)))
                .isTrue();
    }

    private static Sample sample(Instant time, long connections, long messages, StreamSample... streams) {
        return Infos.sample(time, List.of(Infos.node("a", Instant.EPOCH, connections, messages)), streams);
    }

    private static List<String> means(Answer answer, String metric) {
        return answer.body()
                .at("/metrics/" + metric + "/mean")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private long count(String from) {
        return count(tenant, from);
    }

    private long count(Tenant as, String from) {
        return tenancy.runAs(as.org(), _ -> sql.one("select count(*) from " + from, Sql.LONG));
    }

    private boolean record(SampleQueue.Task task, Sample sample) {
        Optional<StoredSample> stored = tenancy.runAs(task.orgId(), _ -> store.find(task.accountId()));
        return recorder.record(task, stored, sample, Duration.ZERO);
    }
}
