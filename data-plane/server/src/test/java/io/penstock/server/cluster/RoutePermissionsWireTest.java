package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same two files for two of our nodes and for two of nats-server: the same messages cross. */
@Tag("wire")
class RoutePermissionsWireTest {
    private static final String EXPORTS = "export { allow: [\"a.>\", \"b.>\", end], deny: [\"a.hidden\", \"b.x\"] }";
    private static final String IMPORTS = "import { deny: \"b.unwanted\" }";

    @TempDir
    private Path directory;

    private TestingNodeProcess start(boolean reference, String name, String cluster) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        String file = Files.writeString(home.resolve("node.conf"), """
                server_name: %s
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                cluster { name: C, %s }
                """.formatted(name, cluster))
                .toString();
        return reference
                ? TestingNodeProcess.start(Programs.reference(), home, "-c", file)
                : TestingNodeProcess.start(home, "-c", file);
    }

    @ParameterizedTest(name = "nats-server: {0}")
    @ValueSource(booleans = {true, false})
    void onlyWhatIsExportedAndImportedCrosses(boolean reference) throws Exception {
        String address = "127.0.0.1:" + FreePorts.take(1).getFirst();
        try (TestingNodeProcess from = start(
                        reference,
                        "from",
                        "listen: \"%s\", compression: s2_best, permissions { %s }".formatted(address, EXPORTS));
                TestingNodeProcess to = start(
                        reference,
                        "to",
                        "listen: \"127.0.0.1:-1\", routes: [\"nats-route://%s\"], permissions { %s }"
                                .formatted(address, IMPORTS));
                TestingNodeProcess.Client sender = from.connect("");
                TestingNodeProcess.Client listener = to.connect("")) {
            listener.send(
                    "SUB a.* 1\r\nSUB b.x 2\r\nSUB b.unwanted 3\r\nSUB b.y q 4\r\nSUB c 5\r\nSUB > 6\r\nSUB end 7\r\n");
            Awaitility.await("the interest")
                    .atMost(TestingProcessCluster.PATIENCE)
                    .until(() -> wanted(from).containsAll(List.of("a.*", "b.y", "end")));

            for (String subject : List.of("a.shown", "a.hidden", "b.x", "b.unwanted", "b.y", "c", "end")) {
                sender.send("PUB " + subject + " 0\r\n\r\n");
            }
            List<String> arrived = new ArrayList<>();
            while (!arrived.contains("end")) {
                arrived.add(listener.await("MSG ").split(" ")[1]);
            }

            assertThat(arrived).containsOnly("a.shown", "b.y", "end");
            assertThat(wanted(from)).containsExactlyInAnyOrder("a.*", "b.y", "end");
            JsonNode page = to.json("routez");
            assertThat(page.path("import")).hasToString("{\"deny\":[\"b.unwanted\"]}");
            assertThat(page.path("routes").path(0).path("export"))
                    .hasToString("{\"allow\":[\"a.>\",\"b.>\",\"end\"],\"deny\":[\"a.hidden\",\"b.x\"]}");
            assertThat(page.findValuesAsText("compression")).containsOnly("s2_best");
        }
    }

    private static List<String> wanted(TestingNodeProcess node) throws IOException, InterruptedException {
        List<String> patterns = new ArrayList<>();
        node.json("routez?subs=1")
                .findValues("subscriptions_list")
                .forEach(list -> list.forEach(one -> patterns.add(one.asText())));
        return patterns;
    }
}
