import io.penstock.server.warmup.TrainingEndpoint;
import io.penstock.server.warmup.TrainingLoad;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Trains an AOT cache: {@code Training alone|cluster SERVER CACHE WORK_FOLDER}. Runs the server with a short session of
 * clients, so that what a start and a first client need is loaded and linked in the cache. Every class in it
 * costs each start a little, so a node alone has a narrow cache, without monitoring, and a node of a cluster another.
 */
public final class Training {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Less processor time than this within {@link #PATIENCE} means that a process hangs. */
    private static final Duration PROGRESS = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Enough rounds for the code of every shape to be compiled, which marks it in the cache. */
    private static final int ROUNDS = 6;

    /** Records which methods are hot, but no profiles: those would start the optimising compiler at once on every node. */
    private static final String WITHOUT_PROFILES = " -XX:TieredStopAtLevel=2 -XX:Tier0ProfilingStartPercentage=100000";

    /** Cached machine code could use instructions that the processor of another machine lacks. */
    private static final String PORTABLE = " -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching";

    private interface Step {
        void run() throws IOException;
    }

    private final Path server;
    private final Path work;

    private Training(Path server, Path work) {
        this.server = server;
        this.work = work;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        try {
            train(arguments);
        } catch (IOException e) {
            // The last line of the log is shown to the user.
            System.err.println(e);
            System.exit(1);
        }
    }

    private static void train(String[] arguments) throws IOException, InterruptedException {
        Training training = new Training(Path.of(arguments[1]), Path.of(arguments[3]));
        Path written = training.work.resolve("new.aot");
        String recording = "-XX:AOTCacheOutput=" + written + WITHOUT_PROFILES + PORTABLE;
        switch (arguments[0]) {
            case "alone" -> training.alone(recording);
            case "cluster" -> training.cluster(recording);
            default -> throw new IllegalArgumentException("alone or cluster, not " + arguments[0]);
        }
        if (!Files.exists(written)) {
            throw new IOException("the JVM ended without writing a cache");
        }
        // In two steps: a server that starts meanwhile must not find half a cache.
        Path staged = Path.of(arguments[2] + "." + ProcessHandle.current().pid() + ".new");
        Path fresh = Files.move(written, staged, StandardCopyOption.REPLACE_EXISTING);
        Files.move(fresh, Path.of(arguments[2]), StandardCopyOption.ATOMIC_MOVE);
    }

    private void alone(String recording) throws IOException, InterruptedException {
        int port = freePort();
        Process trainee = start("alone", port, "", recording);
        untilItWorks(trainee, () -> TrainingLoad.createStreams(anonymous(port), 1));
        load(trainee, port, port);
        trainee.destroy();
        awaitEnd(trainee);
    }

    /** One of two nodes, which both follows and leads a stream. */
    private void cluster(String recording) throws IOException, InterruptedException {
        int port = freePort();
        int otherPort = freePort();
        int monitor = freePort();
        int route = freePort();
        int otherRoute = freePort();
        String cluster = """
                cluster {
                    name: training
                    authorization { timeout: 60 }
                    listen: "127.0.0.1:%d"
                    routes: ["nats-route://127.0.0.1:%d", "nats-route://127.0.0.1:%d"]
                }
                """;
        Process other = start("other", otherPort, cluster.formatted(otherRoute, route, otherRoute), "-XX:TieredStopAtLevel=1");
        String watched = cluster.formatted(route, route, otherRoute) + "http: \"127.0.0.1:" + monitor + "\"\n";
        Process trainee = start("member", port, watched, recording);
        untilItWorks(trainee, () -> get(monitor, "/healthz"));
        untilItWorks(trainee, () -> get(monitor, "/varz"));
        untilItWorks(trainee, () -> TrainingLoad.createStreams(anonymous(port), 2));
        load(trainee, port, otherPort);
        untilItWorks(trainee, () -> TrainingLoad.transferLeader(anonymous(port)));
        untilItWorks(trainee, () -> TrainingLoad.round(0, anonymous(port), user(port)));
        trainee.destroy();
        // The other node would go on calling elections, and take processor time from the writing of the cache.
        if (!trainee.waitFor(Duration.ofSeconds(10))) {
            other.destroyForcibly();
        }
        awaitEnd(trainee);
    }

    private static void load(Process trainee, int port, int otherPort) throws IOException, InterruptedException {
        for (int i = 0; i < ROUNDS; i++) {
            int round = i;
            int publisher = round % 3 == 1 ? otherPort : port;
            int subscriber = round % 3 == 2 ? otherPort : port;
            untilItWorks(trainee, () -> TrainingLoad.round(round, anonymous(publisher), user(subscriber)));
        }
    }

    private static TrainingEndpoint anonymous(int port) {
        return TrainingEndpoint.plain(port, "");
    }

    private static TrainingEndpoint user(int port) {
        return TrainingEndpoint.plain(port, ",\"user\":\"a\",\"pass\":\"a\"");
    }

    private Process start(String name, int port, String more, String jvmOptions) throws IOException {
        Path configuration = Files.writeString(
                work.resolve(name + ".conf"), """
                listen: "127.0.0.1:%d"
                server_name: %s
                ports_file_dir: "%s"
                jetstream { store_dir: "%s", warm_up: false }
                accounts {
                    A { users: [ {user: a, password: a} ], jetstream: enabled }
                    $SYS { users: [ {user: s, password: s} ] }
                }
                no_auth_user: a
                authorization { timeout: 60 }
                %s""".formatted(port, name, work, work.resolve(name), more));
        ProcessBuilder builder = new ProcessBuilder(server.toString(), "-c", configuration.toString()).inheritIO();
        builder.environment().put("PENSTOCK_JAVA_OPTS", jvmOptions);
        // A JVM rejects a cache that was trained with another size of references, as a heap above 32 GiB has.
        builder.environment().put("PENSTOCK_MEMORY", "4GiB");
        // The builder's own options could choose such a heap too, or another collector.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return builder.start();
    }

    /** The JVM writes the cache on its way out, in a child process. On a busy machine that takes many minutes. */
    private static void awaitEnd(Process trainee) throws IOException, InterruptedException {
        Duration before = processorTime(trainee);
        while (!trainee.waitFor(PATIENCE)) {
            Duration now = processorTime(trainee);
            if (now.minus(before).abs().compareTo(PROGRESS) < 0) {
                throw new IOException("the server neither ends nor works on the cache");
            }
            before = now;
        }
    }

    private static Duration processorTime(Process process) {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .map(one -> one.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** A server that starts, or a group that elects, is not ready at once. */
    private static void untilItWorks(Process trainee, Step step) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                step.run();
                return;
            } catch (IOException e) {
                if (trainee.waitFor(PAUSE) || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
        }
    }

    private static void get(int port, String page) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + page).toURL().openStream()) {
            in.readAllBytes();
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
