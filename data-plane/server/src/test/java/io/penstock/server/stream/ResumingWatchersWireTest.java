package io.penstock.server.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The watcher of nats.go, run by the command-line client, on a bucket with {@code max_consumers: 1}. */
@Tag("wire")
class ResumingWatchersWireTest {
    private static final String RESUMING = "{'stream_name':'KV_b','config':{'ack_policy':'none','num_replicas':1,"
            + "'deliver_subject':'filler','deliver_policy':'by_start_sequence','opt_start_seq':1}}";

    @TempDir
    private Path directory;

    @Test
    void aWatcherStaysOpenAtTwiceTheLimitAndResumesAboveTheLimit() throws Exception {
        Path output = directory.resolve("watch.out");
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, null, null)) {
            nodes.start(0, false);
            nodes.awaitReady();
            try (TestingClient client = nodes.connect(0, "a")) {
                client.stream("KV_b", "'subjects':['$KV.b.>'],'max_msgs_per_subject':1,'max_consumers':1");
            }
            nodes.succeed(0, "kv", "put", "b", "key", "first");
            String server = "--server=nats://a:a@127.0.0.1:" + nodes.node(0).port("nats");
            Process watcher = new ProcessBuilder(
                            TestingProcessCluster.cli().toString(), "--no-context", server, "kv", "watch", "b")
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try (TestingClient client = nodes.connect(0, "a")) {
                awaitText(output, "first");
                Subscription answers = client.nats().subscribe("_INBOX.>");
                var _ = client.nats().subscribe("filler");
                String old = client.require("CONSUMER.NAMES.KV_b", "")
                        .at("/consumers/0")
                        .asText();
                client.require("CONSUMER.DELETE.KV_b." + old, "");
                client.require("CONSUMER.CREATE.KV_b.one", RESUMING);
                client.require("CONSUMER.CREATE.KV_b.two", RESUMING);

                // The watcher asks for a new consumer once it has missed its heartbeats.
                TestingClient.eventually().until(() -> {
                    Message answer = answers.nextMessage(Duration.ofSeconds(1));
                    return answer != null && TestingClient.text(answer).contains("\"err_code\":10023");
                });
                client.require("CONSUMER.DELETE.KV_b.two", "");
                nodes.succeed(0, "kv", "put", "b", "key", "second");

                awaitText(output, "second");
                assertThat(client.require("STREAM.INFO.KV_b", "")
                                .at("/state/consumer_count")
                                .asInt())
                        .isEqualTo(2);
            } finally {
                watcher.destroyForcibly();
            }
        }
    }

    private static void awaitText(Path file, String text) {
        TestingClient.eventually()
                .untilAsserted(() -> assertThat(Files.readString(file)).contains(text));
    }
}
