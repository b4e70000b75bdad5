package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The servers, relays and clients of one test of leaf links, closed together. */
public final class TestingSites implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final AtomicInteger NAMES = new AtomicInteger();

    private final Path directory;
    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();

    public TestingSites(Path directory) {
        this.directory = directory;
    }

    public <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Starts a server of this name; its store folder is {@code @STORE@}. */
    public TestingNodeProcess start(TestingProgram program, String name, String configuration) throws IOException {
        return keep(program.start(directory.resolve(name), complete(name, configuration)));
    }

    public void reload(TestingNodeProcess node, String name, String configuration)
            throws IOException, InterruptedException {
        assertThat(TestingProgram.reload(node, directory.resolve(name), complete(name, configuration)))
                .contains("Reloaded server configuration");
    }

    private String complete(String name, String configuration) {
        return "server_name: " + name + "\nhttp: \"127.0.0.1:-1\"\n"
                + configuration.replace(
                        "@STORE@", directory.resolve(name).resolve("store").toString());
    }

    /** @param user whose password is {@code p}; null for none */
    public Connection connect(TestingNodeProcess node, String user) throws IOException, InterruptedException {
        Options.Builder options = Options.builder();
        return connect(node, user == null ? options : options.userInfo(user, "p"));
    }

    public Connection connect(TestingNodeProcess node, Options.Builder options)
            throws IOException, InterruptedException {
        return keep(Nats.connect(options.server("nats://127.0.0.1:" + node.port("nats"))
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build()));
    }

    public static void await(String what, Callable<Boolean> condition) {
        polling(what).until(condition);
    }

    public static ConditionFactory polling(String what) {
        return Awaitility.await(what)
                .atMost(PATIENCE)
                .pollInSameThread()
                .ignoreExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(TestingClient.BACKOFF);
    }

    public static void awaitLinks(TestingNodeProcess node, int count) {
        await(count + " links", () -> node.json("leafz").path("leafnodes").asInt() == count);
    }

    /** Returns when what {@code to} has subscribed to so far is known at {@code from}, and what that has sent has arrived. */
    public static void settle(Connection from, Connection to) throws Exception {
        // A new link announces the existing subscriptions in any order, so only the second probe follows them all.
        probe(from, to);
        probe(from, to);
    }

    private static void probe(Connection from, Connection to) {
        String subject = "probe." + NAMES.incrementAndGet();
        Subscription probe = to.subscribe(subject);
        await("a way for " + subject, () -> {
            from.publish(subject, new byte[0]);
            return probe.nextMessage(Duration.ofMillis(20)) != null;
        });
        probe.unsubscribe();
    }

    /** The bodies that have arrived so far. */
    public static List<String> received(Subscription subscription) throws InterruptedException {
        List<String> bodies = new ArrayList<>();
        while (subscription.getPendingMessageCount() > 0) {
            bodies.add(new String(subscription.nextMessage(PATIENCE).getData(), StandardCharsets.UTF_8));
        }
        return bodies;
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        TestingNodeProcess.closeAll(opened);
    }
}
