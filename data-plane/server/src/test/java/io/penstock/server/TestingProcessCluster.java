package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/**
 * Nodes {@code n0}, {@code n1}, … of one cluster, each a process made by a configuration file alone, each in a zone of its
 * own, and the real command-line client. A test waits for readiness and then sends each command once; only
 * {@link #duringFault} repeats commands. Methods named {@code await…} poll by reading.
 */
public final class TestingProcessCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofMinutes(3);

    /** How long a command that is sent once waits for its answer. */
    private static final Duration ANSWER = Duration.ofSeconds(45);

    /** The command-line client's default timeout; for polls and for commands that are repeated during a fault. */
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    /** How long a publish that must not be acknowledged is watched before the next. */
    private static final Duration REFUSAL = Duration.ofSeconds(1);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final List<Integer> clients;
    private final List<Integer> routes;
    private final TestingNodeProcess[] nodes;
    private final TestingIdentities identities;
    private final TestingPem tls;

    private final Map<Integer, String> names = new HashMap<>();
    private final Map<Integer, Path> launchers = new HashMap<>();
    private boolean faultInjected;

    /** Further lines of every node's file. */
    private String settings = "";

    /** Further keys of the jetstream block. */
    private String jetStream = "";

    /** How many nodes form the cluster. Further nodes share their zones. */
    private int founders;

    private String accountsInFile = """
            accounts {
              $SYS { users: [ { user: sys, password: sys } ] }
              A { jetstream: enabled, users: [ { user: a, password: a } ] }
              B { jetstream: enabled, users: [ { user: b, password: b } ] }
            }
            no_auth_user: a
            """;

    /** What a command printed, and how it ended. */
    public record Output(int code, String text) {}

    /**
     * @param identities null for accounts in the file: {@code a} for everybody, {@code b} and {@code sys} with their names for passwords
     * @param tls null for none
     */
    public TestingProcessCluster(Path directory, int count, TestingIdentities identities, TestingPem tls) {
        this.directory = directory;
        this.identities = identities;
        this.tls = tls;
        List<Integer> ports = FreePorts.take(2 * count);
        clients = ports.subList(0, count);
        routes = ports.subList(count, 2 * count);
        nodes = new TestingNodeProcess[count];
        founders = count;
    }

    public static Path cli() {
        return Programs.installed("nats").orElse(null);
    }

    // --- processes ------------------------------------------------------------------------------------------------

    /** Adds lines to the files of the nodes that start from now on. */
    public void configure(String lines) {
        settings = lines;
    }

    /** Adds keys to the jetstream block of the nodes that start from now on. */
    public void jetStream(String keys) {
        jetStream = ", " + keys;
    }

    /** Gives a node another {@code server_name} from its next start on. */
    public void rename(int node, String name) {
        names.put(node, name);
    }

    /** Adds to the environment of a node, before its first start. A value may use shell variables. */
    public void environment(int node, Map<String, String> variables) throws IOException {
        StringBuilder script = new StringBuilder("#!/bin/sh\n");
        variables.forEach((name, value) -> script.append("export %s=\"%s\"\n".formatted(name, value)));
        script.append("exec '%s' \"$@\"\n".formatted(Programs.broker()));
        Path launcher = Files.writeString(Files.createDirectories(home(node)).resolve("launch"), script);
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        launchers.put(node, launcher);
    }

    public void founders(int count) {
        founders = count;
    }

    /** Replaces the accounts of the nodes that start from now on. */
    public void accounts(String block) {
        accountsInFile = block;
    }

    /** Starts all nodes and waits until they are ready. */
    public void startAll() throws IOException {
        for (int i = 0; i < nodes.length; i++) {
            start(i);
        }
        awaitReady();
    }

    /** Waits until every running node is ready. */
    public void awaitReady() {
        running().forEach(TestingNodeProcess::awaitReady);
    }

    private List<TestingNodeProcess> running() {
        return Stream.of(nodes).filter(node -> node != null && node.isAlive()).toList();
    }

    public void start(int node) throws IOException {
        start(node, true);
    }

    /** Starts a node in the cluster, or alone with the same store. */
    public void start(int node, boolean clustered) throws IOException {
        Path home = Files.createDirectories(home(node));
        Path file = home.resolve("node.conf");
        String encryption = tls == null ? "" : tls.block().replace("{", "{ timeout: 5,");
        String accounts = identities == null ? accountsInFile : identities.configuration(home.resolve("jwt"));
        String list = String.join(
                ", ",
                routes.stream()
                        .limit(founders)
                        .map(r -> "\"nats-route://127.0.0.1:" + r + "\"")
                        .toList());
        String cluster = """
                cluster {
                  name: C1, listen: "127.0.0.1:%d", routes: [%s]
                  authorization { user: route, password: secret, timeout: 5 }
                  %s
                }
                """.formatted(routes.get(node), list, encryption);
        Files.writeString(file, """
                server_name: %s
                server_tags: ["az:%s"]
                listen: "127.0.0.1:%d"
                http: "127.0.0.1:-1"
                authorization { timeout: 10 }
                jetstream { store_dir: "%s", unique_tag: "az:", max_file: 1G%s }
                %s
                %s
                %s
                """.formatted(
                        names.getOrDefault(node, "n" + node),
                        "abcde".charAt(node % founders),
                        clients.get(node),
                        home.resolve("store"),
                        jetStream,
                        encryption,
                        accounts + settings,
                        clustered ? cluster : ""));
        if (nodes[node] == null) {
            nodes[node] = TestingNodeProcess.start(
                    launchers.getOrDefault(node, Programs.broker()), home, "-c", file.toString());
        } else {
            nodes[node].launch();
        }
    }

    public TestingNodeProcess node(int node) {
        return nodes[node];
    }

    public int routePort(int node) {
        return routes.get(node);
    }

    public Path home(int node) {
        return directory.resolve("n" + node);
    }

    /** Allows an error in the log of every node that has been started. */
    public void allowError(String text) {
        Stream.of(nodes).filter(node -> node != null).forEach(node -> node.allowError(text));
    }

    public void kill(int node) {
        nodes[node].kill();
    }

    /** Removes everything a node that is down has stored. */
    public void wipe(int node) throws IOException {
        Files.walkFileTree(home(node).resolve("store"), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path folder, IOException failure) throws IOException {
                Files.delete(folder);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @Override
    public void close() {
        TestingNodeProcess.closeAll(Arrays.asList(nodes));
    }

    // --- the client -----------------------------------------------------------------------------------------------

    /**
     * Runs steps that meet a fault which the test injects. {@link #succeed}, {@link #publish} and
     * {@link #assertAcknowledged} repeat a failed command inside, so it must be safe to repeat. Fails unless a node is down,
     * paused or unhealthy.
     */
    public void duringFault(ThrowingRunnable steps) {
        faultInjected = true;
        try {
            assertThat(hasFault())
                    .as("a node is down or unhealthy; otherwise commands must succeed at once")
                    .isTrue();
            steps.run();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        } finally {
            faultInjected = false;
        }
    }

    private boolean hasFault() throws IOException, InterruptedException {
        boolean found = Stream.of(nodes).anyMatch(node -> node != null && node.isDown());
        for (TestingNodeProcess node : running()) {
            found = found || node.get("healthz").statusCode() != 200;
        }
        return found;
    }

    /** Sends a command once, or during a fault until its result is good. */
    private <T> T send(String what, Supplier<T> command, Predicate<T> good) {
        T result = faultInjected ? polling(what).until(command::get, good) : command.get();
        assertThat(result).as(what).matches(good, "a success");
        return result;
    }

    private Duration timeout() {
        return faultInjected ? ATTEMPT : ANSWER;
    }

    private static ConditionFactory polling(String what) {
        return TestingClient.eventually().alias(what).atMost(PATIENCE).pollInSameThread();
    }

    /** Connects in this process, as user {@code a}, {@code b} or {@code sys}. */
    public TestingClient connect(int node, String user) throws IOException, InterruptedException {
        Options.Builder options = Options.builder()
                .server("nats://127.0.0.1:" + clients.get(node))
                .ignoreDiscoveredServers()
                .noReconnect()
                .connectionTimeout(ANSWER)
                .errorListener(new ErrorListener() {});
        if (identities == null) {
            options.userInfo(user, user);
        } else {
            options.credentialPath(identities.credentials(user).toString());
        }
        try {
            return new TestingClient(Nats.connect(
                    options.sslContext(tls == null ? null : tls.context(false)).build()));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** One request on a new connection; a missing node without an answer. Throws if it cannot connect. */
    private JsonNode request(int node, String user, String subject, Headers headers, String body, Duration timeout) {
        try (TestingClient client = connect(node, user)) {
            return client.request(subject, headers, body, timeout);
        } catch (IOException e) {
            throw new UncheckedIOException("no connection to n" + node, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Pushes an account's claims once, and waits until every running node has confirmed them. */
    public void push(String jwt) throws IOException, InterruptedException {
        try (TestingClient system = connect(0, "sys")) {
            Subscription answers = system.nats().subscribe(system.nats().createInbox());
            system.nats().publish("$SYS.REQ.CLAIMS.UPDATE", answers.getSubject(), TestingSites.bytes(jwt));
            for (int missing = running().size(); missing > 0; missing--) {
                Message answer = answers.nextMessage(ANSWER);
                assertThat(answer)
                        .as("%d more confirmations of the claims", missing)
                        .isNotNull();
                assertThat(TestingClient.text(answer)).contains("\"code\":200", "jwt updated");
            }
        }
    }

    /** Runs a command once as user {@code a}. */
    public Output user(int node, String... arguments) {
        return run("a", ANSWER, node, arguments);
    }

    /** Runs a command once in the system account. */
    public Output system(int node, String... arguments) {
        return run("sys", ATTEMPT, node, arguments);
    }

    private Output run(String user, Duration timeout, int node, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(cli().toString(), "--no-context", "--timeout=" + timeout.toSeconds() + "s"));
        command.add("--server=nats://127.0.0.1:" + clients.get(node));
        if (identities != null) {
            command.add("--creds=" + identities.credentials(user));
        } else {
            command.addAll(List.of("--user=" + user, "--password=" + user));
        }
        if (tls != null) {
            command.add("--tlsca=" + tls.certificate());
        }
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return new Output(process.exitValue(), text);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Runs a command that must end well, and returns what it printed. */
    public String succeed(int node, String... arguments) {
        return send(String.join(" ", arguments), () -> run("a", timeout(), node, arguments), out -> out.code() == 0)
                .text();
    }

    /** Polls a command that changes nothing until it shows all of these. */
    public void awaitShown(int node, List<String> texts, String... arguments) {
        polling(String.join(" ", arguments))
                .untilAsserted(() ->
                        assertThat(run("a", ATTEMPT, node, arguments).text()).contains(texts));
    }

    /** The system account's answer to a request of the API. */
    public JsonNode ask(int node, String subject, String body) {
        return request(node, "sys", "$JS.API." + subject, null, body, ANSWER);
    }

    /** What is known of a stream now: nothing when there is no answer in time. */
    public JsonNode info(int node, String stream) {
        return read(node, "STREAM.INFO." + stream);
    }

    /** A read of the API, for polling: nothing while the node does not listen or answer. */
    public JsonNode read(int node, String subject) {
        try {
            return request(node, "a", "$JS.API." + subject, null, "", ATTEMPT);
        } catch (UncheckedIOException e) {
            return JSON.missingNode();
        }
    }

    /** Waits until a stream has so many messages, as everybody sees them. */
    public void awaitMessages(int node, String stream, long messages) {
        polling("messages of " + stream)
                .untilAsserted(() -> assertThat(
                                info(node, stream).at("/state/messages").asLong(-1))
                        .isEqualTo(messages));
    }

    /** Waits for an answer that says how many messages a stream has. */
    public long messages(int node, String stream) {
        long[] found = {-1};
        polling("the state of " + stream).until(() -> {
            found[0] = info(node, stream).at("/state/messages").asLong(-1);
            return found[0] >= 0;
        });
        return found[0];
    }

    /** The name of a stream's leader, once it has one. */
    public String awaitLeader(int node, String stream) {
        return awaitShownAt(node, stream, "/cluster/leader");
    }

    /** A text in what is known of a stream, once it is there. */
    public String awaitShownAt(int node, String stream, String pointer) {
        String[] found = new String[1];
        polling(pointer + " of " + stream).until(() -> {
            found[0] = info(node, stream).at(pointer).asText("");
            return !found[0].isEmpty();
        });
        return found[0];
    }

    public String leader(int node, String stream) {
        return info(node, stream).path("cluster").path("leader").asText("");
    }

    /** The nodes that have a replica. */
    public Set<String> replicas(int node, String stream) {
        JsonNode cluster = info(node, stream).path("cluster");
        Set<String> names = new HashSet<>();
        names.add(cluster.path("leader").asText());
        cluster.path("replicas").forEach(r -> names.add(r.path("name").asText()));
        return names;
    }

    /** Waits until a stream has a leader and so many replicas, all of them current. */
    public void awaitWhole(int node, String stream, int replicas) {
        JsonNode[] last = new JsonNode[1];
        polling("replicas of " + stream).until(() -> {
            last[0] = info(node, stream).path("cluster");
            JsonNode others = last[0].path("replicas");
            return !last[0].path("leader").asText("").isEmpty()
                    && others.size() == replicas - 1
                    && others.valueStream()
                            .allMatch(r -> r.path("current").asBoolean()
                                    && !r.path("offline").asBoolean());
        });
    }

    /** Publishes once, with an id so that a repetition is stored once; returns the stream's answer, if any. */
    private JsonNode offer(int node, String subject, String payload, Duration timeout) {
        return request(node, "a", subject, new Headers().add("Nats-Msg-Id", subject + " " + payload), payload, timeout);
    }

    /** Publishes a message that must be acknowledged, and returns its sequence. */
    public long assertAcknowledged(String what, int node, String subject, String payload) {
        return send(what, () -> offer(node, subject, payload, timeout()), TestingProcessCluster::isAcknowledgement)
                .get("seq")
                .asLong();
    }

    private static boolean isAcknowledgement(JsonNode answer) {
        return answer.path("seq").asLong() > 0 && !answer.has("error");
    }

    /** Publishes again and again for so long. The nodes must accept the client, and nobody may acknowledge. */
    public void assertRefused(Duration time, String subject, int... asked) {
        polling("no acknowledgement").during(time).until(() -> {
            for (int node : asked) {
                assertThat(isAcknowledgement(offer(node, subject, "never", REFUSAL)))
                        .as("acknowledged at n%d", node)
                        .isFalse();
            }
            return true;
        });
    }

    /** Publishes so many messages. They have ids, so a repetition during a fault stores nothing twice. */
    public void publish(int node, String subject, int count) {
        succeed(
                node,
                "publish",
                subject,
                "x",
                "--count=" + count,
                "--jetstream",
                "--header=Nats-Msg-Id:" + subject + " {{Count}}");
    }
}
