package io.penstock.jetstream.node.aside;

import static io.penstock.jetstream.TestingServer.STORE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.aside.KeptRegistry;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.storage.archive.TestingObjects;
import io.penstock.storage.disk.TestingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a node alone keeps aside, as the system account lists, restores and discards it. */
class KeptItemsTest {
    private static final Path SOLO = STORE.resolve("streams");
    private static final Path DIVERGED = STORE.resolve("damaged/1/groups/G");

    private final TestingDisk disk = new TestingDisk();
    private final TestingObjects objects = new TestingObjects();
    private TestingDisk.Kind kind = TestingDisk.Kind.PLAIN;

    private TestingServer start() {
        return new TestingServer(JetStreamOptions.builder(STORE, "n1")
                .disk(kind.over(disk, STORE))
                .archive(objects.archive(16 << 20))
                .loops(1)
                .build());
    }

    /** Stream S with the messages 1 to 10 but 4, and a consumer that has acknowledged the first two. */
    private void fill() throws InterruptedException {
        try (TestingServer server = start()) {
            server.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"subjects\":[\"s.>\"]}");
            server.request(
                    "$JS.API.CONSUMER.CREATE.S.c",
                    "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}}");
            for (int i = 1; i <= 10; i++) {
                TestingServer.next(server.send("s." + i, "<" + i + ">", "Color", "c" + i));
            }
            server.request("$JS.API.STREAM.MSG.DELETE.S", "{\"seq\":4}");
            BlockingQueue<Message> pulled = server.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "2");
            for (int i = 0; i < 2; i++) {
                TestingServer.next(server.send(TestingServer.next(pulled).reply(), "+ACK"));
            }
        }
    }

    private void copy(Path from, Path to) {
        for (Path file : filesIn(from)) {
            Path target = to.resolve(from.relativize(file));
            disk.createDirectories(target.getParent());
            disk.overwrite(target, disk.bytes(file));
        }
    }

    private List<Path> filesIn(Path folder) {
        return disk.files().stream().filter(file -> file.startsWith(folder)).toList();
    }

    private Map<Path, byte[]> manifests() {
        Map<Path, byte[]> found = new HashMap<>();
        filesIn(SOLO).stream()
                .filter(file -> file.getFileName().toString().startsWith("manifest"))
                .forEach(file -> found.put(file, disk.bytes(file)));
        return found;
    }

    private static JsonNode ask(TestingServer server, String action, String body) throws InterruptedException {
        return TestingSimNode.json(TestingServer.next(server.sendAsSystem("META.STORE." + action, body)));
    }

    private static JsonNode items(TestingServer server) throws InterruptedException {
        return ask(server, "LIST", "").get("items");
    }

    private static JsonNode change(TestingServer server, String action, JsonNode item, String name)
            throws InterruptedException {
        return ask(server, action, "{\"node\":\"n1\",\"id\":" + item.get("id") + ",\"name\":\"" + name + "\"}");
    }

    private static void succeed(TestingServer server, String action, JsonNode item, String name)
            throws InterruptedException {
        JsonNode answer = change(server, action, item, name);
        assertThat(answer.path("success").asBoolean()).as(answer.toString()).isTrue();
    }

    private static String refusal(JsonNode answer) {
        return answer.at("/error/description").asText();
    }

    private static JsonNode info(TestingServer server, String stream) throws InterruptedException {
        return server.request("$JS.API.STREAM.INFO." + stream, "");
    }

    private static List<JsonNode> messages(TestingServer server, String stream, int last) throws InterruptedException {
        List<JsonNode> all = new ArrayList<>();
        for (int sequence = 1; sequence <= last; sequence++) {
            all.add(server.request("$JS.API.STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + "}")
                    .get("message"));
        }
        return all;
    }

    @ParameterizedTest
    @EnumSource
    void aDivergedCopyIsUrgentUntilItIsRestoredBesideTheLiveStream(TestingDisk.Kind over) throws Exception {
        kind = over;
        fill();
        copy(SOLO, DIVERGED);
        try (TestingServer server = start()) {
            JsonNode item = items(server).get(0);
            assertThat(item.toString())
                    .contains("\"kind\":\"diverged_copy\",\"account\":\"A\",\"stream\":\"S\"", "\"messages\":9")
                    .endsWith("\"urgent\":true,\"restorable\":true}");
            assertThat(server.jetStream.failedStream()).contains(item.get("id").asText(), "penstock-admin store list");
            assertThat(server.jetStream.storage().kept()).isEqualTo(new KeptRegistry.Counts(1, 1));
            assertThat(refusal(change(server, "RESTORE", item, ""))).contains("has a stream named \"S\"");
            assertThat(refusal(change(server, "RESTORE", item, "a.b"))).contains("can not contain");

            succeed(server, "RESTORE", item, " OLD ");

            assertThat(messages(server, "OLD", 10)).isEqualTo(messages(server, "S", 10));
            assertThat(info(server, "OLD").at("/state/messages").asInt()).isEqualTo(9);
            assertThat(info(server, "OLD").get("config").has("subjects")).isFalse();
            assertThat(TestingServer.next(server.send("$JS.API.CONSUMER.MSG.NEXT.OLD.c", "1"))
                            .payload())
                    .isEqualTo("<3>");
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(disk.list(STORE.resolve("damaged"))).isEmpty();
        }
    }

    @Test
    void aCopyOfAStreamThatIsGoneComesBackUnderItsNameAndSubjects() throws Exception {
        fill();
        copy(SOLO, DIVERGED);
        try (TestingServer server = start()) {
            server.request("$JS.API.STREAM.DELETE.S", "");
            succeed(server, "RESTORE", items(server).get(0), "");
            try (TestingServer afterPowerLoss = new TestingServer(disk.forcedOnly(), 1)) {
                assertThat(afterPowerLoss.request("s.x", "").get("seq").asInt()).isEqualTo(11);
                assertThat(items(afterPowerLoss)).isEmpty();
            }
        }
    }

    @Test
    void aRestoreThatFailsLeavesTheFolderAsItWas() throws Exception {
        fill();
        copy(SOLO, DIVERGED);
        Path segment = filesIn(DIVERGED).stream()
                .filter(file -> file.toString().endsWith(".seg"))
                .findFirst()
                .orElseThrow();
        byte[] bytes = Arrays.copyOf(disk.bytes(segment), disk.bytes(segment).length + 100);
        bytes[100] ^= 1;
        disk.overwrite(segment, bytes);
        try (TestingServer server = start()) {
            assertThat(refusal(change(server, "RESTORE", items(server).get(0), "OLD")))
                    .contains("is damaged");
            assertThat(Answers.error(info(server, "OLD"))).isEqualTo(10059);
            assertThat(items(server)).hasSize(1);
            assertThat(disk.bytes(segment)).isEqualTo(bytes);
        }
    }

    @Test
    void aRestoredStreamSharesNoArchivedObjectWithTheLiveOne() throws Exception {
        try (TestingServer server = start()) {
            server.request(
                    "$JS.API.STREAM.CREATE.S",
                    "{\"name\":\"S\",\"subjects\":[\"s\"],\"metadata\":{\"" + ArchivePolicy.AFTER_KEY + "\":\"1s\"}}");
            server.request("s", "archived");
            TestingServer.await(() -> server.checkpoint()
                    && filesIn(SOLO).stream().noneMatch(file -> file.toString().endsWith(".seg")));
        }
        copy(SOLO, DIVERGED);
        List<String> folders = objects.list("");
        List<String> live = objects.list(folders.getFirst());
        try (TestingServer server = start()) {
            succeed(server, "RESTORE", items(server).get(0), "OLD");
            assertThat(messages(server, "OLD", 1)).doesNotContainNull().isEqualTo(messages(server, "S", 1));
            TestingServer.await(() -> objects.list("").size() > folders.size());
            assertThat(objects.list(folders.getFirst())).containsAll(live);
        }
    }

    @Test
    void aDiscardDeletesOnlyItsItemAndNoIdIsAPath() throws Exception {
        fill();
        copy(SOLO, DIVERGED);
        copy(STORE.resolve("journal"), STORE.resolve("damaged/1/journal"));
        try (TestingServer server = start()) {
            JsonNode items = items(server);
            assertThat(items.findValuesAsText("urgent")).containsExactly("true", "false");
            assertThat(refusal(change(server, "RESTORE", items.get(1), "X"))).contains("not a readable stream");
            for (String id : List.of("streams", "damaged/1", items.at("/0/path").asText())) {
                assertThat(refusal(ask(server, "DISCARD", "{\"node\":\"n1\",\"id\":\"" + id + "\"}")))
                        .contains("has no item");
            }
            String id = "\"id\":" + items.at("/0/id") + "}";
            assertThat(refusal(ask(server, "DISCARD", "{" + id))).contains("are required");
            List<BlockingQueue<Message>> elsewhere = List.of(
                    server.sendAsSystem("META.STORE.DISCARD", "{\"node\":\"n2\"," + id),
                    server.sendAsSystem("META.STORE.DISCARD", "{\"cluster\":\"west\",\"node\":\"n1\"," + id));

            succeed(server, "DISCARD", items.get(1), "");
            assertThat(items(server)).containsExactly(items.get(0));
            assertThat(elsewhere).allMatch(BlockingQueue::isEmpty);
            succeed(server, "DISCARD", items.get(0), "");
            assertThat(disk.list(STORE.resolve("damaged"))).isEmpty();
            assertThat(info(server, "S").at("/state/messages").asInt()).isEqualTo(9);
        }
    }

    @Test
    void aFolderThatIsAddedLaterIsFoundAndAPurgeOfItsAccountDeletesIt() throws Exception {
        fill();
        Path stream = manifests().keySet().iterator().next().getParent();
        Path ofAnother = STORE.resolve("groups/G/.quarantine/AB.S.0000000000000001.1");
        disk.createDirectories(ofAnother);
        copy(stream, SOLO.resolve(".quarantine/A.S.0000000000000001.1"));
        copy(SOLO, STORE.resolve("groups/G"));
        copy(SOLO, STORE.resolve("incoming"));
        try (TestingServer server = start()) {
            assertThat(server.jetStream.failedStream()).isNull();
            disk.createDirectories(DIVERGED.getParent());
            disk.rename(STORE.resolve("incoming"), DIVERGED);
            TestingServer.await(() -> server.jetStream.failedStream() != null);

            server.purgeAccount("A");
            TestingServer.await(() -> items(server).size() == 1);
            assertThat(items(server).at("/0/path").asText()).isEqualTo(ofAnother.toString());
            assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".seg"));
        }
    }

    @Test
    void deletingAnAccountsClaimsDeletesItsFoldersOnlyOnceItsStreamsAreGone() throws Exception {
        fill();
        copy(SOLO, DIVERGED);
        try (TestingServer server = start()) {
            server.accounts.accountDeleted("A");
            server.request("$JS.API.STREAM.DELETE.S", "");
            assertThat(items(server)).hasSize(1);

            server.accounts.accountDeleted("A");

            TestingServer.await(() -> items(server).isEmpty());
        }
    }

    @Test
    void aStreamWhoseManifestsAreGoneIsMissingUntilTheyAreBackOrItIsDiscarded() throws Exception {
        fill();
        Map<Path, byte[]> manifests = manifests();
        deleteAll(manifests);
        JsonNode item;
        try (TestingServer server = start()) {
            item = items(server).get(0);
            assertThat(item.toString())
                    .contains("\"kind\":\"missing_stream\",\"account\":\"A\",\"stream\":\"S\"")
                    .endsWith("\"urgent\":true,\"restorable\":false}");
        }
        manifests.forEach(disk::overwrite);
        try (TestingServer server = start()) {
            assertThat(items(server)).isEmpty();
            assertThat(info(server, "S").at("/state/messages").asInt()).isEqualTo(9);
        }
        deleteAll(manifests);
        try (TestingServer server = start()) {
            succeed(server, "DISCARD", item, "");
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".seg"));
        }
        try (TestingServer server = start()) {
            assertThat(items(server)).isEmpty();
        }
    }

    private void deleteAll(Map<Path, byte[]> files) throws IOException {
        for (Path file : files.keySet()) {
            disk.delete(file);
        }
    }

    @Test
    void olderManifestsThatArePutBackDestroyNoNewerMessage() throws Exception {
        fill();
        Map<Path, byte[]> older = manifests();
        try (TestingServer server = start()) {
            server.request("s.x", "<newer>");
        }
        older.forEach(disk::overwrite);
        try (TestingServer server = start()) {
            assertThat(server.jetStream.failedStream()).contains("'A > S'", "newer than their stream's checkpoint");
            assertThat(filesIn(Path.of(items(server).at("/0/path").asText())))
                    .anyMatch(file -> new String(disk.bytes(file), ISO_8859_1).contains("<newer>"));
        }
    }
}
