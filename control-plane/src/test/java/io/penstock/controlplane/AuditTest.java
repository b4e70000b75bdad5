package io.penstock.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verification of the stored audit log. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class AuditTest extends ApiTest {
    @Test
    void verificationFindsAChangedAndARemovedEvent() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "chain");
        String org = "/v1/orgs/" + tenant.org();
        List.of("Köln", "b", "c").forEach(name -> tenant.api().patch(org, Map.of("name", name)));
        String path = org + "/audit-events/verification";
        Answer whole = tenant.api().get(path);
        assertThat(whole.body().path("broken_event_id").isNull()).isTrue();
        assertThat(whole.body().path("verified").asInt()).isGreaterThan(3);
        assertThat(tenant.api().get(path + "?after=2").body()).isEqualTo(whole.body());
        assertThat(tenant.api().get(path + "?after=999").status()).isEqualTo(400);

        String where = " where org_id = '" + tenant.org() + "' and seq = ";
        PostgresResource.force("update audit_event set actor_name = 'another'" + where + 3);
        assertThat(tenant.api().get(path).text("verified")).isEqualTo("2");
        PostgresResource.force("delete from audit_event" + where + 2);
        assertThat(tenant.api().get(path).text("verified")).isEqualTo("1");
        assertThat(tenant.api().get(path).text("broken_event_id")).startsWith("evt_");
    }
}
