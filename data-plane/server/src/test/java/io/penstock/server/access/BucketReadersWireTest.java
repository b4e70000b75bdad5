package io.penstock.server.access;

import static io.penstock.server.TestingClient.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.KeyValueOptions;
import io.nats.client.ObjectStoreOptions;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingSites;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user with the subjects of {@code read_kv} and {@code read_objects} can do to consumers, over every link. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketReadersWireTest {
    private static final String API = "$JS.hub.API.";
    private static final List<String> STREAMS = List.of("KV_b", "OBJ_b");
    private static final String WATCHER = "'ack_policy':'none','deliver_subject':'_INBOX.w'";
    private static final Map<String, String> OTHERS = Map.of(
            "worker",
            "'durable_name':'worker','ack_policy':'explicit'",
            "durable",
            "'durable_name':'durable'," + WATCHER,
            "acked",
            "'ack_policy':'explicit','deliver_subject':'_INBOX.w'",
            "watcher",
            WATCHER,
            "pulled",
            "'ack_policy':'none'",
            "copy",
            "'direct':true," + WATCHER);

    private TestingLinkedTenant tenant;
    private TestingClient owner;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        List<String> reads = new ArrayList<>(List.of("$JS.FC.>", "$JS.ACK.KV_b.granted.*.*.*.*.*"));
        for (String request : List.of(
                "STREAM.NAMES",
                "STREAM.INFO.*",
                "STREAM.MSG.GET.*",
                "CONSUMER.INFO.>",
                "CONSUMER.CREATE.>",
                "CONSUMER.DELETE.>")) {
            reads.addAll(List.of(API + request, "$JS.API." + request));
        }
        tenant = new TestingLinkedTenant(directory);
        tenant.start(reads);
        owner = tenant.connect("e0", "a");
        for (String region : List.of("east", "west")) {
            TestingSites.await(
                    region,
                    () -> owner.request("$JS.region-" + region + ".API.INFO", null, "", PATIENCE)
                            .has("streams"));
        }
        owner.stream("KV_b", "'subjects':['$KV.b.>'],'max_msgs_per_subject':1,'placement':{'tags':['e0']}");
        owner.stream("OBJ_b", "'subjects':['$O.b.>'],'allow_rollup_hdrs':true,'placement':{'tags':['e0']}");
        owner.publish("$KV.b.key", 1, 1);
        for (String stream : STREAMS) {
            OTHERS.forEach((name, settings) -> assertDone(put(owner, stream, name, settings)));
        }
    }

    @AfterAll
    void stop() {
        tenant.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"e0", "e1", "w", "edge"})
    void aReaderManagesOnlyWatchers(String node) throws Exception {
        TestingClient reader = reader(node);
        for (String stream : STREAMS) {
            OTHERS.forEach((name, settings) -> {
                assertRefused(put(reader, stream, name, settings + ",'description':'changed'"));
                assertRefused(put(reader, stream, name, WATCHER));
                assertRefused(delete(reader, stream, name));
            });
            String namedInBody = "{'stream_name':'" + stream + "','config':{'name':'durable'," + WATCHER + "}}";
            assertRefused(reader.request(API + "CONSUMER.CREATE." + stream, null, namedInBody, PATIENCE));
            assertRefused(put(reader, stream, "new", "'durable_name':'new'," + WATCHER));
            assertDone(put(reader, stream, node, WATCHER));
            assertDone(delete(reader, stream, node));
        }
        assertDone(put(reader, "KV_b", "granted", "'durable_name':'granted','ack_policy':'explicit'"));
        assertDone(delete(reader, "KV_b", "granted"));
    }

    @Test
    void aWatcherInAPrivateInboxIsClosedToOtherReaders() throws Exception {
        assertDone(put(owner, "KV_b", "bobs", "'ack_policy':'none','deliver_subject':'_INBOX_bob.w'"));
        TestingClient reader = reader("e1");

        assertRefused(put(reader, "KV_b", "bobs", WATCHER));
        assertRefused(delete(reader, "KV_b", "bobs"));
        assertDone(delete(tenant.connect("e1", "a"), "KV_b", "bobs"));
    }

    @Test
    void aWatcherInTheSharedInboxBelongsToItsReaderOnEveryNode() throws Exception {
        assertDone(put(reader("e1"), "KV_b", "shared", WATCHER));
        TestingClient other = tenant.connect("e0", "a-reader");
        assertRefused(put(other, "KV_b", "shared", WATCHER));
        assertRefused(delete(other, "KV_b", "shared"));
        assertDone(delete(reader("e0"), "KV_b", "shared"));
    }

    @Test
    void aReaderListsAndDownloads() throws Exception {
        ObjectStoreOptions patient =
                ObjectStoreOptions.builder().jsRequestTimeout(PATIENCE).build();
        owner.nats().objectStore("b", patient).put("file", new byte[300_000]);
        Connection reader = reader("e1").nats();
        ByteArrayOutputStream download = new ByteArrayOutputStream();

        reader.objectStore("b", patient).get("file", download);

        assertThat(download.size()).isEqualTo(300_000);
        assertThat(reader.keyValue(
                                "b",
                                KeyValueOptions.builder()
                                        .jsRequestTimeout(PATIENCE)
                                        .build())
                        .keys())
                .containsExactly("key");
    }

    @Test
    void aReadersEdgeSiteMirrorsTheBucket() throws Exception {
        TestingClient edge = reader("edge");
        edge.stream("COPY", "'mirror':{'name':'KV_b','external':{'api':'$JS.hub.API'}}");
        edge.await("STREAM.INFO.COPY", "/state/messages", 1);
    }

    private TestingClient reader(String node) throws Exception {
        TestingClient reader = tenant.connect(node, "a-preset");
        for (String stream : STREAMS) {
            TestingSites.await(
                    stream + " at " + node,
                    () -> reader.request(API + "STREAM.INFO." + stream, null, "", PATIENCE)
                            .has("state"));
        }
        return reader;
    }

    private static JsonNode put(TestingClient client, String stream, String name, String settings) {
        String body =
                "{'stream_name':'%s','config':{'inactive_threshold':3600000000000,%s}}".formatted(stream, settings);
        return client.request(API + "CONSUMER.CREATE." + stream + "." + name, null, body, PATIENCE);
    }

    private static JsonNode delete(TestingClient client, String stream, String name) {
        return client.request(API + "CONSUMER.DELETE." + stream + "." + name, null, "", PATIENCE);
    }

    private static void assertDone(JsonNode answer) {
        assertThat(answer.toString()).contains("_response").doesNotContain("\"error\"");
    }

    private static void assertRefused(JsonNode answer) {
        assertThat(answer.toString()).contains("only its own watchers");
    }
}
