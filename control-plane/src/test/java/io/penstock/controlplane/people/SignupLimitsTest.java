package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingUserDirectory;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test profile multiplies each limit by 1,000, so the tests move the stored counts to the edge. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SignupLimitsTest extends PlanTest {
    @BeforeEach
    @AfterEach
    void forgetCounts() throws SQLException {
        PostgresResource.force("delete from signup_count");
    }

    @Test
    void tagsAndCaseCountAsOneAddressWhetherItIsKnownOrNot() throws SQLException {
        String known = name();
        TestingUserDirectory directory = bean(TestingUserDirectory.class);
        directory.markVerified(directory.createUnverified(known + "@signup.test"));
        Set<String> refusals = new HashSet<>();
        for (String name : List.of(known, name())) {
            succeeded(signUp(name + "+1"));
            PostgresResource.force("update signup_count set count = 4999 where key like 'address:%'");
            succeeded(signUp(name.toUpperCase(Locale.ROOT) + "+2"));
            Answer refused = signUp(name);
            assertThat(refused.status()).isEqualTo(429);
            assertThat(refused.header("Retry-After")).isNotNull();
            refusals.add(refused.text("detail") + refused.body().path("params"));
        }
        assertThat(refusals).hasSize(1);
        PostgresResource.force("update signup_count set ends_at = now() - interval '1 second'");
        succeeded(signUp(known));
    }

    @Test
    void fullNetworkStillAdmitsInvitedPeople() throws SQLException {
        succeeded(signUp(name()));
        PostgresResource.force("update signup_count set count = 49999 where key like 'network:%'");
        succeeded(signUp(name()));
        assertThat(signUp(name()).text("params.limit")).isEqualTo("network");

        Tenant tenant = Tenant.signedUp(base, "host");
        String guest = name() + "@signup.test";
        tenant.api().post("/v1/orgs/" + tenant.org() + "/invitations", Map.of("email", guest, "role", "viewer"));
        succeeded(new ApiClient(base)
                .post(
                        "/v1/signup/by-invitation",
                        Map.of("token", Tenant.invitationToken(guest), "password", "correct horse battery")));
    }

    @Test
    void oneMailboxStartsABoundedNumberOfOrganisations() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "serial");
        PostgresResource.force("insert into started_organization select mailbox, 'org_' || n"
                + " from started_organization, generate_series(2, 4999) n where org_id = '" + tenant.org() + "'");
        ApiClient last = alias(tenant, "+1@");
        ApiClient oneTooMany = alias(tenant, "+2@");

        assertThat(last.get("/v1/me").body().at("/onboarding/bootstrap/steps")).isNotEmpty();
        assertThat(oneTooMany.get("/v1/me").body().at("/onboarding/bootstrap/steps"))
                .isEmpty();
        assertThat(oneTooMany.post("/v1/orgs", Map.of("name", "More")).text("params.max_organizations"))
                .isEqualTo("5000");
        PostgresResource.force("delete from started_organization");
    }

    private ApiClient alias(Tenant tenant, String tag) {
        return new ApiClient(base)
                .signIn(UUID.randomUUID().toString(), tenant.email().replace("@", tag));
    }

    private Answer signUp(String name) {
        return new ApiClient(base).post("/v1/signup", Map.of("email", name + "@signup.test"));
    }

    private static String name() {
        return "p" + UUID.randomUUID();
    }
}
