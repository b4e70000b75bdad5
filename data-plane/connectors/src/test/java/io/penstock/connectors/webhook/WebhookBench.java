package io.penstock.connectors.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.TestingStream;
import io.penstock.egress.WebhookSignature;
import io.penstock.testkit.ServerProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./penstock bench connectors}: 1,000 calls of 100 ms, 16 at a time, with and without a failing and a slow job. */
@Tag("bench")
class WebhookBench {
    private static final int ROUNDS = Integer.getInteger("connectors.rounds", 5);
    private static final int GOOD_JOBS = 1_000;

    @Test
    void measure(@TempDir Path folder) throws Exception {
        try (ServerProcess broker = TestingStream.startBroker(folder)) {
            seconds(broker, false);
            for (int round = 1; round <= ROUNDS; round++) {
                double alone = seconds(broker, false);
                double beside = seconds(broker, true);
                System.out.printf(
                        Locale.ROOT,
                        "webhook   round %d: %.2f s alone, %.2f s beside bad jobs, ratio %.2f%n",
                        round,
                        alone,
                        beside,
                        beside / alone);
            }
        }
    }

    private static double seconds(ServerProcess broker, boolean withBadJobs) throws Exception {
        CountDownLatch left = new CountDownLatch(GOOD_JOBS);
        HttpServer server = receiver(left);
        try (TestingStream stream = new TestingStream(broker)) {
            for (int i = 0; i < GOOD_JOBS; i++) {
                if (withBadJobs && i == 10) {
                    stream.publish("a", "failing");
                    stream.publish("a", "slow");
                }
                stream.publish("a", "good");
            }
            stream.onError = Definition.OnError.DEAD_LETTER;
            String url = "http://peer.test:" + server.getAddress().getPort();
            var webhook = new Definition.Webhook(url, 16, null, null, null, null);
            var secrets = new ConnectorSecrets(null, null, null, url, WebhookSignature.secret(new byte[32]), null);
            long begin = System.nanoTime();
            stream.run(new WebhookOut(), stream.remote(ConnectorType.WEBHOOK_OUT, null, webhook, secrets));
            if (!left.await(2, TimeUnit.MINUTES)) {
                throw new AssertionError(left.getCount() + " good jobs were not delivered");
            }
            return (System.nanoTime() - begin) / 1e9;
        } finally {
            server.stop(0);
        }
    }

    private static HttpServer receiver(CountDownLatch good) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", exchange -> {
            try (exchange) {
                String job = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                LockSupport.parkNanos(
                        Duration.ofMillis(job.equals("slow") ? 12_000 : 100).toNanos());
                exchange.sendResponseHeaders(job.equals("failing") ? 500 : 204, -1);
                if (job.equals("good")) {
                    good.countDown();
                }
            }
        });
        server.start();
        return server;
    }
}
