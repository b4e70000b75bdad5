package io.penstock.controlplane.provisioning.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.testkit.ServerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.junit.jupiter.api.Test;

class ShareMigrationTest {
    private static final String TENANT = """
            insert into organization values ('org_1', 'o', 'active', 0, now(), now());
            insert into project (id, org_id, name, version, created_at, updated_at) values ('proj_1', 'org_1', 'p', 0, now(), now());
            insert into account (id, org_id, project_id, name, public_key, state, limits, desired_generation, observed_generation,
              sync_state, sync_since, version, created_at, updated_at)
              values ('acct_1', 'org_1', 'proj_1', 'a', 'A', 'active', '{}', 3, 3, 'synced', now(), 0, now(), now());
            """;
    private static final String GRANTS = """
            delete from due_task;
            update organization set sso_issuer = 'https://accounts.google.com';
            insert into stream_share (id, org_id, account_id, stream, target_public_key, state, exporter_public_key, exporter_name,
              api_token, deliver_token, version, created_at, updated_at)
              select 'sshr_' || s, 'org_1', 'acct_1', s, 'B', 'accepted', 'A', 'o', '', '', 0, now(), now() from unnest(array['S', 'T']) s;
            """;

    @Test
    void everyShareAndProviderOfTheLastReleaseIsCheckedAndOnlyTheOwnerBindsAShare() throws Exception {
        try (EmbeddedPostgres database = EmbeddedPostgres.builder()
                        .setPort(ServerProcess.freePort())
                        .setPGStartupWait(Duration.ofMinutes(2))
                        .start();
                Connection admin = database.getPostgresDatabase().getConnection();
                Statement statement = admin.createStatement()) {
            statement.execute(PostgresResource.roles());
            FluentConfiguration flyway = Flyway.configure()
                    .dataSource(
                            database.getJdbcUrl(PostgresResource.OWNER, "postgres"),
                            PostgresResource.OWNER,
                            PostgresResource.PASSWORD)
                    .schemas("control_plane")
                    .createSchemas(false)
                    .placeholders(Map.of("app_role", PostgresResource.APP));
            flyway.target("1").load().migrate();
            statement.execute("set search_path = control_plane;" + TENANT);
            flyway.target("640").load().migrate();
            statement.execute(GRANTS);

            flyway.target("661").load().migrate();

            try (ResultSet tasks =
                    statement.executeQuery("select string_agg(kind || ' ' || ref, ',' order by ref) from due_task")) {
                assertThat(tasks.next()).isTrue();
                assertThat(tasks.getString(1).split(",", -1))
                        .contains(
                                "account.sign acct_1",
                                "sso.check org_1",
                                "stream_share.bind sshr_S",
                                "stream_share.bind sshr_T");
            }
            statement.execute("set app.org_id = 'org_2'");
            assertThatThrownBy(() -> statement.execute("update stream_share set stream_birth = '1'"))
                    .hasMessageContaining("only the owner");
        }
    }
}
