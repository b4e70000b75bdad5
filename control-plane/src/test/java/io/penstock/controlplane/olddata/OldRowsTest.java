package io.penstock.controlplane.olddata;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.testkit.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.core.api.output.MigrateResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Rows in the forms that releases up to 0.6.0 wrote: before the migrations, and afterwards as a replica of 0.6.0 does. */
class OldRowsTest {
    private static final long GIB = 1L << 30;
    private static final long MIB = 1L << 20;
    private static final String CONDITION =
            "{\"findings\":[%s],\"metric\":null,\"stream\":%s,\"consumer\":null,\"below\":false,\"duration\":\"0s\"%s}";
    private static final String PLAIN = CONDITION.formatted("\"no_byte_limit\"", "\"a,\\\"full\\\":{}\"", "");
    private static final String STUCK = CONDITION.formatted("\"consumer_stuck\"", null, "");
    private static final String BOTH = CONDITION.formatted("\"consumer_stuck\",\"no_standby\"", null, "");

    private static EmbeddedPostgres database;
    private static Connection admin;

    @BeforeAll
    static void migrate() throws Exception {
        database = EmbeddedPostgres.builder()
                .setPort(ServerProcess.freePort())
                .setPGStartupWait(Duration.ofMinutes(2))
                .start();
        admin = database.getPostgresDatabase().getConnection();
        run(PostgresResource.roles());
        FluentConfiguration flyway = Flyway.configure()
                .dataSource(
                        database.getJdbcUrl(PostgresResource.OWNER, "postgres"),
                        PostgresResource.OWNER,
                        PostgresResource.PASSWORD)
                .schemas("control_plane")
                .createSchemas(false)
                .placeholders(Map.of("app_role", PostgresResource.APP));
        flyway.target("1").load().migrate();
        run("""
                set search_path = control_plane;
                insert into organization values ('org_1', 'o', 'active', 0, now(), now());
                insert into project (id, org_id, name, version, created_at, updated_at)
                  values ('proj_1', 'org_1', 'p', 0, now(), now())""");
        String usual = jetStream(10 * GIB, 256 * MIB, 100, 1000);
        account("usual", 100, usual, null);
        account("quarter", 25, jetStream(10 * GIB / 4, 64 * MIB, 25, 250), null);
        account("own", 7, jetStream(-1, 256 * MIB, 0, 1000), null);
        account("off", 100, jetStream(0, 0, 100, 1000), null);
        account(
                "tiers",
                100,
                null,
                "{\"R1\":%s,\"R3\":%s}"
                        .formatted(jetStream(4 * GIB, 256 * MIB, 101, 500), jetStream(2 * GIB, 256 * MIB, -1, 500)));
        account("recent", 7, usual, null);
        flyway.target("640").load().migrate();
        run("update account set pooled = true where id = 'quarter'");
        run("update account set chosen_limits = 'streams', archive_bytes = 5, plan_tags = 't' where id = 'recent'");
        writeInLayers("usual");

        flyway.target("695").load().migrate();
        migrateBesideATransaction(flyway.target("latest").load());

        writeInLayers("own");
    }

    /** A running replica uses the tables in another order than the migrations. Neither may end in a deadlock. */
    private static void migrateBesideATransaction(Flyway flyway) throws Exception {
        admin.setAutoCommit(false);
        run("select from notification_channel");
        CompletableFuture<MigrateResult> migrated = CompletableFuture.supplyAsync(flyway::migrate);
        var _ = Await.until(Duration.ofMinutes(1), () -> migrated.isDone() || waitsForALock() ? migrated : null);
        run("update alert_rule set name = name; update advisor_state set omitted = 0");
        admin.setAutoCommit(true);
        assertThat(migrated.join().success).isTrue();
    }

