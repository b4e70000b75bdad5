package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.ServerProcess.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/** Our node or nats-server. Adds the ports file, monitoring pages and a raw client to {@link ServerProcess}. */
public final class TestingNodeProcess implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path directory;
    private final ServerProcess process;
    private boolean paused;

    private TestingNodeProcess(Path directory, ServerProcess process) {
        this.directory = directory;
        this.process = process;
    }

    /** Starts ours; the ports file goes into the directory. */
    public static TestingNodeProcess start(Path directory, String... flags) throws IOException {
        return start(Programs.broker(), directory, flags);
    }

    public static TestingNodeProcess start(Path executable, Path directory, String... flags) throws IOException {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--ports_file_dir", directory.toString()));
        return new TestingNodeProcess(
                directory, ServerProcess.launch(executable, directory, all.toArray(String[]::new)));
    }

    /** Runs ours to its end. */
    public static Outcome run(Path directory, String... flags) {
        return ServerProcess.run(Programs.broker(), directory, flags);
    }

    /** Closes each one, also when the log check of an earlier one fails. Skips nulls. */
    public static void closeAll(Collection<? extends AutoCloseable> resources) {
        AssertionError failure = null;
        for (AutoCloseable resource : resources) {
            try {
                if (resource != null) {
                    resource.close();
                }
            } catch (Exception | AssertionError e) {
                if (failure == null) {
                    failure = e instanceof AssertionError logged ? logged : new AssertionError(e);
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Starts the node again after it has ended. */
    public void launch() {
        process.start();
        paused = false;
    }

    /** See {@link ServerProcess#allowError}. */
    public TestingNodeProcess allowError(String text) {
        process.allowError(text);
        return this;
    }

    /** Waits until the node has joined its cluster and is healthy, as a readiness probe and an operator see it. */
    public void awaitReady() {
        TestingClient.eventually().atMost(TestingProcessCluster.PATIENCE).untilAsserted(() -> {
            for (String page : List.of("healthz?joined=1", "healthz")) {
                HttpResponse<String> health = get(page);
                assertThat(health.statusCode())
                        .as("%s: %s", directory, health.body())
                        .isEqualTo(200);
            }
        });
    }

    /** Waits for the ports file, which comes when everything listens. */
    public JsonNode ports() throws IOException {
        Path file = portsFile();
        JsonNode[] found = {JSON.missingNode()};
        TestingClient.eventually().until(() -> {
            found[0] = read(file);
            return found[0].has("nats") || !process.isAlive();
        });
        assertThat(file).as(() -> log()).exists();
        return found[0];
    }

    /** What a file holds so far: a real server may still be writing it. */
    private static JsonNode read(Path file) {
        try {
            return JSON.readTree(Files.readString(file));
        } catch (IOException e) {
            return JSON.missingNode();
        }
    }

    public Path portsFile() {
        return directory.resolve("nats-server_" + process.pid() + ".ports");
    }

    public int port(String kind) throws IOException {
        return URI.create(ports().get(kind).get(0).asText()).getPort();
    }

    public void awaitLog(String text) {
        Awaitility.await("'" + text + "' in the log").atMost(PATIENCE).until(() -> {
            boolean alive = process.isAlive();
            return log().contains(text) || !alive;
        });
        assertThat(log()).contains(text);
    }

    /** The output of the latest run. */
    public String log() {
        return process.latestLogText();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void signal(String name) throws IOException, InterruptedException {
        process.signal(name);
        paused = name.equals("STOP") || (paused && !name.equals("CONT"));
    }

    /** Whether the process has ended or is paused. */
    boolean isDown() {
        return paused || !isAlive();
    }

    /** TERM at once, without a process that sends it. */
    public void terminate() {
        process.terminate();
    }

    /** The exit code, once it has ended. */
    public int awaitExit() {
        return process.awaitExit();
    }

    /** SIGKILL and the end of the process. */
    public void kill() {
        process.kill();
    }

    /** A page of the monitoring port. */
    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port("monitoring") + "/" + path);
        return HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    public JsonNode json(String path) throws IOException, InterruptedException {
        return JSON.readTree(get(path).body());
    }

    public Client connect(String credentials) throws IOException {
        return new Client(port("nats"), credentials);
    }

    /** Kills the node, and fails for errors in its log that the test did not allow. */
    @Override
    public void close() {
        process.close();
    }

    /** A client that writes protocol lines and reads until one begins as expected. */
    public static final class Client implements AutoCloseable {
        /** Begins above the sids that tests write by hand. */
        private static final AtomicLong NEXT_SID = new AtomicLong(1_000);

        private final Socket socket;
        private final BufferedReader in;
        private final String info;

        public Client(int port, String credentials) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout((int) PATIENCE.toMillis());
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            info = in.readLine();
            send("CONNECT {\"verbose\":false,\"protocol\":1,\"headers\":true,\"no_responders\":true,\"name\":\"t\","
                    + "\"lang\":\"java\",\"version\":\"1\"" + credentials + "}\r\n");
        }

        public String info() {
            return info;
        }

        public void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        }

        /** The next line that begins so; null when the server closed before. */
        public String await(String start) throws IOException {
            String line;
            do {
                line = in.readLine();
            } while (line != null && !line.startsWith(start));
            return line;
        }

        public void ping() throws IOException {
            send("PING\r\n");
            assertThat(await("PONG")).isNotNull();
        }

        /**
         * Publishes with a reply inbox and returns the body of the first answer; of an answer that is only a status,
         * its first line of headers.
         */
        public String request(String subject, String body) throws IOException {
            // A sid is never used again: nats-server ends a subscription only after it has sent its last message, and
            // ignores a SUB of that sid in between. An inbox neither: another client's answer would be taken for ours.
            long sid = NEXT_SID.getAndIncrement();
            String inbox = "_INBOX.t." + sid;
            send("SUB " + inbox + " " + sid + "\r\nUNSUB " + sid + " 1\r\nPUB " + subject + " " + inbox + " "
                    + body.length() + "\r\n" + body + "\r\n");
            String line;
            do {
                line = in.readLine();
            } while (line != null && !line.contains("MSG " + inbox + " "));
            return in.readLine();
        }

        /** Deletes all streams of the client's account. */
        public void deleteStreams() throws IOException {
            for (JsonNode name :
                    JSON.readTree(request("$JS.API.STREAM.NAMES", "{}")).required("streams")) {
                assertThat(request("$JS.API.STREAM.DELETE." + name.asText(), ""))
                        .contains("\"success\":true");
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
