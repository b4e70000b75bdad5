package io.penstock.server.account;

import static io.penstock.server.TestingClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.account.TestingTenant.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Accounts on a free plan beside paying ones, on three nodes of 20 MB. */
@Tag("wire")
class FreePlanWireTest {
    private static final long MB = 1_000_000;

    @TempDir
    private Path directory;

    private TestingIdentities identities;

    @AutoClose
    private TestingProcessCluster nodes;

    private final List<TestingTenant> tenants = new ArrayList<>();

    @BeforeEach
    void form() throws Exception {
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.jetStream("max_file: 20M");
        nodes.startAll();
    }

    @AfterEach
    void disconnect() {
        tenants.forEach(TestingTenant::close);
    }

    private TestingTenant tenant(String name, Plan plan) throws Exception {
        tenants.add(new TestingTenant(nodes, identities, name, plan));
        return tenants.getLast();
    }

    private void awaitReserved(long bytes) {
        for (int i = 0; i < 3; i++) {
            TestingNodeProcess node = nodes.node(i);
            eventually()
                    .untilAsserted(() -> assertThat(
                                    node.json("jsz").path("reserved_storage").asLong())
                            .isEqualTo(bytes));
        }
    }

    @Test
    void emptyFreeStreamsBlockNeitherAPayerNorTheNextFreeAccount() throws Exception {
        assertThat(tenant("first", Plan.FREE).create("S", 3, 10 * MB)).isEmpty();
        assertThat(tenant("second", Plan.FREE).create("S", 3, 9 * MB)).isEmpty();
        awaitReserved(19 * MB);

        TestingTenant payer = tenant("payer", Plan.PAID);
        assertThat(payer.create("S", 3, 5 * MB)).isEmpty();
        assertThat(payer.declare("UPDATE", "S", 3, 12 * MB)).isEmpty();
        TestingTenant next = tenant("next", Plan.FREE);
        assertThat(next.create("S", 3, 3_000 * MB)).isEmpty();
        assertThat(next.publish("S", "hello").path("seq").asInt()).isOne();
        assertThat(next.create("T", 3, 1_000 * MB).path("description").asText()).contains("of the account's 10 GiB");
    }

    @Test
    void freeMessagesStopBeforeWhatAPayerReservedAndAnUpgradeLiftsThat() throws Exception {
        TestingTenant payer = tenant("payer", Plan.PAID);
        TestingTenant free = tenant("free", Plan.FREE);
        assertThat(payer.create("S", 3, 12 * MB)).isEmpty();
        assertThat(free.create("S", 3, -1)).isEmpty();
        awaitReserved(12 * MB);

        TestingTenant.Filled filled = free.fill("S");
        assertThat(filled.error().path("err_code").asInt()).isEqualTo(10023);
        assertThat(filled.error().path("description").asText())
                .contains("free plan")
                .doesNotContainPattern("\\d");
        assertThat(filled.messages()).isBetween(50, 60);
        assertThat(payer.fill("S").messages()).isEqualTo(119);

        long stored =
                free.client().require("STREAM.INFO.S", "").at("/state/bytes").asLong();
        try (TestingClient system = nodes.connect(0, "sys")) {
            eventually().untilAsserted(() -> {
                JsonNode files = system.request("$SYS.REQ.SERVER.PING.STATSZ", null, "", TestingProcessCluster.PATIENCE)
                        .at("/statsz/jetstream/plans/storage");
                assertThat(files.path("free_used_bytes").asLong()).isEqualTo(stored);
                assertThat(files.path("free_limit_bytes").asLong()).isEqualTo(6 * MB);
                assertThat(files.path("paying_reserved_bytes").asLong()).isEqualTo(12 * MB);
                assertThat(files.path("available_bytes").asLong()).isEqualTo(8 * MB - stored);
            });
        }
        assertThat(nodes.node(1).get("metrics").body())
                .containsPattern("penstock_jetstream_free_plan_limit_bytes\\{storage=\"file\"} 6000000\\b");

        free.change(Plan.PAID);
        eventually().until(() -> free.publish("S", TestingTenant.payload(0)).has("error"), refused -> !refused);
    }
}
