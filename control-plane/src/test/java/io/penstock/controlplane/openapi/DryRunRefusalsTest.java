package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A dry run is refused where the real call is, and never turns into the real call. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class DryRunRefusalsTest extends ApiTest {
    private static final String DRY = "?dry_run=true";

    private Tenant tenant;
    private ApiClient api;
    private TestingBroker broker;
    private String account;
    private String stream;

    @BeforeEach
    void makeAStream() {
        tenant = Tenant.signedUp(base, "dry");
        api = tenant.api();
        broker = bean(TestingBroker.class);
        account = tenant.accountPath();
        stream = account + "/streams/S";
        api.post(
                account + "/streams",
                Map.of(
                        "name",
                        "S",
                        "subjects",
                        List.of("s.>"),
                        "max_msg_size",
                        1000,
                        "allow_msg_schedules",
                        true,
                        "allow_msg_counter",
                        true));
    }

    @Test
    void aDryRunThatWouldNotBeHonouredChangesNothing() {
        String machines = "/v1/orgs/" + tenant.org() + "/service-accounts";
        assertThat(api.unchecked("POST", machines + DRY, Map.of("name", "ci"), Map.of())
                        .status())
                .isEqualTo(400);
        assertThat(api.get(machines).body().path("data")).isEmpty();

        for (String query :
                List.of("?dry_run=1", "?dry_run=yes", "?dry_run=", "?dry_run", "?dry_run=false&dry_run=true")) {
            assertThat(api.unchecked("DELETE", stream + query, null, Map.of("If-Match", "*"))
                            .status())
                    .as(query)
                    .isEqualTo(400);
        }
        assertThat(api.delete(stream + "?dry_run=false", "If-Match", "*").status())
                .isEqualTo(204);
    }

    @Test
    void actionsGetTheRefusalsOfTheRealCall() {
        api.post(account + "/streams", Map.of("name", "M", "mirror", Map.of("name", "S")));
        assertThat(api.post(account + "/streams/M/actions/promote" + DRY, Map.of())
                        .text("detail"))
                .contains("one region");

        api.post(stream + "/consumers", Map.of("name", "c"));
        broker.status(tenant.account(), "S.c", "{\"redrive\": {\"state\": \"running\"}}");
        assertThat(api.post(stream + "/consumers/c/actions/redrive" + DRY, Map.of("all", true))
                        .code())
                .isEqualTo("state_conflict");
        broker.status(tenant.account(), "S.c", "{\"redrive\": null}");
        assertThat(api.post(stream + "/consumers/c/actions/cancel-redrive" + DRY, Map.of())
                        .code())
                .isEqualTo("broker_rejected");

        assertThat(api.post(account + "/credentials" + DRY, Map.of("name", "app", "public_key", "U" + "A".repeat(55)))
                        .text("invalid_parameters.0.field"))
                .isEqualTo("public_key");
    }

    @Test
    void aWriteIsCheckedAgainstItsStream() {
        assertThat(api.post(account + "/messages" + DRY, Map.of("subject", "s.a", "payload", "x".repeat(1001)))
                        .text("detail"))
                .contains("max_msg_size is 1000");

        api.post(account + "/objects", Map.of("name", "B"));
        api.call("PUT", account + "/objects/B/contents/i", "x", Map.of());
        List.of("S", "OBJ_B")
                .forEach(name -> broker.config(tenant.account(), name).put("sealed", true));
        assertThat(List.of(
                        api.post(account + "/messages" + DRY, Map.of("subject", "s.a")),
                        api.post(stream + "/counters" + DRY, Map.of("subject", "s.a", "increment", "1")),
                        api.post(
                                stream + "/schedules" + DRY,
                                Map.of("subject", "s.a", "target", "s.b", "pattern", "@daily")),
                        api.delete(account + "/objects/B/items/i" + DRY)))
                .allSatisfy(answer -> assertThat(answer.text("detail")).contains("sealed"));
    }

    @Test
    void aSchedulesPatternIsParsed() {
        Map<String, String> fiveFields = Map.of("subject", "s.a", "target", "s.b", "pattern", "0 3 * * *");
        assertThat(api.post(stream + "/schedules" + DRY, fiveFields).text("detail"))
                .contains("pattern is invalid");
    }

    @Test
    void deletingADeletedStreamForGoodCanBeTried() {
        broker.publish(tenant.account(), "s.a", "x");
        api.delete(stream, "If-Match", "*");

        assertThat(api.delete(stream + DRY + "&permanent=true", "If-Match", "*").text("affected.messages"))
                .isEqualTo("1");
        assertThat(api.get(stream).status()).isEqualTo(410);
    }
}
