package io.penstock.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster member reports a replica that was set aside, and only the system account can act on it. */
@Tag("wire")
class KeptItemsWireTest {
    private static final String LIST = "META.STORE.LIST";

    @TempDir
    private Path directory;

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static Path store(TestingProcessCluster nodes) {
        return nodes.home(0).resolve("store/jetstream");
    }

    /** Leaves node 0 stopped, with a copy of the group of stream S where a diverged replica is kept. */
    private static void setAside(TestingProcessCluster nodes) throws Exception {
        try (TestingClient a = nodes.connect(0, "a")) {
            a.stream("S", "'subjects':['s'],'num_replicas':2");
            a.consumer("S", "c", "'ack_policy':'explicit','num_replicas':2");
            a.publish("s", 1, 20);
        }
        nodes.awaitWhole(0, "S", 2);
        for (int node = 0; node < 2; node++) {
            nodes.node(node).terminate();
            nodes.node(node).awaitExit();
        }
        Path store = store(nodes);
        copy(store.resolve("groups"), store.resolve("damaged/1/groups"));
        copy(store.resolve("groups"), nodes.home(0).resolve("later/groups"));
        copy(store.resolve("groups"), nodes.home(0).resolve("last/groups"));
    }

    @Test
    void aDivergedCopyIsReportedWithoutAMetadataLeaderAndRestoredWithOne() throws Exception {
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 2, null, null)) {
            nodes.startAll();
            setAside(nodes);
            nodes.start(0);
            TestingNodeProcess node = nodes.node(0);
            node.awaitLog("Server is ready");
            JsonNode list = nodes.ask(0, LIST, "{\"cluster\":\"C1\"}");
            String id = list.at("/items/0/id").asText();
            String request = "{\"node\":\"n0\",\"id\":\"" + id + "\",\"name\":\"OLD\"}";
            assertThat(list.toString()).contains("\"server\":\"n0\",\"cluster\":\"C1\",\"total\":1", "\"messages\":20");
            assertThat(node.get("metrics").body())
                    .contains("penstock_store_kept_items 1", "penstock_store_kept_items_urgent 1");
            assertTenantsAreRefused(nodes, id, request);

            assertThat(nodes.ask(0, "META.STORE.RESTORE", request).toString()).contains("no metadata leader");

            nodes.start(1);
            TestingClient.eventually().until(() -> node.get("healthz?joined=1").statusCode() == 200);
            assertThat(nodes.ask(0, "META.STORE.RESTORE", request).toString()).contains("\"success\":true");
            nodes.awaitReady();
            assertThat(store(nodes).resolve("damaged")).isEmptyDirectory();
            try (TestingClient a = nodes.connect(1, "a")) {
                assertThat(a.awaitMessages("OLD", 20).at("/config/num_replicas").asInt())
                        .isEqualTo(1);
                assertThat(a.require("CONSUMER.INFO.OLD.c", "")
                                .get("num_pending")
                                .asInt())
                        .isEqualTo(20);
                assertThat(a.texts("S", 20)).isEqualTo(TestingClient.numbers(1, 20));
            }
            assertALaterItemShowsInHealthUntilItIsRestored(nodes);
            assertAPurgeDeletesAnItem(nodes);
        }
    }

    /** Neither the item's own account nor another one sees or changes it. */
    private static void assertTenantsAreRefused(TestingProcessCluster nodes, String id, String request)
            throws Exception {
        for (String user : List.of("a", "b")) {
            try (TestingClient tenant = nodes.connect(0, user)) {
                Subscription replies = tenant.nats().subscribe("_INBOX.tenant");
                for (String action : List.of("META.STORE.RESTORE", "META.STORE.DISCARD", LIST, "ACCOUNT.PURGE.A")) {
                    tenant.nats().publish("$JS.API." + action, "_INBOX.tenant", request.getBytes(UTF_8));
                }
                Duration wait = Duration.ofMillis(500);
                for (Message reply = replies.nextMessage(wait); reply != null; reply = replies.nextMessage(wait)) {
                    assertThat(TestingClient.text(reply)).doesNotContain(id, "success");
                }
            }
        }
        assertThat(nodes.ask(0, LIST, "").at("/items/0/id").asText()).isEqualTo(id);
    }

    private static void assertALaterItemShowsInHealthUntilItIsRestored(TestingProcessCluster nodes) throws Exception {
        TestingNodeProcess node = nodes.node(0);
        Path store = store(nodes);
        Files.move(nodes.home(0).resolve("later"), store.resolve("damaged/2"));
        TestingClient.eventually().until(() -> node.get("healthz").statusCode() == 503);
        String id = nodes.ask(0, LIST, "{\"node\":\"n0\"}").at("/items/0/id").asText();
        assertThat(node.get("healthz").body()).contains(id, "penstock-admin store list");
        for (String flag : List.of("joined=1", "js-enabled-only=true", "js-server-only=true")) {
            assertThat(node.get("healthz?" + flag).statusCode()).as(flag).isEqualTo(200);
        }

        String request = "{\"node\":\"n0\",\"id\":\"" + id + "\"}";
        assertThat(nodes.ask(1, "META.STORE.RESTORE", request).toString()).contains("has a stream named");
        try (TestingClient a = nodes.connect(1, "a")) {
            a.require("STREAM.DELETE.S", "");
            assertThat(nodes.ask(1, "META.STORE.RESTORE", request).toString()).contains("\"success\":true");
            assertThat(a.awaitMessages("S", 20).at("/config/subjects")).hasToString("[\"s\"]");
        }
        nodes.awaitReady();
    }

    private static void assertAPurgeDeletesAnItem(TestingProcessCluster nodes) throws Exception {
        Path store = store(nodes);
        Files.move(nodes.home(0).resolve("last"), store.resolve("damaged/3"));
        TestingClient.eventually().until(() -> nodes.node(0).get("healthz").statusCode() == 503);

        nodes.ask(1, "ACCOUNT.PURGE.A", "");

        nodes.awaitReady();
        assertThat(store.resolve("damaged")).isEmptyDirectory();
    }
}
