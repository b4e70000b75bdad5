package io.penstock.billing.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.JetStream;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.penstock.billing.metering.TestingUsageReporter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.claims.TestingNatsServer;
import io.penstock.testkit.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code ./penstock bench billing}: the monthly run and the intake of the packaged service, with its scheduler, a
 * PostgreSQL that syncs its commits, and a real node. Wrong invoices or totals fail it; times are only printed.
 */
@Tag("bench")
@SuppressWarnings("try") // Closing a client may be interrupted; the run then fails anyway.
class BillingBench {
    private static final Path NODE = Path.of("..", "data-plane", "server", "target", "dist", "nats-server");
    private static final Path LOG = Path.of("target", "bench-billing.log");
    private static final String PASSWORD = "bench-only";
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final int NODES = 3;
    private static final int ACCOUNTS_A_REPORT = 500;
    private static final int SAMPLES_AN_ACCOUNT = 10 * NODES;

    @TempDir
    Path folder;

    private record Result(long runMillis, long runMebibytes, long samplesPerSecond, long peakMebibytes) {}

    @Test
    void monthlyRunAndIntake() throws Exception {
        int most = Integer.getInteger("bench.accounts", 10_000);
        Files.deleteIfExists(LOG);
        System.out.printf("Billing's log is %s%n", LOG.toAbsolutePath());
        Result small = measure(most / 10);
        Result large = measure(most);
        System.out.printf(
                "%n%9s %12s %14s %18s %20s%n",
                "accounts", "monthly run", "peak resident", "intake", "peak with intake");
        print(most / 10, small);
        print(most, large);
        System.out.printf(
                "%n10 times the accounts took %s times as long.%n",
                BigDecimal.valueOf(large.runMillis())
                        .divide(BigDecimal.valueOf(small.runMillis()), 1, RoundingMode.HALF_UP));
        System.out.printf("Targets for 10,000 accounts: 300 s, 512 MiB, at most 10 times as long, 2,778 samples/s.%n");
    }

    private static void print(int accounts, Result result) {
        System.out.printf(
                "%9d %10s s %10d MiB %8d samples/s %16d MiB%n",
                accounts,
                BigDecimal.valueOf(result.runMillis() / 100, 1),
                result.runMebibytes(),
                result.samplesPerSecond(),
                result.peakMebibytes());
    }

    private Result measure(int accounts) throws Exception {
        Path home = Files.createDirectory(folder.resolve("accounts-" + accounts));
        Workload workload =
                new Workload(accounts, BillingPeriod.of(Instant.now()).next());
        try (EmbeddedPostgres postgres = startPostgres();
                Connection database = postgres.getPostgresDatabase().getConnection();
                TestingSurroundings surroundings = new TestingSurroundings();
                TestingNatsServer node = TestingNatsServer.start(
                        NODE.toAbsolutePath(),
                        TestingNatsServer.freePort(),
                        home,
                        "jetstream { store_dir: \"" + home.resolve("store") + "\" }");
                var client = Nats.connect(node.url())) {
            assertThat(number(database, "select current_setting('fsync')::boolean::integer"))
                    .isOne();
            execute(
                    database,
                    Files.readString(Path.of("src/main/sql/roles.sql"))
                            .replaceAll(":'\\w+_password'", "'" + PASSWORD + "'"));
            createStream(client);
            Map<String, String> settings = settings(postgres, surroundings, node);

            System.out.printf("%d accounts: subscribing%n", accounts);
            try (BillingProcess billing = new BillingProcess(settings, LOG)) {
                moveClock(billing, workload.month().start());
                IntStream.range(0, accounts)
                        .parallel()
                        .forEach(i -> billing.api()
                                .put("/orgs/" + Workload.org(i), workload.directoryEntry(i))
                                .expect(204));
            }
            System.out.printf("%d accounts: storing %d hours of usage%n", accounts, accounts * workload.hours());
            seed(database, workload);
            try (BillingProcess billing = new BillingProcess(settings, LOG)) {
                long runMillis = closeMonth(billing, database, workload);
                long runMebibytes = billing.peakMebibytes();
                long rate = intake(billing, database, client, workload);
                return new Result(runMillis, runMebibytes, rate, billing.peakMebibytes());
            }
        }
    }

    private static EmbeddedPostgres startPostgres() throws IOException {
        return EmbeddedPostgres.builder()
                .setPort(ServerProcess.freePort())
                .setPGStartupWait(Duration.ofMinutes(2))
                .setServerConfig("fsync", "on")
                .setServerConfig("synchronous_commit", "on")
                .setServerConfig("shared_buffers", "64MB")
                .start();
    }

