package io.penstock.controlplane.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Instant;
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

    @Test
    void theListIsPagedAndFilteredByTime() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "times");
        String events = "/v1/orgs/" + tenant.org() + "/audit-events";
        PostgresResource.force(
                "update audit_event set time = timestamptz '2020-01-01 00:00Z' + seq * interval '1 second' where org_id = '"
                        + tenant.org() + "'");

        Answer second = tenant.api()
                .get(events + "?filter[time][gte]=2020-01-01T00:00:02Z&filter[time][lt]=2020-01-01T00:00:03Z");
        assertThat(second.body().findValuesAsText("time").stream().map(Instant::parse))
                .containsExactly(Instant.parse("2020-01-01T00:00:02Z"));

        String early = events + "?filter[time][lt]=2020-01-01T00:00:03Z&page[size]=1";
        Answer page = tenant.api().get(early);
        Answer next = tenant.api().get(early + "&page[after]=" + page.text("page.next"));
        assertThat(next.text("data.0.id")).startsWith("evt_").isLessThan(page.text("data.0.id"));
        assertThat(next.text("page.next")).isEqualTo("null");

        Map.of(
                        "?filter[actor]=a",
                        400,
                        "?filter[time][lt]=+20200-01-01T00:00:00Z",
                        400,
                        "/verification?after=-1",
                        400,
                        "?page[size]=0",
                        400,
                        "?page[size]=500",
                        200,
                        "?page[size]=501",
                        400)
                .forEach((query, status) -> assertThat(
                                tenant.api().get(events + query).status())
                        .as(query)
                        .isEqualTo(status));
    }
}
