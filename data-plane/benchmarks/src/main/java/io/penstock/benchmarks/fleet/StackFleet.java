package io.penstock.benchmarks.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The nodes of a local stack of its own. Each tenant is an organisation on the Free plan, with one managed account. */
final class StackFleet implements FleetNodes {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> NAMES = List.of("node-a", "node-b", "node-c");
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int HTTP_MILLIS = 2_000;

    private final Path checkout;
    private final Path home;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> monitors = new ArrayList<>();
    private List<String> passwords = List.of();
    private boolean closed;

    private StackFleet(Path checkout, Path home) {
        this.checkout = checkout;
        this.home = home;
    }

    static StackFleet start(Path checkout, int tenants) throws IOException, InterruptedException {
        StackFleet stack = new StackFleet(checkout.toAbsolutePath(), Files.createTempDirectory("penstock-bench-"));
        // The stack's processes would outlive an interrupted measurement.
        Runtime.getRuntime().addShutdownHook(new Thread(stack::abandon));
        try {
            stack.run(stack.penstock("up", "--nodes", "3", "--ports", "random"));
            for (JsonNode node : stack.state().at("/ports/nodes")) {
                stack.ports.add(node.path("client").asInt());
                stack.monitors.add(node.path("monitor").asInt());
            }
            stack.makeAccounts(tenants + 1);
            return stack;
        } catch (IOException | InterruptedException | RuntimeException e) {
            stack.abandon();
            throw e;
        }
    }

    private void makeAccounts(int count) throws IOException, InterruptedException {
        Path file = home.resolve("fleet-passwords.txt");
        ProcessBuilder builder = new ProcessBuilder("npx", "playwright", "test", "-c", "bench", "fleet.bench")
                .directory(checkout.resolve("tests/e2e").toFile());
        builder.environment().put("PENSTOCK_E2E_HOME", home.toString());
        builder.environment().put("PENSTOCK_BENCH_ACCOUNTS", Integer.toString(count));
        builder.environment().put("PENSTOCK_BENCH_PASSWORDS", file.toString());
        run(builder);
        passwords = Files.readAllLines(file);
    }

    private ProcessBuilder penstock(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(checkout.resolve("penstock").toString());
        command.addAll(List.of("--home", home.toString()));
        return new ProcessBuilder(command);
    }

    /** Its output goes to the standard error, so that the standard output has only the report. */
    private void run(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        process.getInputStream().transferTo(System.err);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", builder.command()) + " ended with " + process.exitValue());
        }
    }

    private JsonNode state() throws IOException {
        return JSON.readTree(home.resolve("state.json").toFile());
    }

    /** 0 if the stack knows none. */
    private long pid(String name) throws IOException {
        return state().path("services").path(name).path("pid").asLong();
    }

    @Override
    public List<String> names() {
        return NAMES;
    }

    @Override
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>();
        for (String name : NAMES) {
            pids.add(pid(name));
            if (ProcessHandle.of(pids.getLast()).isEmpty()) {
                List<String> log = Files.readAllLines(home.resolve("logs").resolve(name + ".log"));
                throw new IOException(name + " has ended; the end of its log:\n"
                        + String.join("\n", log.subList(Math.max(0, log.size() - 20), log.size())));
            }
        }
        return pids;
    }

    @Override
    public Path disk() {
        return home;
    }

    /** The nodes take a managed password with any user name. */
    @Override
    public List<String> users() {
        return passwords;
    }

    @Override
    public long killAndStart(int node, int limitSeconds) throws IOException, InterruptedException {
        String name = NAMES.get(node);
        long killed = pid(name);
        run(penstock("node", "kill", name));
        Process starter = penstock("node", "start", name)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // The command's own start does not count.
        while (starter.isAlive() && List.of(0L, killed).contains(pid(name))) {
            Period.elapse(POLL);
        }
        long begin = System.nanoTime();
        while (!answers(node, "/healthz") || !answers(node, "/healthz?joined=1")) {
            if (System.nanoTime() - begin > limitSeconds * 1_000_000_000L) {
                throw new IOException(name + " is not ready after " + limitSeconds + " s");
            }
            Period.elapse(POLL);
        }
        return System.nanoTime() - begin;
    }

    private boolean answers(int node, String page) {
        try {
            HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:" + monitors.get(node) + page)
                    .toURL()
                    .openConnection();
            http.setConnectTimeout(HTTP_MILLIS);
            http.setReadTimeout(HTTP_MILLIS);
            try {
                return http.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                http.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    private void abandon() {
        try {
            close();
        } catch (IOException e) {
            System.err.println(home + " is left behind: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        try {
            run(penstock("down"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the stack stopped", e);
        }
        ServerProcess.deleteAll(home);
    }
}