    private static Map<String, String> settings(
            EmbeddedPostgres postgres, TestingSurroundings surroundings, TestingNatsServer node) {
        String secret = ConfigProvider.getConfig().getValue("penstock.statement.secret", String.class);
        return Map.of(
                "quarkus.datasource.jdbc.url",
                "jdbc:postgresql://127.0.0.1:" + postgres.getPort() + "/postgres",
                "quarkus.datasource.password",
                PASSWORD,
                "quarkus.flyway.password",
                PASSWORD,
                "quarkus.mailer.port",
                Integer.toString(surroundings.smtpPort()),
                "penstock.statement.secret",
                secret,
                "penstock.account-service.url",
                surroundings.accountServiceUrl(),
                "penstock.account-service.secret",
                secret,
                "penstock.broker.urls",
                node.url(),
                "penstock.catalog.file",
                Path.of("plans.yaml").toAbsolutePath().toString(),
                "penstock.clock.movable",
                "true");
    }

    private static void createStream(io.nats.client.Connection client) {
        StreamConfiguration stream = StreamConfiguration.builder()
                .name("USAGE")
                .subjects("usage.>")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .build();
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> client.jetStreamManagement().addStream(stream) != null);
    }

    /** The index is built afterwards, which is several times quicker than keeping it up to date. */
    private static void seed(Connection database, Workload workload) throws SQLException {
        execute(database, "alter table billing.usage_hour drop constraint usage_hour_pkey");
        for (long hour = 0; hour < workload.hours(); hour++) {
            execute(database, workload.insertHour(hour));
        }
        execute(
                database,
                "alter table billing.usage_hour add primary key (org_id, hour, account_id, project_id, after_cut_off)");
        execute(database, "vacuum analyze");
        execute(database, "checkpoint");
    }

    /** Returns the milliseconds from the end of the collection window to the last invoice. */
    private static long closeMonth(BillingProcess billing, Connection database, Workload workload) throws SQLException {
        System.out.printf("%d accounts: closing the month%n", workload.accounts());
        long start = System.nanoTime();
        moveClock(billing, MonthClose.dueAt(workload.month()));
        String open = "select count(*) from billing.subscription where open_month = '"
                + workload.month().start() + "'";
        awaitNumber(billing, database, open, 0);
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        assertThat(number(database, "select count(*) from billing.invoice"))
                .as("invoices")
                .isEqualTo(workload.accounts());
        assertThat(number(database, "select sum(total) from billing.invoice"))
                .as("their sum in cents, by the prices of the shipped plans.yaml")
                .isEqualTo(workload.expectedCents());
        System.out.printf(
                "%d accounts: as many invoices, for the expected %d cents%n",
                workload.accounts(), workload.expectedCents());
        return millis;
    }

    /** Returns samples a second, from the first report published to the last one in the hours. */
    private static long intake(
            BillingProcess billing, Connection database, io.nats.client.Connection client, Workload workload)
            throws Exception {
        List<String> keys = IntStream.range(0, workload.accounts())
                .mapToObj(Workload::publicKey)
                .toList();
        List<TestingUsageReporter> nodes = IntStream.range(0, NODES)
                .mapToObj(_ -> new TestingUsageReporter(Instant.now()))
                .toList();
        List<byte[]> reports = new ArrayList<>();
        Instant first = Instant.now();
        for (int sample = 0; sample < SAMPLES_AN_ACCOUNT; sample++) {
            long round = sample / NODES;
            Instant from = first.plusSeconds(5 * round);
            for (int i = 0; i < keys.size(); i += ACCOUNTS_A_REPORT) {
                List<String> part = keys.subList(i, Math.min(i + ACCOUNTS_A_REPORT, keys.size()));
                reports.add(nodes.get(sample % NODES).report(part, from, from.plusSeconds(5), round + 1, 2));
            }
        }
        JetStream stream = client.jetStream(
                JetStreamOptions.builder().requestTimeout(Duration.ofMinutes(1)).build());
        long samples = (long) SAMPLES_AN_ACCOUNT * keys.size();
        long start = System.nanoTime();
        for (byte[] report : reports) {
            stream.publish("usage.bench", report);
        }
        // Each sample adds one byte of egress.
        awaitNumber(billing, database, "select sum(egress_bytes) from billing.usage_org", samples);
        return samples * 1_000_000_000L / (System.nanoTime() - start);
    }

    private static void moveClock(BillingProcess billing, Instant to) {
        billing.api().post("/clock", "{\"to\":\"" + to + "\"}").expect(200);
    }

    private static void awaitNumber(BillingProcess billing, Connection database, String query, long expected) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .failFast(billing::requireAlive)
                .until(() -> number(database, query) == expected);
    }

    private static long number(Connection database, String query) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }

    private static void execute(Connection database, String command) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(command);
        }
    }
}
