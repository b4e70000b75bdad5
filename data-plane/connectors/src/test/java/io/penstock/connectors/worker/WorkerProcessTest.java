package io.penstock.connectors.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.Definition;
import io.penstock.egress.WebhookSignature;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real workers, runners and broker, with a webhook receiver of the test's own. */
@Tag("connectors")
class WorkerProcessTest {
    private static final String TOKEN = "token-9f8e7d6c5b4a";
    private static final ConditionFactory EVENTUALLY = await().atMost(Duration.ofMinutes(2));

    @TempDir
    Path folder;

    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private TestingServices services;
    private ServerProcess broker;
    private Connection nats;

    @BeforeEach
    void createAConnector() throws Exception {
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/" + TOKEN, exchange -> {
            received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
        opened.add(() -> receiver.stop(0));
        services = open(new TestingServices());
        broker = open(ServerProcess.start(
                Programs.broker(), folder.resolve("broker"), "jetstream { store_dir: \"@STORE@\" }"));
        nats = open(Nats.connect(new Options.Builder()
                .server(broker.url())
                .connectionTimeout(Duration.ofSeconds(30))
                .build()));
        String origin = "http://127.0.0.1:" + receiver.getAddress().getPort();
        Definition definition = TestingServices.webhook("S", origin);
        request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
        // A killed runner's last pull is redelivered after ack_wait.
        request(
                "$JS.API.CONSUMER.CREATE.S.connector-c",
                "{\"stream_name\":\"S\",\"config\":"
                        + ConnectorConsumer.config("c", definition)
                                .put("ack_wait", Duration.ofSeconds(2).toNanos()) + "}");
        services.put(
                "c",
                "account",
                definition,
                new ConnectorSecrets(
                        null,
                        null,
                        "Bearer " + TOKEN,
                        origin + "/" + TOKEN,
                        WebhookSignature.secret(new byte[32]),
                        null));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened.reversed()) {
            resource.close();
        }
    }

    @Test
    void keepsCopyingThroughARunnersCrashAndAHandoverAndLeavesNoRunnerBehind() throws Exception {
        TestingWorker first = open(TestingWorker.start(services, broker.url(), folder.resolve("first.log")));
        copies("one");
        assertThat(services.test("c").get(2, TimeUnit.MINUTES).cause()).isNull();

        ProcessHandle runner = first.process().children().findAny().orElseThrow();
        assertThat(Files.readString(Path.of("/proc", Long.toString(runner.pid()), "environ")))
                .doesNotContain(services.grantSecret);
        runner.destroyForcibly();
        EVENTUALLY.until(() -> get(first, "/q/metrics").contains("penstock_connectors_runner_failures_total 1"));
        copies("two");
        assertThat(get(first, "/q/health/ready")).contains("UP");

        first.process().destroy();
        EVENTUALLY.until(() -> !first.process().isAlive());
        assertThat(services.holder("c")).isNull();
        assertThat(services.report("c").copied()).isPositive();

        TestingWorker second = open(TestingWorker.start(services, broker.url(), folder.resolve("second.log")));
        copies("three");
        ProcessHandle orphan = second.process().children().findAny().orElseThrow();
        opened.add(orphan::destroyForcibly);
        second.process().destroyForcibly();
        // An exited orphan stays "alive" until init reaps it, but it has no command any more.
        EVENTUALLY.until(() -> orphan.info().command().isEmpty());
        assertThat(first.log() + second.log())
                .contains("Connector c")
                .doesNotContain(TOKEN, services.grantSecret, "Uncaught");
    }

    private void copies(String text) throws InterruptedException {
        request("S", text);
        EVENTUALLY.until(() -> received.contains(text));
    }

    private void request(String subject, String body) throws InterruptedException {
        assertThat(nats.request(subject, body.getBytes(UTF_8), Duration.ofMinutes(1))
                        .getData())
                .asString(UTF_8)
                .doesNotContain("\"error\"");
    }

    private static String get(TestingWorker worker, String path) throws IOException {
        try (InputStream in = worker.url(path).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }
}
