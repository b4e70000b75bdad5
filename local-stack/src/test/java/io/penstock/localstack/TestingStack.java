package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.process.ProcessSpec;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A stack on random ports whose services a test starts one by one. */
final class TestingStack implements AutoCloseable {
    static final Path CHECKOUT = Path.of("").toAbsolutePath().getParent();
    static final Path FIXTURES = CHECKOUT.resolve("tests/releases");
    static final List<String> RELEASES =
            List.of("096f7c5", "8a3009f", "f0606c88", "f74a985a", "3b18ff09", "306e877b", "46cede61");
    static final String FIRST_RELEASE = RELEASES.getFirst();
    /** The release that tests/deploy/upgrade.sh builds under the same name. */
    static final String PREVIOUS_RELEASE = RELEASES.getLast();

    static final ObjectMapper JSON = new ObjectMapper();
    static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String NODE_OPTIONS = "PENSTOCK_JAVA_OPTS";

    final Stack stack;
    private final Starter starter;

    TestingStack(Path folder) {
        StackHome home = StackHome.at(folder);
        stack = new Stack(CHECKOUT, home, Ports.random(1, 1), Secrets.loadOrCreate(home.secrets()));
        starter = new Starter(stack, System.out);
    }

    /** Unpacks the home that a release wrote, and returns its tenant's ids and API token. */
    static JsonNode unpackRelease(String release, Path folder) throws IOException, InterruptedException {
        unpack(release, "stack-test-keys.tar.gz", folder);
        return JSON.readTree(folder.resolve("tenant.json").toFile());
    }

    static void unpack(String release, String name, Path folder) throws IOException, InterruptedException {
        String archive = FIXTURES.resolve(release).resolve(name).toString();
        assertThat(new ProcessBuilder("tar", "-xzf", archive, "-C", folder.toString())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Starts PostgreSQL with the dumps that {@link #unpackRelease} left in the folder. */
    void loadRelease(Path folder) throws IOException, SQLException {
        start(stack.service("postgres"));
        for (String database : List.of("account_service", "control_plane", "billing")) {
            if (!Files.exists(folder.resolve(database + ".sql"))) {
                // The first release has no billing.
                continue;
            }
            // The stack has made the control plane's schema already.
            String dump = Files.readString(folder.resolve(database + ".sql"));
            execute(database, dump.replace("CREATE SCHEMA ", "CREATE SCHEMA IF NOT EXISTS "));
        }
        extendTokens();
    }

    /** The token's life is the only stored value that is changed. */
    void extendTokens() throws SQLException {
        execute("control_plane", "update control_plane.api_token set expires_at = now() + interval '1 day'");
    }

    void start(Service... together) {
        starter.startTogether(Stream.of(together)
                .map(service -> isNode(service.name())
                        ? new Variant(service.name(), service, TestingStack::withAssertions, service::ready)
                        : service)
                .toList());
    }

    private static boolean isNode(String service) {
        return service.startsWith("node-");
    }

    private static ProcessSpec withAssertions(ProcessSpec node) {
        Map<String, String> variables = new HashMap<>(node.environment());
        variables.put(NODE_OPTIONS, "-ea:io.penstock... " + System.getenv().getOrDefault(NODE_OPTIONS, ""));
        return new ProcessSpec(node.command(), node.folder(), variables);
    }

    void stop(String service) {
        stop(StackState.load(stack.home().state()).services().get(service));
    }

    /** Sends SIGKILL to every service and to PostgreSQL's child processes, and waits for their end. */
    void kill() {
        List<ProcessHandle> processes = StackState.load(stack.home().state()).services().values().stream()
                .map(StackState.Started::alive)
                .filter(Objects::nonNull)
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    private static void stop(StackState.Started started) {
        ProcessHandle process = started.alive();
        if (process != null) {
            process.destroy();
            process.onExit().join();
        }
    }

    /** A service under another name, or with another command line, without its steps after the start. */
    record Variant(String name, Service original, UnaryOperator<ProcessSpec> change, BooleanSupplier answers)
            implements Service {
        @Override
        public void prepare() {
            original.prepare();
        }

        @Override
        public ProcessSpec process() {
            return change.apply(original.process());
        }

        @Override
        public boolean ready() {
            return answers.getAsBoolean();
        }

        @Override
        public Duration startLimit() {
            return Duration.ofMinutes(10);
        }
    }

    /** Repeats a call while the API answers 503, as it does until the services have connected to the node. */
    static JsonNode call(HttpRequest.Builder request) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            while (answer.statusCode() == 503 && System.nanoTime() < deadline) {
                LockSupport.parkNanos(200_000_000);
                answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            }
            assertThat(answer.statusCode())
                    .as("%s: %s", answer.uri(), answer.body())
                    .isBetween(200, 202);
            return JSON.readTree(answer.body());
        }
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.multipliedBy(2).toNanos();
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as(what).isPositive();
            LockSupport.parkNanos(300_000_000);
        }
    }

    void execute(String database, String sql) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + stack.ports().postgres() + "/" + database;
        try (Connection connection = DriverManager.getConnection(
                        url, "postgres", stack.secrets().postgresSuperuser());
                Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.execute(sql);
        }
    }

    @Override
    public void close() {
        StackState state = StackState.load(stack.home().state());
        if (state != null) {
            List.copyOf(state.services().values()).reversed().forEach(TestingStack::stop);
            state.services().keySet().stream()
                    .filter(TestingStack::isNode)
                    .forEach(
                            node -> assertThat(stack.home().log(node)).content().doesNotContain("AssertionError"));
        }
    }
}
