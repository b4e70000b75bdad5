package io.penstock.controlplane.provisioning;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The task that a migration queues for each account. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SignAgainTest extends ApiTest {
    @Test
    void theAccountReachesTheBrokerInANewGeneration() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "again");
        long before = generation(tenant, "desired");
        PostgresResource.force("insert into due_task select 'account.sign', id, org_id, id, 0, now() from account"
                + " where id = '" + tenant.account() + "'");
        Await.until(Duration.ofSeconds(60), () -> generation(tenant, "observed") > before ? tenant : null);
    }

    private static long generation(Tenant tenant, String which) {
        return Long.parseLong(tenant.api().get(tenant.accountPath()).text("sync." + which + "_generation"));
    }
}
