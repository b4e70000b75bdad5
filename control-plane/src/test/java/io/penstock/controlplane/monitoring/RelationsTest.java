package io.penstock.controlplane.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.ConnectorSeeds;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class RelationsTest extends ApiTest {
    @Test
    void showsWhatTheCallerMayReadAndWhatTheFiltersSelect() {
        Tenant tenant = Tenant.signedUp(base, "related");
        ApiClient api = tenant.api();
        String account = tenant.accountPath();
        api.post(account + "/streams", Map.of("name", "S", "subjects", List.of("s.>")));
        api.post(account + "/streams", Map.of("name", "ALONE"));
        api.post(account + "/streams/S/consumers", Map.of("name", "C"));
        api.post(
                account + "/connectors",
                new ConnectorSeeds().body("createConnector", "out", Map.of()).orElseThrow());
        String device = api.post(
                        account + "/mqtt/devices",
                        Map.of("name", "press", "publish", List.of("s/#")),
                        "Idempotency-Key",
                        "k")
                .text("device.id");
        String relations = account + "/relations";

        assertThat(names(api.get(relations))).containsExactlyInAnyOrder("S", "ALONE", "C", "out", "press");
        assertThat(names(api.get(relations + "?filter[stream]=S"))).containsExactlyInAnyOrder("S", "C", "out", "press");
        assertThat(names(api.get(relations + "?filter[device]=" + device))).containsExactlyInAnyOrder("S", "press");
        assertThat(api.get(relations + "?filter[stream]=a.b").status()).isEqualTo(400);

        Answer narrow = ApiClient.withToken(base, tenant.token("viewer", "streams:read"))
                .get(relations);
        assertThat(names(narrow)).containsExactlyInAnyOrder("S", "ALONE");
        assertThat(narrow.body().path("hidden").valueStream().map(JsonNode::asText))
                .containsExactly("consumer", "connector", "device");
        assertThat(names(ApiClient.withToken(base, tenant.token("viewer", "streams:read", "connectors:read"))
                        .get(relations)))
                .containsExactlyInAnyOrder("S", "ALONE", "out");
    }

    private static List<String> names(Answer relations) {
        return relations.body().path("nodes").findValuesAsText("name");
    }
}
