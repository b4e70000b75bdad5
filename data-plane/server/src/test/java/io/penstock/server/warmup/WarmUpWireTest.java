package io.penstock.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingPem;
import io.penstock.server.TestingProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("wire")
class WarmUpWireTest {
    @TempDir
    private Path directory;

    @Test
    void aNodeIsReadyAfterItsWarmUpWhichLeavesNoTrace() throws Exception {
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, null, new TestingPem(directory))) {
            nodes.jetStream("warm_up: \"170s\", key: secret");
            nodes.start(0);
            TestingNodeProcess node = nodes.node(0);
            TestingClient.eventually()
                    .until(() -> node.get("healthz?joined=1").body().contains("warming up"));
            assertThat(node.get("healthz").statusCode()).isEqualTo(200);

            node.awaitReady();

            assertThat(node.log())
                    .contains("Warm-up finished")
                    .containsOnlyOnce("Starting JetStream")
                    .doesNotContain("warm-up-");
            assertThat(node.json("varz").required("total_connections").asInt()).isZero();
            assertThat(node.json("jsz").required("streams").asInt()).isZero();
            assertThat(node.json("jsz").requiredAt("/api/total").asInt()).isZero();
            TestingClient.eventually()
                    .untilAsserted(() -> assertThat(node.get("stacksz").body()).containsOnlyOnce("peer-links"));
            try (Stream<Path> files = Files.walk(directory)) {
                assertThat(files).noneMatch(file -> file.toString().contains("warm-up"));
            }
        }
    }
}
