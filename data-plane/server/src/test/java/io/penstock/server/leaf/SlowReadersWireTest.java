package io.penstock.server.leaf;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.MessageHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** jnats reads twice {@code max_pending} over a slow link, with its own and the server's defaults. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowReadersWireTest {
    private static final int MESSAGES = 500;
    private static final int MESSAGE_BYTES = 256 << 10;
    private static final int BYTES_PER_SECOND = 30 << 20;

    private static final String HUB = """
            jetstream { store_dir: "@STORE@", domain: hub }
            leafnodes { listen: "127.0.0.1:%d", no_advertise: true, compression: off, authorization { timeout: 10 } }
            accounts {
              A {
                jetstream: enabled, users: [{user: a, password: p}]
                exports: [{service: "$JS.API.CONSUMER.>", response_type: stream}, {service: "$JS.API.STREAM.INFO.*"},
                  {service: "$JS.ACK.>"}]
              }
              B {
                users: [{user: b, password: p}]
                imports: [
                  {service: {account: A, subject: "$JS.API.CONSUMER.>"}, to: "a.CONSUMER.>"},
                  {service: {account: A, subject: "$JS.API.STREAM.INFO.*"}, to: "a.STREAM.INFO.*"},
                  {service: {account: A, subject: "$JS.ACK.>"}}
                ]
              }
            }
            """;

    private final int leafPort = FreePorts.take(1).getFirst();
    private TestingSites sites;
    private TestingNodeProcess hub;
    private TestingClient owner;

    @BeforeAll
    void fill(@TempDir Path directory) throws Exception {
        sites = new TestingSites(directory);
        hub = sites.start(TestingProgram.OURS, "hub", HUB.formatted(leafPort));
        owner = new TestingClient(sites.connect(hub, "a"));
        owner.nats()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder().name("BIG").build());
        for (int i = 0; i < MESSAGES; i++) {
            owner.nats().jetStream().publish("BIG", new byte[MESSAGE_BYTES]);
        }
    }

    @AfterAll
    void stop() throws Exception {
        sites.close();
    }

    @Test
    void aPullThroughAnImportWaitsForTheWorker() throws Exception {
        consume(connectSlowly("b"), JetStreamOptions.builder().prefix("a").build(), "imported");
    }

    @Test
    void aPullAtAnEdgeSiteWaitsForTheLeafLink() throws Exception {
        TestingLink link = sites.keep(new TestingLink(leafPort, BYTES_PER_SECOND));
        String remote = "leafnodes { remotes: [{url: \"nats://a:p@127.0.0.1:%d\", first_info_timeout: 10s}] }";
        TestingNodeProcess edge = sites.start(TestingProgram.REFERENCE, "edge", remote.formatted(link.port()));
        Connection worker = sites.connect(edge, (String) null);
        TestingSites.settle(worker, owner.nats());

        consume(worker, JetStreamOptions.builder().domain("hub").build(), "edge");
    }

    @Test
    void aPushConsumerWithoutFlowControlWaitsForItsSubscriber() throws Exception {
        Connection reader = connectSlowly("a");
        Worker worker = new Worker();

        reader.jetStream().subscribe("BIG", reader.createDispatcher(), worker, false);

        worker.assertGetsEachMessageOnce();
    }

    @Test
    void severalPushConsumersWithFlowControlWaitForTheirConnection() throws Exception {
        Connection reader = connectSlowly("a");
        PushSubscribeOptions options = ConsumerConfiguration.builder()
                .flowControl(Duration.ofSeconds(30))
                .buildPushSubscribeOptions();
        List<Worker> workers = List.of(new Worker(), new Worker(), new Worker(), new Worker());

        for (Worker worker : workers) {
            reader.jetStream().subscribe("BIG", reader.createDispatcher(), worker, false, options);
        }

        for (Worker worker : workers) {
            worker.assertGetsEachMessageOnce();
        }
    }

    private Connection connectSlowly(String user) throws Exception {
        TestingLink link = sites.keep(new TestingLink(hub.port("nats"), BYTES_PER_SECOND));
        return sites.keep(Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + link.port())
                .userInfo(user, "p")
                .connectionTimeout(TestingSites.PATIENCE)
                .build()));
    }

    private void consume(Connection connection, JetStreamOptions api, String name) throws Exception {
        owner.consumer("BIG", name, "'ack_policy':'explicit'");
        Worker worker = new Worker();
        sites.keep(connection.getConsumerContext("BIG", name, api).consume(worker));
        worker.assertGetsEachMessageOnce();
    }

    private static final class Worker implements MessageHandler {
        private final BlockingQueue<List<Long>> seen = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(Message message) {
            seen.add(List.of(
                    message.metaData().streamSequence(), message.metaData().deliveredCount()));
            message.ack();
        }

        void assertGetsEachMessageOnce() throws InterruptedException {
            for (long sequence = 1; sequence <= MESSAGES; sequence++) {
                assertThat(seen.poll(TestingSites.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .as("sequence and delivery count")
                        .isEqualTo(List.of(sequence, 1L));
            }
        }
    }
}