    private static boolean waitsForALock() {
        try {
            return !column("select mode from pg_locks where not granted").isEmpty();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        database.close();
    }

    private static String jetStream(long storage, long memory, long streams, long consumers) {
        return """
                {"memory_bytes":%d,"storage_bytes":%d,"streams":%d,"consumers":%d,"max_ack_pending":20000,\
                "memory_max_stream_bytes":-1,"storage_max_stream_bytes":-1,"max_bytes_required":false}""".formatted(memory, storage, streams, consumers);
    }

    private static void account(String id, int connections, String jetStream, String tiers) throws SQLException {
        run("""
                insert into account (id, org_id, project_id, name, public_key, state, limits, desired_generation,
                  observed_generation, sync_state, sync_since, version, created_at, updated_at)
                values ('%1$s', 'org_1', 'proj_1', '%1$s', '%1$s', 'active', '{"connections":%2$d,"leaf_nodes":4,\
                "subscriptions":10000,"payload_bytes":1048576,"imports":20,"exports":20,"jetstream":%3$s,"tiers":%4$s}',
                  3, 3, 'synced', now(), 0, now(), now())""".formatted(id, connections, jetStream, tiers));
    }

    private static void writeInLayers(String account) throws SQLException {
        run("""
                insert into advisor_state (id, org_id, settings, complete, omitted, trends, findings)
                  values ('%1$s', 'org_1', '{}', false, 0, '{}', '[]');
                update advisor_state set findings = '[{"a":"\\u0000"},{"b":[]}]', incidents = '[{"c":1}]',
                  latest_findings = '[{"by":"a@b.test"}]' where id = '%1$s';
                insert into notification_channel (id, org_id, name, type, format, target, enabled, confirmed, version,
                    created_at, updated_at)
                  select '%1$s' || n, 'org_1', '%1$s' || n, type, format, '', true, true, 0, now(), now()
                  from (values (1, 'EMAIL', null), (2, 'WEBHOOK', null), (3, 'WEBHOOK', 'SLACK'),
                    (4, 'WEBHOOK', 'PAGERDUTY')) given (n, type, format)""".formatted(account));
        List<String> conditions = List.of(
                PLAIN,
                CONDITION.formatted("", "\".\"", ",\"whole\":" + STUCK),
                CONDITION.formatted("", "\".\"", ",\"full\":" + STUCK),
                CONDITION.formatted("", "\".\"", ",\"full\":" + STUCK + ",\"latest\":" + BOTH));
        for (int i = 0; i < conditions.size(); i++) {
            run(
                    "insert into alert_rule values ('%1$s%2$d', 'org_1', '%1$s', '%2$d', true, '%3$s', '{}', 0, now(), now())"
                            .formatted(account, i, conditions.get(i)));
        }
    }

    @Test
    void findingsAreInOneColumn() throws SQLException {
        assertThat(column("select findings || incidents || new_findings || latest_findings from advisor_state"))
                .hasSize(2)
                .containsOnly("[{\"a\":\"\\u0000\"},{\"b\":[]},{\"c\":1},{\"by\":\"a@b.test\"}][][][]");
    }

    @Test
    void aRuleIsItsWholeCondition() throws SQLException {
        assertThat(column("select condition from alert_rule order by id"))
                .containsExactly(PLAIN, STUCK, STUCK, BOTH, PLAIN, STUCK, STUCK, BOTH);
    }

    @Test
    void aChannelsFormatIsItsType() throws SQLException {
        assertThat(column("select string_agg(concat(type, format), ' ' order by id) from notification_channel"
                        + " group by left(id, 3)"))
                .hasSize(2)
                .containsOnly("EMAIL WEBHOOK SLACK PAGERDUTY");
    }

    @Test
    void accountsGetTheValuesThatTheirNullColumnsStoodFor() throws SQLException {
        assertThat(column("select concat_ws('|', id, archive_bytes, plan_tags, chosen_limits) from account"))
                .containsExactlyInAnyOrder(
                        "usual|-1||",
                        "quarter|0||",
                        "own|-1||connections,storage_bytes,streams",
                        "off|-1||consumers,max_ack_pending,memory_bytes,storage_bytes,streams",
                        "tiers|-1||memory_bytes,streams",
                        "recent|5|t|streams");
    }

    private static void run(String statements) throws SQLException {
        try (Statement statement = admin.createStatement()) {
            statement.execute(statements);
        }
    }

    private static List<String> column(String query) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = admin.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
