package io.penstock.controlplane.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.RegionSeeds;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An installation that names no regions. The suite {@code regions} has one with two. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class RegionApiTest extends ApiTest {
    @Test
    void thereIsOneDefaultRegionAndOthersAreRefused() {
        Tenant tenant = Tenant.signedUp(base, "regions");
        String streams = tenant.accountPath() + "/streams";
        tenant.api().post(streams, Map.of("name", "S"));
        new RegionSeeds().add(tenant, new HashMap<>());

        Answer regions = tenant.api().get("/v1/regions");
        assertThat(List.of(regions.text("data.0.name"), regions.text("data.0.state")))
                .containsExactly("default", "up");
        assertThat(tenant.api().get(tenant.accountPath()).text("home_region")).isEqualTo("default");
        assertThat(tenant.api().get(streams + "/S_COPY/origin").text("state")).isEqualTo("reachable");

        Answer opened = tenant.api().patch(tenant.accountPath(), Map.of("regions", List.of("default", "west")));
        assertThat(opened.text("invalid_parameters.0.field")).isEqualTo("regions");
        Answer mirrored = tenant.api().post(streams + "/S/actions/mirror", Map.of("region", "west"));
        assertThat(mirrored.text("invalid_parameters.0.field")).isEqualTo("region");
        assertThat(tenant.api().post(streams + "/S/actions/fail-back", Map.of()).text("detail"))
                .contains("not superseded");
        assertThat(Tenant.signedUp(base, "stranger")
                        .api()
                        .post(streams + "/S/actions/fail-back", Map.of())
                        .code())
                .isEqualTo("not_found");
        assertThat(tenant.api().post(streams + "/S/actions/promote", Map.of()).code())
                .isEqualTo("state_conflict");
    }
}
