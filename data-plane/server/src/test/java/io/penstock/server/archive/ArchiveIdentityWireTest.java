package io.penstock.server.archive;

import static io.penstock.server.TestingClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node process meets a folder that is not its archive, or that a newer copy of its store has written. */
@Tag("wire")
class ArchiveIdentityWireTest {
    private static final String REFUSAL = "nothing is written or deleted there";
    private static final String STREAM = "{\"name\":\"S\",\"metadata\":{\"penstock.local_bytes\":\"1KiB\"}}";

    @TempDir
    private Path directory;

    private String configure(String name, String store, String more) throws IOException {
        return Files.writeString(directory.resolve("node.conf"), """
                        server_name: %s
                        listen: "127.0.0.1:-1"
                        http: "127.0.0.1:-1"
                        jetstream { store_dir: "%s", %s }
                        """.formatted(name, directory.resolve(store), more))
                .toString();
    }

    private String archive(String more) {
        return "archive { dir: \"%s\", %s }".formatted(directory.resolve("mount/archive"), more);
    }

    private TestingNodeProcess start(String name, String store) throws IOException {
        return TestingNodeProcess.start(directory, "-c", configure(name, store, archive("")))
                .allowError(REFUSAL);
    }

    private static void publish(TestingNodeProcess node) throws IOException {
        try (Client client = node.connect("")) {
            client.request("$JS.API.STREAM.CREATE.S", STREAM);
            assertThat(client.request("S", "x".repeat(1200))).doesNotContain("error");
        }
    }

    private static void awaitArchived(TestingNodeProcess node, int messages) throws IOException {
        try (Client client = node.connect("")) {
            eventually()
                    .untilAsserted(() -> assertThat(client.request("$JS.API.STREAM.INFO.S", ""))
                            .contains("\"archived_bytes\":" + messages * 1231));
            for (int i = 1; i <= messages; i++) {
                assertThat(client.request("$JS.API.STREAM.MSG.GET.S", "{\"seq\":" + i + "}"))
                        .contains("\"data\"");
            }
        }
    }

    private static String awaitRefusal(TestingNodeProcess node) throws Exception {
        eventually().until(() -> node.get("healthz").statusCode() == 503);
        assertThat(node.get("healthz?joined=1").statusCode()).isEqualTo(200);
        return node.json("healthz").get("error").asText();
    }

    private List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(folder))) {
            return files.sorted().toList();
        }
    }

    private static void stop(TestingNodeProcess node) {
        node.terminate();
        node.awaitExit();
    }

    @Test
    void refusesWhatIsNotItsArchiveUntilItIsBackOrAdopted() throws Exception {
        try (TestingNodeProcess node = start("n1", "live")) {
            publish(node);
            awaitArchived(node, 1);
            stop(node);
        }
        for (Path file : files("live")) {
            Files.copy(
                    file,
                    directory
                            .resolve("older")
                            .resolve(directory.resolve("live").relativize(file))
                            .normalize());
        }

        Files.move(directory.resolve("mount"), directory.resolve("away"));
        try (TestingNodeProcess node = start("n1", "live")) {
            publish(node);
            assertThat(awaitRefusal(node)).contains("it is missing", "this store of node n1 archived to");
            assertThat(directory.resolve("mount")).doesNotExist();
            Files.move(directory.resolve("away"), directory.resolve("mount"));
            awaitArchived(node, 2);
            stop(node);
        }

        List<Path> before = files("mount");
        try (TestingNodeProcess node = start("n2", "foreign")) {
            publish(node);
            assertThat(awaitRefusal(node)).contains("belongs to node n1, and this store to node n2");
        }
        try (TestingNodeProcess node = start("n1", "older")) {
            publish(node);
            String refusal = awaitRefusal(node);
            assertThat(refusal).contains("was written by a newer copy of this store");
            assertThat(node.get("metrics").body()).containsPattern("penstock_archive_refused\\S* 1");
            assertThat(files("mount")).isEqualTo(before);

            configure("n1", "older", archive(refusal.replaceAll(".*(adopt: \"\\w+\").*", "$1")));
            node.signal("HUP");
            awaitArchived(node, 2);
            assertThat(node.get("healthz").statusCode()).isEqualTo(200);
            assertThat(files("mount"))
                    .containsAll(before.stream()
                            .filter(file -> !file.toString().contains("stores/"))
                            .toList());
        }

        String clustered = configure("n1", "live", "}\ncluster { name: C, listen: \"127.0.0.1:-1\"");
        assertThat(TestingNodeProcess.run(directory, "-c", clustered).toString())
                .contains("this store uses the archive at", "but none is configured");
    }
}
