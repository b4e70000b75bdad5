package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the command lines that the API gives out, with Mosquitto's clients against a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealMqttTest extends PlanTest {

    private Tenant tenant;
    private String mqtt;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "mqtt");
        mqtt = tenant.accountPath() + "/mqtt";
    }

    @Test
    void aDeviceReachesOnlyItsTopicsUntilItIsDeleted() {
        Answer device = device(tenant, "press", List.of("Köln/Press.7/#"), List.of("Köln/+/test"));
        String publish = device.text("publish_command");
        assertThat(device.text("mqtt_url"))
                .isEqualTo(
                        tenant.api().get(tenant.accountPath() + "/connect-info").text("mqtt_url"));
        assertThat(run(publish + " -r")).isEmpty();
        assertThat(run(device.text("subscribe_command") + " -C 1")).isEqualTo("Köln/Press.7/test hello");
        assertThat(run(publish + " -t Köln/Press.7")).isEmpty();
        assertThat(run(publish + " -t köln/press.7/test")).contains("Not authorized");
        assertThat(run(device.text("subscribe_command").replace("Köln/+/test", "#") + " -E"))
                .contains("denied");
        assertThat(tenant.api()
                        .get("/v1/users/" + device.text("device.id") + "/access?action=publish&subject=Köln.Press//7.a")
                        .text("allowed"))
                .isEqualTo("true");
        RealClient.until(tenant.api(), mqtt, "dropped.0.reason", "publish_denied");

        succeeded(tenant.api().delete("/v1/mqtt-devices/" + device.text("device.id"), "If-Match", "*"));
        RealClient.until(tenant.api(), tenant.accountPath(), "sync.state", "synced");
        assertThat(run(publish)).contains("Connection");
    }

    @Test
    void anEmptyListAllowsNothingAndAWildcardNoSystemTopic() {
        String publish = device(tenant, "writer", List.of("#"), List.of()).text("publish_command");
        assertThat(run(publish)).isEmpty();
        assertThat(run(publish + " -t '$JS/API/STREAM/DELETE/S'")).contains("Not authorized");
        assertThat(run(publish.replace("mosquitto_pub", "mosquitto_sub").replace(" -m hello", " -E")))
                .contains("denied");
        String subscribe = device(tenant, "reader", List.of(), List.of("a")).text("subscribe_command");
        assertThat(run(subscribe.replace("mosquitto_sub", "mosquitto_pub").replace(" -v", " -n")))
                .contains("Not authorized");
    }

    @Test
    void sessionsAndRetainedMessagesAreListedAndRemovedInTheirOwnAccount() {
        Tenant other = Tenant.signedUp(base, "other");
        for (Tenant owner : List.of(tenant, other)) {
            Answer device = device(owner, "press", List.of("#"), List.of("a/#"));
            for (String name : List.of("a", "a/ö.1", "ab")) {
                run(device.text("subscribe_command") + " -c -E -i " + name);
                assertThat(run(device.text("publish_command") + " -r -t " + name))
                        .isEmpty();
            }
        }
        RealClient.until(tenant.api(), mqtt, "sessions", "3");
        assertThat(listed(tenant, "sessions?", "client_id")).containsExactlyInAnyOrder("a", "a/ö.1", "ab");
        Answer session = RealClient.until(tenant.api(), mqtt + "/sessions?client_id=ab", "data.0.connected", "false");
        assertThat(session.body().at("/data/0/subscriptions")).hasToString("[{\"filter\":\"a/#\",\"qos\":1}]");
        assertThat(session.body().at("/data/0/expires_at").isTextual()).isTrue();
        assertThat(listed(tenant, "retained?topic=a/#&", "topic")).containsExactly("a", "a/ö.1");
        assertThat(listed(tenant, "retained?topic=+&", "qos")).containsExactly("1", "1");
        assertThat(tenant.api().get(mqtt + "/retained?topic=a/ /b").status()).isEqualTo(400);
        assertThat(tenant.api().delete(mqtt + "/retained?topic=#").status()).isEqualTo(400);

        for (String kind : List.of("/sessions?client_id=", "/retained?topic=")) {
            succeeded(tenant.api().delete(mqtt + kind + "a/ö.1"));
            assertThat(tenant.api().delete(mqtt + kind + "a/ö.1").status()).isEqualTo(404);
        }
        assertThat(listed(tenant, "sessions?", "client_id")).containsExactlyInAnyOrder("a", "ab");
        assertThat(listed(tenant, "retained?", "topic")).containsExactly("a", "ab");
        assertThat(listed(other, "sessions?", "client_id")).contains("a/ö.1");
        assertThat(listed(other, "retained?", "topic")).contains("a/ö.1");
    }

    @Test
    void aSessionNamesItsDeviceAndCountsWhatWaits() {
        Answer press = device(tenant, "Press-7", List.of("a"), List.of("a"));
        String id = press.text("device.id");
        run(press.text("subscribe_command") + " -c -E -i Line-1");
        run(device(tenant, "oven", List.of(), List.of("b")).text("subscribe_command") + " -c -E -i line-2");
        RealClient.until(tenant.api(), mqtt, "connected_sessions", "0");
        run(press.text("publish_command") + " --repeat 3");
        RealClient.until(tenant.api(), mqtt, "sessions", "2");
        succeeded(tenant.api()
                .post("/v1/users/" + id + "/actions/rotate", Map.of("overlap", "0s"), "Idempotency-Key", "new"));

        assertThat(listed(tenant, "sessions?filter[text]=LINE&", "device_name")).containsExactly("Press-7", "oven");
        assertThat(listed(tenant, "sessions?filter[device]=" + id + "&", "queued_messages"))
                .containsExactly("3");
        assertThat(listed(tenant, "devices?filter[text]=pRESS&", "name")).containsExactly("Press-7");
        assertThat(listed(tenant, "devices?filter[text]=_&", "name")).isEmpty();
        Tenant other = Tenant.signedUp(base, "other");
        run(device(other, "Press-7", List.of(), List.of("a")).text("subscribe_command") + " -c -E -i Line-1");
        assertThat(listed(other, "sessions?filter[device]=" + id + "&", "client_id"))
                .isEmpty();

        succeeded(tenant.api().delete("/v1/mqtt-devices/" + id, "If-Match", "*"));
        assertThat(listed(tenant, "sessions?", "device_name")).containsExactly("null", "oven");
    }

    @Test
    void refusalsNameTheDeviceAndTheTopic() {
        succeeded(tenant.api()
                .post(
                        tenant.accountPath() + "/streams",
                        Map.of(
                                "name",
                                "SMALL",
                                "subjects",
                                List.of("small.>"),
                                "max_msg_size",
                                2,
                                "max_bytes",
                                100_000)));
        Answer device = device(tenant, "press", List.of("small/#", "ota"), List.of("ota"));
        String subscribe = device.text("subscribe_command");
        run(subscribe + " -c -E -i press");
        RealClient.until(tenant.api(), mqtt, "connected_sessions", "0");
        for (String topic : List.of("ota", "small/v1.2", "'Köln/Halle \"7\"'")) {
            run(device.text("publish_command") + " -t " + topic);
        }
        succeeded(tenant.api()
                .patch(
                        "/v1/mqtt-devices/" + device.text("device.id"),
                        Map.of("subscribe", List.of("b")),
                        "If-Match",
                        "*"));
        assertThat(run(subscribe + " -t b -t '+/x/#' -c -E -i press")).doesNotContain("hello");

        String events = tenant.accountPath() + "/connection-events?filter[type]=refusal&filter[kind]=";
        RealClient.until(tenant.api(), events + "mqtt&filter[text]=Delivery", "data.0.topic", "ota");
        assertThat(tenant.api().get(events + "mqtt").body().path("data"))
                .allMatch(event -> event.at("/credential/is_device").asBoolean())
                .extracting(event ->
                        event.path("type").asText() + " " + event.path("topic").asText())
                .containsOnly(
                        "message small/v1.2",
                        "message ota",
                        "permission ota",
                        "permission +/x/#",
                        "permission Köln/Halle \"7\"");
        assertThat(tenant.api().get(events + "client").body().path("data")).isEmpty();
    }

    @Test
    void aFullQueueGivesACountAndAFindingAndTheDataCanBeDeleted() {
        assertThat(tenant.api().get(mqtt).text("started")).isEqualTo("false");
        assertThat(listed(tenant, "sessions?", "client_id")).isEmpty();
        assertThat(listed(tenant, "retained?", "topic")).isEmpty();
        assertThat(succeeded(tenant.api().patch(mqtt, Map.of("queue_max_bytes", 1024)))
                        .text("queue_max_bytes"))
                .isEqualTo("1024");
        Answer device = device(tenant, "press", List.of("a"), List.of("a"));
        run(device.text("subscribe_command") + " -c -E -i absent");
        assertThat(run(device.text("publish_command") + " --repeat 40")).isEmpty();
        RealClient.until(tenant.api(), mqtt, "dropped.0.reason", "queue_full");
        awaitFinding("mqtt_messages_dropped");

        String streams = tenant.accountPath() + "/streams";
        assertThat(tenant.api().get(streams).body().path("data")).isEmpty();
        assertThat(tenant.api().get(streams + "/$MQTT%2Fqueue/messages").status())
                .isIn(400, 404);
        assertThat(tenant.api()
                        .delete(streams + "/$MQTT%2Fqueue?permanent=true", "If-Match", "*")
                        .status())
                .isIn(400, 404);
        assertThat(tenant.api().post(streams, Map.of("name", "$MQTT/queue")).status())
                .isEqualTo(422);

        succeeded(setLimits(tenant, tenant.account(), storage(6_000_000)));
        succeeded(tenant.api().patch(mqtt, Collections.singletonMap("queue_max_bytes", null)));
        RealClient.until(tenant.api(), mqtt, "queue_max_bytes", "3000000");
        succeeded(setLimits(tenant, tenant.account(), storage(4_000_000)));
        assertThat(RealClient.until(tenant.api(), mqtt, "queue_max_bytes", "2000000")
                        .text("queue_size_is_default"))
                .isEqualTo("true");
        assertThat(tenant.api()
                        .patch(mqtt, Map.of("queue_max_bytes", 2_000_000))
                        .text("queue_size_is_default"))
                .isEqualTo("false");
        succeeded(tenant.api().delete(mqtt, "If-Match", "*"));
        assertThat(listed(tenant, "sessions?", "client_id")).isEmpty();
        assertThat(run(device.text("publish_command") + " -r")).isEmpty();
        assertThat(tenant.api().get(mqtt).text("retained_messages")).isEqualTo("1");
    }

    @Test
    void tooManySessionsAreReportedAsALimit() {
        succeeded(setLimits(tenant, tenant.account(), Map.of("connections", 2)));
        String subscribe = device(tenant, "press", List.of(), List.of("a")).text("subscribe_command");
        RealClient.until(tenant.api(), tenant.accountPath(), "sync.state", "synced");
        for (int session = 1; session <= 5; session++) {
            run(subscribe + " -c -E -i " + UUID.randomUUID());
        }
        await(() -> tenant.api()
                .get(tenant.accountPath() + "/connection-events")
                .body()
                .path("data")
                .valueStream()
                .anyMatch(event -> event.path("type").asText().equals("limit")
                        && event.path("reason").asText().contains("4 MQTT sessions")));
        assertThat(tenant.api().get(mqtt).text("max_sessions")).isEqualTo("4");
        awaitFinding("mqtt_sessions_full");
    }

    private void awaitFinding(String kind) {
        await(() -> {
            tenant.api().post(tenant.accountPath() + "/advisor/actions/check", Map.of());
            return tenant.api()
                    .get(tenant.accountPath() + "/findings")
                    .raw()
                    .body()
                    .contains(kind);
        });
    }

    static Answer device(Tenant owner, String name, List<String> publish, List<String> subscribe) {
        return succeeded(owner.api()
                .post(
                        owner.accountPath() + "/mqtt/devices",
                        Map.of("name", name, "publish", publish, "subscribe", subscribe),
                        "Idempotency-Key",
                        name));
    }

    private static List<String> listed(Tenant owner, String query, String field) {
        String path = owner.accountPath() + "/mqtt/" + query + "page[size]=2";
        List<String> values = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Answer page = succeeded(owner.api().get(path + after));
            page.body().path("data").forEach(row -> values.add(row.path(field).asText()));
            after = page.body().at("/page/next").isNull() ? null : "&page[after]=" + page.text("page.next");
        }
        return values;
    }

    /** Returns the output. The line goes through standard input, which keeps it UTF-8 in any locale. */
    static String run(String line) {
        try {
            Process shell = new ProcessBuilder("sh").redirectErrorStream(true).start();
            try {
                shell.outputWriter(StandardCharsets.UTF_8)
                        .append("exec ")
                        .append(line)
                        .close();
                assertThat(shell.waitFor(60, TimeUnit.SECONDS))
                        .as("ended: " + line)
                        .isTrue();
                return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            } finally {
                shell.destroyForcibly();
            }
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }
}
