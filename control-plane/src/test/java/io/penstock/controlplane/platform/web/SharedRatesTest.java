package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.support.sql.Sql;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas share the database. The bucket has 20 tokens and gains one in 5 s, so the margins allow for a slow machine. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SharedRatesTest {
    private static final RateLimits.Kind KIND = RateLimits.Kind.ANONYMOUS;

    private final String caller = UUID.randomUUID().toString();

    @TestHTTPResource("/")
    URI base;

    private record Replica(RateLimits limits, SharedRates shared) {
        static Replica start() {
            Clock stopped = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
            RateLimits limits = new RateLimits(stopped, 1);
            return new Replica(
                    limits,
                    new SharedRates(
                            limits,
                            CDI.current().select(Tenancy.class).get(),
                            CDI.current().select(Sql.class).get(),
                            stopped));
        }

        long admits(String caller, int calls) {
            return IntStream.range(0, calls)
                    .filter(_ -> limits.take(caller, KIND) >= 0)
                    .count();
        }

        Replica exchange() {
            shared.exchange();
            return this;
        }
    }

    @Test
    void useOnOneReplicaCountsOnAnother() {
        Replica one = Replica.start();
        assertThat(one.admits(caller, 30)).isEqualTo(20);
        one.exchange();

        Replica two = Replica.start().exchange();
        assertThat(two.admits(caller, 30)).isLessThan(10);
        assertThat(two.admits("other-" + caller, 30)).isEqualTo(20);
    }

    @Test
    void ownUseCountsOnce() {
        Replica one = Replica.start();
        one.admits(caller, 10);
        assertThat(one.exchange().exchange().admits(caller, 30)).isEqualTo(10);
    }

    @Test
    void concurrentExchangesAddUpToABoundedOverdraft() {
        List<Replica> replicas = Stream.generate(Replica::start).limit(4).toList();
        replicas.forEach(replica -> replica.admits(caller, 20));
        replicas.stream()
                .map(replica -> CompletableFuture.runAsync(replica::exchange, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(Replica.start().exchange().limits().take(caller, KIND)).isBetween(-13.0, -2.0);
    }

    @Test
    void replicaCountsAloneWhileTheDatabaseIsAway() throws SQLException {
        Replica one = Replica.start();
        one.admits(caller, 5);
        try (Connection owner = PostgresResource.connect(PostgresResource.OWNER)) {
            owner.setAutoCommit(false);
            owner.createStatement().execute("lock table rate_bucket in access exclusive mode");
            assertThat(one.exchange().admits(caller, 30)).isEqualTo(15);
        }
        one.exchange();
        assertThat(Replica.start().exchange().admits(caller, 30)).isBetween(5L, 15L);
    }

    @Test
    void batchIsBoundedAndFullBucketsAreRemoved() throws SQLException {
        Replica one = Replica.start();
        IntStream.range(0, SharedRates.BATCH + 10).forEach(n -> one.admits(caller + n, 10));
        one.admits(caller, 20);
        one.exchange();

        assertThat(rows("caller = '" + caller + "'")).isOne();
        String ours = "caller like '" + caller + "%'";
        assertThat(PostgresResource.force("update rate_bucket set full_at = now() - interval '1 minute' where " + ours))
                .isEqualTo(SharedRates.BATCH);
        Await.until(Duration.ofSeconds(60), () -> rows(ours) == 0 ? true : null);
    }

    @Test
    void runningApplicationRefusesWhatAnotherReplicaHasUsedUp() throws SQLException {
        ApiClient api = new ApiClient(base).signIn(caller, caller + "@rates.test");
        String user = api.get("/v1/me").text("user.id");
        PostgresResource.force("insert into rate_bucket values ('" + user + "', 'READ', now() + interval '1 minute'),"
                + " ('" + user + "', 'OF_A_LATER_RELEASE', now() + interval '1 minute')"
                + " on conflict (caller, kind) do update set full_at = excluded.full_at");

        ApiClient.Answer refused = Await.until(Duration.ofSeconds(50), () -> {
            ApiClient.Answer answer = api.get("/v1/me");
            return answer.status() == 429 ? answer : null;
        });
        assertThat(Long.parseLong(refused.header("Retry-After"))).isBetween(1L, 60L);
    }

    private static int rows(String where) {
        try {
            return PostgresResource.force("update rate_bucket set kind = kind where " + where);
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
