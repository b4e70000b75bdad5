package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows the refused messages of an MQTT 3.1.1 device through REST, on a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealMqttDeadLettersTest extends PlanTest {

    @Test
    void refusedMessagesAreListedSentAgainAndDiscardedInTheirOwnAccount() {
        Tenant tenant = Tenant.signedUp(base, "letters");
        String letters = tenant.accountPath() + "/mqtt/dead-letters";
        String stream = tenant.accountPath() + "/streams/PLANT";
        assertThat(succeeded(tenant.api().get(letters)).body().path("data")).isEmpty();
        succeeded(tenant.api()
                .post(
                        tenant.accountPath() + "/streams",
                        Map.of("name", "PLANT", "subjects", List.of("plant.>"), "max_msg_size", 4)));
        String publish = RealMqttTest.device(tenant, "press", List.of("plant/Köln/#"), List.of())
                .text("publish_command")
                .replace("-V 5", "-V 311 -i press");
        for (String topic : List.of("plant/Köln/1.2", "plant/other", "'$JS/API/STREAM/DELETE/PLANT'")) {
            assertThat(RealMqttTest.run(publish + " -t " + topic)).isEmpty();
        }

        Answer listed = tenant.api().get(letters + "?page[size]=2");
        assertThat(listed.body().findValuesAsText("reason")).containsExactly("publish_denied", "publish_denied");
        Answer first = tenant.api().get(letters + "?page[size]=2&page[after]=" + listed.text("page.next"));
        assertThat(List.of("seq", "topic", "client_id", "reason", "payload.data"))
                .map(field -> first.text("data.0." + field))
                .containsExactly("1", "plant/Köln/1.2", "press", "publish_rejected", "hello");
        assertThat(tenant.api().get(letters + "/1").text("detail")).contains("exceeds maximum");
        assertThat(tenant.api().get(tenant.accountPath() + "/mqtt").text("dead_letters"))
                .isEqualTo("3");
        Tenant other = Tenant.signedUp(base, "other");
        assertThat(other.api().get(other.accountPath() + "/mqtt/dead-letters/1").status())
                .isEqualTo(404);

        String send = letters + "/actions/send";
        assertThat(tenant.api().post(send, Map.of("all", true)).text("refused.0.detail"))
                .contains("exceeds maximum");
        succeeded(tenant.api().patch(stream, Map.of("max_msg_size", 5), "If-Match", "*"));
        assertThat(tenant.api().post(send, Map.of("all", true)).text("sent")).isEqualTo("1");
        assertThat(tenant.api().get(stream + "/messages/1").text("subject")).isEqualTo("plant.Köln.1//2");
        assertThat(tenant.api().get(letters).body().findValuesAsText("seq")).containsExactly("3", "2");

        assertThat(tenant.api().post(send, Map.of("sequences", List.of("3"))).text("refused.0.detail"))
                .contains("broker's own");
        succeeded(tenant.api().post(send, Map.of("sequences", List.of("2"), "topic", "plant/Köln/moved")));
        RealClient.until(tenant.api(), stream, "state.messages", "2");
        assertThat(tenant.api()
                        .post(letters + "/actions/discard", Map.of("all", true))
                        .text("discarded"))
                .isEqualTo("1");
        assertThat(tenant.api().get(letters).body().path("data")).isEmpty();

        // A message of the account's whole payload limit has no room for headers.
        String limit = tenant.api().get(tenant.accountPath()).text("limits.payload_bytes");
        String full = "head -c " + limit + " /dev/zero | " + publish.replace("-m hello", "-s");
        assertThat(RealMqttTest.run(full)).isEmpty();
        succeeded(tenant.api().patch(stream, Map.of("max_msg_size", Long.valueOf(limit)), "If-Match", "*"));
        assertThat(tenant.api().post(send, Map.of("all", true)).text("sent")).isEqualTo("1");
        RealClient.until(tenant.api(), stream, "state.messages", "3");
    }
}
