package io.penstock.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the server hands to JetStream comes back in the log and the metrics of a real process. */
@Tag("wire")
class JetStreamMetricsWireTest {
    @TempDir
    Path directory;

    @Test
    void showsLoopsLatenciesAndMemory() throws Exception {
        String configuration = """
                http: "127.0.0.1:-1"
                jetstream { store_dir: "%s", loops: 5, max_mem: 100TB }
                """.formatted(directory);
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration);
                TestingNodeProcess.Client client = node.connect("")) {
            assertThat(client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"))
                    .doesNotContain("error");
            assertThat(client.request("S", "hello")).contains("\"seq\":1");

            assertThat(node.log()).contains("Memory: ", "Loops:           5", "max_mem is above");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(node.get("metrics").body())
                            .containsPattern("penstock_jetstream_publish_seconds_count [1-9]")
                            .containsPattern("penstock_jetstream_api_request_seconds_count [1-9]")
                            .containsPattern("penstock_jetstream_loop_turn_seconds_count [1-9]")
                            .containsPattern("penstock_journal_sync_seconds_count [1-9]")
                            .containsPattern("penstock_memory_budget_bytes\\{budget=\"index\"} [1-9]")
                            .containsPattern(
                                    "penstock_account_memory_bytes\\{account=\".G\",budget=\"jetstream\"} [1-9]"));
        }
    }

    @Test
    void showsWhyAConsumerStallsAndBoundsTheConsumersOfAnAccount() throws Exception {
        String configuration = "http: \"127.0.0.1:-1\"\njetstream { store_dir: \"%s\" }".formatted(directory);
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, configuration);
                TestingNodeProcess.Client client = node.connect("")) {
            client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"max_msgs\":1}");
            client.request("$JS.API.STREAM.CREATE.M", "{\"name\":\"M\",\"mirror\":{\"name\":\"GONE\"}}");
            client.request("S", "one");
            client.request("S", "two");
            for (int i = 100; i < 360; i++) {
                client.request(
                        "$JS.API.CONSUMER.CREATE.S.c" + i,
                        "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c" + i + "\"}}");
            }
            String metrics = node.get("metrics").body();
            assertThat(metrics)
                    .contains(
                            "penstock_consumer_stalled{account=\"$G\",consumer=\"c100\",reason=\"nobody_pulling\",stream=\"S\"} 1",
                            "penstock_consumer_pending_messages{account=\"$G\",consumer=\"c100\",stream=\"S\"} 1",
                            "penstock_stream_discarded_messages_total{account=\"$G\",stream=\"S\"} 1",
                            "penstock_stream_source_lag_seconds{account=\"$G\",stream=\"M\"} ");
            assertThat(metrics.lines().filter(line -> line.startsWith("penstock_consumer_acks_total")))
                    .hasSize(256);
        }
    }
}
