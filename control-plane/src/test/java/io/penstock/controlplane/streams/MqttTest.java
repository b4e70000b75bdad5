package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of the MQTT routes that need no real node. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class MqttTest extends PlanTest {

    private Tenant tenant;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "mqtt");
    }

    @Test
    void theGroupOfDevicesBoundsTheirConnections() {
        succeeded(create(tenant.api(), "a", List.of("a")));
        assertThat(tenant.api()
                        .get(tenant.accountPath() + "/signing-key-groups")
                        .text("data.1.template.connections"))
                .isEqualTo("10");
    }

    @Test
    void topicsComeBackAsTypedAndMistakesAreNamed() {
        List<String> topics = List.of(
                "Köln/Press.7/#", "Köln/Press.7", "/a//+/", "/#", "#", "a:b/{{name()}}/x*", "x".repeat(230) + "/#");
        Answer made = succeeded(create(tenant.api(), "a", topics));
        assertThat(tenant.api()
                        .get("/v1/mqtt-devices/" + made.text("device.id"))
                        .body()
                        .path("publish"))
                .extracting(JsonNode::asText)
                .isEqualTo(topics);
        assertThat(create(tenant.api(), "b", List.of("\uFEFF a/b\r\n", "a/b"))
                        .body()
                        .at("/device/publish"))
                .extracting(JsonNode::asText)
                .containsExactly("a/b");

        Map.of(
                        "a/#/b",
                        "last level",
                        "a,b",
                        "commas",
                        "$JS/API/#",
                        "begin with $",
                        "$share/g/a",
                        "leave out",
                        " ",
                        "empty",
                        "x".repeat(231),
                        "230")
                .forEach((topic, reason) -> assertThat(create(tenant.api(), "c", List.of("fine", topic))
                                .body()
                                .path("invalid_parameters")
                                .toString())
                        .contains("publish[1]", reason));
        assertThat(create(tenant.api(), "c", List.of()).status()).isEqualTo(422);
        List<String> many = IntStream.range(0, 33).mapToObj(i -> i + "/#").toList();
        assertThat(create(tenant.api(), "c", many).status()).isEqualTo(422);
        succeeded(create(tenant.api(), "c", many.subList(0, 32)));
    }

    @Test
    void aRenamedDevicesCredentialsCarryItsFormerNameUntilAnotherUserHasThat() {
        String user = "/v1/users/"
                + succeeded(create(tenant.api(), "old", List.of("a"))).text("device.id");
        assertThat(tagsOfNewCredential(user)).noneMatch(tag -> tag.startsWith("penstock-former-name"));

        succeeded(tenant.api().patch(user, Map.of("name", "new"), "If-Match", "*"));
        assertThat(tagsOfNewCredential(user)).contains("penstock-former-name:old");
        assertThat(tagsOfNewCredential(user))
                .contains("penstock-former-name:old")
                .doesNotContain("penstock-former-name:new");

        succeeded(create(tenant.api(), "old", List.of("a")));
        assertThat(tagsOfNewCredential(user)).doesNotContain("penstock-former-name:old");
        assertThat(tenant.api()
                        .patch(user, Map.of("tags", List.of("Penstock-Former-Name:old")), "If-Match", "*")
                        .status())
                .isEqualTo(422);
    }

    private List<String> tagsOfNewCredential(String user) {
        Answer rotated = succeeded(tenant.api()
                .post(
                        user + "/actions/rotate",
                        Map.of("overlap", "0s"),
                        "Idempotency-Key",
                        UUID.randomUUID().toString()));
        return bean(TestingAccountService.class)
                .issueCommand(rotated.text("issuance.id"))
                .tags();
    }

    @Test
    void changedTopicsReachAccountServiceEvenAfterAnOutage() {
        TestingAccountService service = bean(TestingAccountService.class);
        Answer made = succeeded(create(tenant.api(), "a", List.of("old")));
        String id = made.text("device.id");
        String path = "/v1/mqtt-devices/" + id;
        Map<String, Object> none = Map.of("publish", List.of(), "subscribe", List.of());
        assertThat(tenant.api().patch(path, none, "If-Match", "*").status()).isEqualTo(422);
        succeeded(tenant.api().patch(path + "?dry_run=true", Map.of("publish", List.of("x")), "If-Match", "*"));
        assertThat(service.deviceTags(id)).isNull();

        Map<String, Object> change = Map.of("publish", List.of("New/#"));
        succeeded(tenant.api().patch(path, change, "If-Match", made.text("device.etag")));
        assertThat(service.deviceTags(id)).containsExactly("penstock-mqtt-pub-tree:New", "penstock-mqtt-sub:old");

        List<String> tags = List.of("penstock-mqtt-sub:later");
        service.down(true);
        try {
            assertThat(tenant.api()
                            .patch("/v1/users/" + id, Map.of("tags", tags), "If-Match", "*")
                            .status())
                    .isEqualTo(503);
        } finally {
            service.down(false);
        }
        await(() -> tags.equals(service.deviceTags(id)));
        assertThat(tenant.api()
                        .get("/v1/orgs/" + tenant.org() + "/audit-events")
                        .raw()
                        .body())
                .contains("mqtt_device.updated");
        assertThat(tenant.api()
                        .post("/v1/users/" + id + "/actions/rotate", Map.of(), "Idempotency-Key", "r")
                        .text("short_password"))
                .startsWith("short-")
                .isNotEqualTo(made.text("short_password"));
    }

    @Test
    void theFirstDeviceNeedsAnAdministratorAndAllShareOneGroup() {
        ApiClient developer = tenant.join(base, "developer", null);
        assertThat(create(developer, "d", List.of("a")).status()).isEqualTo(403);
        assertThat(tenant.api().get(tenant.accountPath()).text("limits.bearer_tokens_allowed"))
                .isEqualTo("false");
        assertThat(succeeded(developer.get(devices())).body().path("data")).isEmpty();

        Parallel.all(List.of("a", "b", "c"), name -> succeeded(create(tenant.api(), name, List.of(name))));
        succeeded(create(developer, "d", List.of("a")));
        String plain = tenant.api()
                .post(tenant.accountPath() + "/users", Map.of("name", "app"))
                .text("id");

        List<String> groups = developer.get(devices()).body().findValuesAsText("signing_key_group_id");
        assertThat(groups).hasSize(4).containsOnly(groups.getFirst());
        assertThat(developer
                        .delete("/v1/mqtt-devices/" + plain, "If-Match", "*")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void aGroupThatWasOpenedTakesNoNewDevices() {
        String group = create(tenant.api(), "a", List.of("a")).text("device.signing_key_group_id");
        succeeded(tenant.api()
                .patch("/v1/signing-key-groups/" + group, Map.of("template", Map.of("bearer", true)), "If-Match", "*"));
        assertThat(succeeded(create(tenant.api(), "b", List.of("b"))).text("device.signing_key_group_id"))
                .isNotEqualTo(group);
    }

    @Test
    void aFailedCreationFreesTheNameAndThePasswordIsGivenOnce() {
        bean(TestingAccountService.class).down(true);
        try {
            assertThat(create(tenant.api(), "a", List.of("a")).status()).isEqualTo(503);
        } finally {
            bean(TestingAccountService.class).down(false);
        }
        Map<String, Object> body = Map.of("name", "a", "publish", List.of("a"));
        Answer made = succeeded(tenant.api().post(devices(), body, "Idempotency-Key", "k"));
        String[] passwords = {made.text("password"), made.text("short_password")};
        assertThat(tenant.api()
                        .post(devices(), body, "Idempotency-Key", "k")
                        .raw()
                        .body())
                .contains("secret_already_delivered")
                .doesNotContain(passwords);
        assertThat(tenant.api()
                        .get("/v1/orgs/" + tenant.org() + "/audit-events")
                        .raw()
                        .body())
                .contains("mqtt_device.created")
                .doesNotContain(passwords);
    }

    @Test
    void theStreamsCountAsStoredBytesOnly() {
        bean(TestingBroker.class).startMqtt(tenant.account());
        Answer plan = tenant.api().delete(tenant.accountPath() + "?dry_run=true", "If-Match", "*");
        assertThat(List.of(plan.text("affected.streams"), plan.text("affected.bytes")))
                .containsExactly("0", "200");
        assertThat(setLimits(tenant, tenant.account(), storage(199)).code()).isEqualTo("limit_below_usage");
        succeeded(setLimits(tenant, tenant.account(), storage(200)));
    }

    @Test
    void theDefaultQueueSizeFitsTheAccountsPresentStorage() {
        String mqtt = tenant.accountPath() + "/mqtt";
        assertThat(tenant.api().get(mqtt).text("queue_max_bytes")).isEqualTo("268435456");
        succeeded(setLimits(tenant, tenant.account(), storage(6_000_000)));
        assertThat(tenant.api().get(mqtt).text("queue_max_bytes")).isEqualTo("1000000");
    }

    private Answer create(ApiClient api, String name, List<String> topics) {
        return api.post(
                devices(),
                Map.of("name", name, "publish", topics, "subscribe", topics),
                "Idempotency-Key",
                UUID.randomUUID().toString());
    }

    private String devices() {
        return tenant.accountPath() + "/mqtt/devices";
    }
}
