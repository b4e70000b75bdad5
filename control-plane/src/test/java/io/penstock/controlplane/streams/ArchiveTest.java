package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A stream's archive settings, and the archive limit of plans and accounts. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class ArchiveTest extends PlanTest {
    private static final String LIMIT = "archive_bytes";

    private final TestingAccountService accountService = bean(TestingAccountService.class);

    @Test
    void theFieldsAreTheBrokersMetadata() {
        Tenant tenant = Tenant.signedUp(base, "archive-fields");
        String config = """
                {"name": "S", "subjects": ["s"], "num_replicas": 1, "retention": "limits", "storage": "file", "discard": "old",
                 "max_consumers": -1, "max_msgs": -1, "max_msgs_per_subject": -1, "max_bytes": -1, "max_msg_size": -1,
                 "metadata": {"penstock.archive_after": "7 days", "penstock.local_bytes": "from an earlier release"}}""";
        bean(TestingBroker.class)
                .request(tenant.account(), "$JS.API.STREAM.CREATE.S", config.getBytes(StandardCharsets.UTF_8));

        JsonNode shown = succeeded(patch(tenant, "{}")).body();
        assertThat(shown.path("archive_after").asText()).isEqualTo("168h");
        assertThat(shown.path("metadata").fieldNames()).toIterable().containsExactly("penstock.local_bytes");

        shown = succeeded(patch(tenant, "{'metadata': null, 'local_bytes': 1024}"))
                .body();
        assertThat(shown.path("archive_after").asText()).isEqualTo("168h");
        shown = succeeded(patch(tenant, "{'archive_after': null}")).body();
        assertThat(shown.has("archive_after")).isFalse();
        assertThat(shown.path("local_bytes").asLong()).isEqualTo(1024);

        Map.of(
                        "{'archive_after': '999ms'}", "archive_after",
                        "{'archive_after': 'soon'}", "archive_after",
                        "{'local_bytes': 1023}", "local_bytes",
                        "{'local_bytes': 1125899906842625}", "local_bytes",
                        "{'metadata': {'penstock.local_bytes': '1GB'}}", "set local_bytes instead")
                .forEach((body, named) ->
                        assertThat(patch(tenant, body).body().toString()).contains("validation_failed", named));
    }

    @Test
    void accountsDivideTheArchiveOfANewPlanVersion() {
        Tenant tenant = Tenant.signedUp(base, "archive-pool");
        issueCredential(tenant, tenant.account());
        assertExceeds(setLimits(tenant, tenant.account(), Map.of(LIMIT, 1)), LIMIT);

        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("limits").put(LIMIT, 8 * GIB);
            entitlement.withObject("plan_limits").put(LIMIT, 8 * GIB);
        });
        feed.refresh(tenant.org());

        awaitTag(tenant, 4 * GIB);
        assertThat(accountService.account(tenant.account()).limits().has(LIMIT)).isFalse();
        succeeded(createAccount(tenant, "second", Map.of()));
        assertThat(used(tenant, LIMIT)).isEqualTo(6 * GIB);
        assertExceeds(setLimits(tenant, tenant.account(), Map.of(LIMIT, 6 * GIB + 1)), LIMIT);
        succeeded(setLimits(tenant, tenant.account(), Map.of(LIMIT, 6 * GIB)));
        awaitTag(tenant, 6 * GIB);
    }

    @Test
    void anUnlimitedAccountKeepsAnArchiveOnItsFirstPlan() {
        billing.configured(false);
        Tenant tenant = Tenant.signedUp(base, "archive-unlimited");
        billing.configured(true);
        assertThat(used(tenant, LIMIT)).isEqualTo(-1);

        allow(tenant, LIMIT, GIB);

        awaitTag(tenant, GIB);
    }

    @Test
    void anAccountWithoutAnArchiveFollowsAnUnlimitedPlanAndBack() {
        Tenant tenant = Tenant.signedUp(base, "archive-follows");
        assertThat(used(tenant, LIMIT)).isZero();

        moveTo(tenant, "unlimited", -1);
        awaitTag(tenant, -1);

        moveTo(tenant, "small", GIB);
        awaitTag(tenant, GIB);
    }

    private void moveTo(Tenant tenant, String plan, long archiveBytes) {
        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("plan").put("key", plan);
            entitlement.withObject("limits").put(LIMIT, archiveBytes);
            entitlement.withObject("plan_limits").put(LIMIT, archiveBytes);
        });
        feed.refresh(tenant.org());
    }

    private void awaitTag(Tenant tenant, long bytes) {
        await(() -> accountService.account(tenant.account()).tags().contains("penstock.archive_bytes:" + bytes));
    }

    private static Answer patch(Tenant tenant, String body) {
        return tenant.api().patch(tenant.accountPath() + "/streams/S", body.replace('\'', '"'), "If-Match", "*");
    }
}
