package io.penstock.controlplane.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.penstock.controlplane.tenants.plan.Entitlement;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.testkit.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Test;

/** A database of the first version with a tenant in it, brought to the present one. */
class MigrationTest {
    private static final List<String> TENANT = List.of(
            "insert into organization values ('org_1', 'o', 'active', 0, now(), now())",
            "insert into app_user values ('usrp_1', 'sub', 'a@b.test', 'a', now(), now())",
            "insert into membership values ('org_1', 'usrp_1', 'owner', now())",
            "insert into project (id, org_id, name, version, created_at, updated_at) values ('proj_1', 'org_1', 'p', 0, now(), now())",
            "insert into account (id, org_id, project_id, name, public_key, state, limits, desired_generation, observed_generation,"
                    + " sync_state, sync_since, version, created_at, updated_at) values ('acct_1', 'org_1', 'proj_1', 'a', 'A',"
                    + " 'active', '{}', 3, 3, 'synced', now(), 0, now(), now())",
            "insert into signing_key_group (id, org_id, account_id, name, description, template, desired_generation,"
                    + " observed_generation, sync_state, sync_since, version, created_at, updated_at) values"
                    + " ('skg_1', 'org_1', 'acct_1', 'default', '', '{}', 1, 1, 'synced', now(), 0, now(), now())",
            "insert into broker_user (id, org_id, account_id, group_id, name, state, version, created_at, updated_at) values"
                    + " ('usr_1', 'org_1', 'acct_1', 'skg_1', 'app', 'active', 0, now(), now())",
            "insert into issuance (id, org_id, account_id, user_id, user_name, group_id, state, channel, issued_by, issued_at)"
                    + " values ('iss_1', 'org_1', 'acct_1', 'usr_1', 'app', 'skg_1', 'issued', 'console', 'a', now())",
            "insert into resource_locator (id, org_id) values ('proj_1', 'org_1'), ('acct_1', 'org_1'), ('skg_1', 'org_1'),"
                    + " ('usr_1', 'org_1')");

    /** Only {@code usrp_1} is still a member. The last one was sent after its address had joined. */
    private static final String INVITATIONS = """
            insert into invitation (id, org_id, email, role, state, secret_hash, inviter_id, inviter_name, sent_count,
                last_sent_at, created_at, expires_at, accepted_at, accepted_by, version)
              select id, 'org_1', email, role, state, id, 'usrp_1', 'a', 1, now() + days * interval '1 day', now(), now(),
                case state when 'accepted' then now() end, person, 0
              from (values
                ('joined', 'a@b.test', 'owner', 'accepted', -1, 'usrp_1'), ('of_member', 'a@b.test', 'admin', 'pending', -1, null),
                ('removed', 'c@b.test', 'viewer', 'accepted', -1, 'usrp_2'), ('left_over', 'c@b.test', 'admin', 'pending', -1, null),
                ('of_deleted', 'd@b.test', 'viewer', 'accepted', -1, 'usrp_3'),
                ('anew', 'c@b.test', 'developer', 'pending', 1, null)) given (id, email, role, state, days, person)
            """;

    /** Only the first retries each message by itself. */
    private static final String WEBHOOKS = """
            insert into connector (id, org_id, account_id, name, stream, region, definition, secrets, paused, account_stopped)
              select id, 'org_1', 'acct_1', id, 'A', '', json_build_object('on_error', on_error,
                'webhook', json_build_object('concurrency', concurrency))::text, '{}', false, false
              from (values ('jobs', 'dead_letter', 2), ('ordered', 'dead_letter', 1), ('stalling', 'stall', 2))
                given (id, on_error, concurrency)
            """;

    @Test
    void tenantOfTheFirstVersionKeepsEverythingAndIsSentToTheBrokerAgain() throws Exception {
        try (EmbeddedPostgres database = EmbeddedPostgres.builder()
                        .setPort(ServerProcess.freePort())
                        .setPGStartupWait(Duration.ofMinutes(2))
                        .start();
                Connection admin = database.getPostgresDatabase().getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute(PostgresResource.roles());
            String url = database.getJdbcUrl(PostgresResource.OWNER, "postgres");
            flyway(url).target("1").load().migrate();
            statement.execute("set search_path = control_plane");
            for (String row : TENANT) {
                statement.execute(row);
            }

            flyway(url).target("51").load().migrate();
            statement.execute("insert into stream_record (account_id, name, org_id, deletion_protection)"
                    + " values ('acct_1', 'A', 'org_1', true), ('acct_1', 'B', 'org_1', true)");
            flyway(url).target("610").load().migrate();
            statement.execute("update account set onboarding_dismissed_at = now()");
            assertThat(statement.executeUpdate("delete from due_task where kind = 'account.sign'"))
                    .isEqualTo(1);
            statement.execute("update signing_key_group set template = '{\"presets\":[{\"kind\":\"inbox\"}]}'");
            statement.execute("update broker_user set tags = 'id:K7Qz'");
            statement.execute(INVITATIONS);
            statement.execute(WEBHOOKS);
            statement.execute("insert into app_user (id, sub, email, name, created_at, last_login_at, deleted_at)"
                    + " values ('usrp_3', 'gone', 'usrp_3@deleted.invalid', 'Deleted person', now(), now(), now())");
            flyway(url).load().migrate();
            assertThat(one(statement, "select principal_id from onboarding_dismissal"))
                    .isEqualTo("usrp_1");
            assertThat(one(statement, "select string_agg(id, ',') from invitation where state = 'revoked'"))
                    .isEqualTo("left_over");
            assertThat(one(statement, "select email from invitation where id = 'of_deleted'"))
                    .endsWith("@deleted.invalid");
            assertThat(one(statement, "select string_agg(kind || ' ' || ref, ',' order by kind) from due_task"))
                    .isEqualTo(
                            "account.sign acct_1,connector.cleanup jobs/A,issuance.check_id iss_1,streams.protect acct_1");
            Entitlement entitlement = new ObjectMapper()
                    .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .readValue(one(statement, "select document from entitlement"), Entitlement.class);
            assertThat(entitlement.plan().key()).isEqualTo("unlimited");
            assertThat(entitlement.limits().values()).containsOnly(-1L);
            assertThat(one(statement, "select org_id from directory_task where changed and due_at <= now()"))
                    .isEqualTo("org_1");
            assertThat(one(statement, "select min_replicas::text from project")).isEqualTo("1");

            assertThat(one(statement, "select desired_generation || sync_state from account"))
                    .isEqualTo("5syncing");
            assertThat(one(statement, "select account_id from sync_task")).isEqualTo("acct_1");
            assertThat(one(statement, "select project_id from resource_locator where id = 'iss_1'"))
                    .isEqualTo("proj_1");
            assertThat(one(statement, "select environment from project")).isEqualTo("development");
            assertThat(one(statement, "select disabled::text from broker_user")).isEqualTo("false");
            assertThat(one(
                            statement,
                            "select count(*)::text from pg_class c join pg_namespace n on n.oid = c.relnamespace"
                                    + " where n.nspname = 'control_plane' and relname in ('account', 'issuance', 'sync_task',"
                                    + " 'resource_locator') and relforcerowsecurity"))
                    .isEqualTo("4");
        }
    }

    private static FluentConfiguration flyway(String url) {
        return Flyway.configure()
                .dataSource(url, PostgresResource.OWNER, PostgresResource.PASSWORD)
                .schemas("control_plane")
                .createSchemas(false)
                .outOfOrder(true)
                .placeholders(Map.of("app_role", PostgresResource.APP))
                .locations("classpath:db/migration");
    }

    private static String one(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }
}
