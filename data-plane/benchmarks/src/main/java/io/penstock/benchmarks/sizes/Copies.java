package io.penstock.benchmarks.sizes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.SteadyWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The operations that copy a whole stream. The stream is full, so each write also removes its oldest message. */
final class Copies {
    static final List<Trial<Copies>> TRIALS = List.of(
            new Trial<>("backup", Copies::fill, on -> on.underWrites(Copies::backup)),
            new Trial<>("restore", Copies::requireBackup, on -> on.underWrites(Copies::restore)),
            new Trial<>("mirror", Copies::fill, on -> on.underWrites(Copies::mirror)),
            new Trial<>("move", Copies::fill, on -> on.underWrites(Copies::move)),
            new Trial<>("replicas", Copies::fill, on -> on.underWrites(Copies::addReplicas)),
            new Trial<>("move-in", Copies::fillOrigin, Copies::moveIn));

    private static final String STREAM = "big";
    private static final int MESSAGE_BYTES = 16 << 10;
    private static final double MESSAGES_PER_SECOND = SteadyWriter.BYTES_PER_SECOND / MESSAGE_BYTES;

    /**
     * @param owner the user that owns the stream
     * @param receiver the user of another account, which gets restored and moved-in streams
     * @param originPort of a nats-server that has a leaf link into the receiver's account
     */
    record Setting(
            int port,
            String owner,
            String receiver,
            int originPort,
            long bytes,
            Duration limit,
            Path folder,
            Path cli,
            Path moveInJar) {}

    private final Setting setting;
    private final ObjectNode config;
    private boolean filled;

    Copies(Setting setting) {
        this.setting = setting;
        this.config = Api.stream(STREAM, STREAM).put("num_replicas", 1).put("max_bytes", setting.bytes);
    }

    private Session open(String user) throws IOException {
        return new Session(ApiConnection.open(setting.port, user));
    }

    private String url(String user) {
        return "nats://" + user + ":" + user + "@127.0.0.1:" + setting.port;
    }

    private void fill() throws IOException, InterruptedException {
        if (!filled) {
            fill(open(setting.owner));
            filled = true;
        }
    }

    private void fillOrigin() throws IOException, InterruptedException {
        fill(new Session(ApiConnection.open(setting.originPort)));
    }

    private void fill(Session session) throws IOException, InterruptedException {
        try (session) {
            new Api(session.connection()).create(config);
            session.fill(STREAM, setting.bytes / MESSAGE_BYTES, MESSAGE_BYTES);
        }
    }

    private String underWrites(Trial.Preparation<Copies> operation) throws IOException, InterruptedException {
        return underWrites(ApiConnection.open(setting.port, setting.owner), setting.owner, operation);
    }

    /** @param holder the user that has the stream afterwards */
    private String underWrites(ApiConnection source, String holder, Trial.Preparation<Copies> operation)
            throws IOException, InterruptedException {
        long before = last(new Session(source).ask("STREAM.INFO." + STREAM, ""));
        try (SteadyWriter writer = new SteadyWriter(source, _ -> STREAM, MESSAGE_BYTES);
                Session session = open(holder)) {
            operation.run(this);
            long acknowledged = before + writer.finish();
            JsonNode info = requireFull(session, STREAM);
            if (last(info) < acknowledged) {
                throw new IOException(
                        acknowledged + " messages were acknowledged, but the stream ends at " + last(info));
            }
            return writer.toString();
        }
    }

    private JsonNode requireFull(Session session, String stream) throws IOException, InterruptedException {
        JsonNode info = session.ask("STREAM.INFO." + stream, "");
        if (Math.abs(info.at("/state/bytes").asLong() - setting.bytes) > 2 * MESSAGE_BYTES
                || info.at("/state/num_deleted").asLong() > 0) {
            throw new IOException("the copy is not whole: " + info.path("state"));
        }
        return info;
    }

    private static long last(JsonNode info) {
        return info.at("/state/last_seq").asLong();
    }

    private Path archive() {
        return setting.folder.resolve("archive");
    }

    private void backup() throws IOException, InterruptedException {
        run(setting.cli, "-s", url(setting.owner), "stream", "backup", "--no-progress", STREAM, archive());
    }

    private void requireBackup() throws IOException, InterruptedException {
        fill();
        if (!Files.exists(archive())) {
            backup();
        }
    }

    private void restore() throws IOException, InterruptedException {
        run(setting.cli, "-s", url(setting.receiver), "stream", "restore", "--no-progress", archive());
        try (Session session = open(setting.receiver);
                Stream<Path> files = Files.list(archive())) {
            requireFull(session, STREAM);
            session.ask("STREAM.DELETE." + STREAM, "");
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private void mirror() throws IOException, InterruptedException {
        ObjectNode mirror = config.deepCopy().put("name", "mirror").without("subjects");
        mirror.putObject("mirror").put("name", STREAM);
        try (Session session = open(setting.owner)) {
            session.ask("STREAM.CREATE.mirror", mirror);
            Session.await(
                    setting.limit,
                    () -> last(session.ask("STREAM.INFO." + STREAM, "")) - last(session.poll("mirror"))
                            < MESSAGES_PER_SECOND);
            session.ask("STREAM.DELETE.mirror", "");
        }
    }

    private void move() throws IOException, InterruptedException {
        try (Session session = open(setting.owner)) {
            String target = session.ask("STREAM.INFO." + STREAM, "")
                            .at("/cluster/leader")
                            .asText()
                            .equals("n1")
                    ? "n2"
                    : "n1";
            ObjectNode placed = config.deepCopy();
            placed.putObject("placement").putArray("tags").add("az:" + target);
            session.ask("STREAM.UPDATE." + STREAM, placed);
            Session.await(
                    setting.limit,
                    () -> session.poll(STREAM).at("/cluster/leader").asText().equals(target));
            session.ask("STREAM.UPDATE." + STREAM, config);
        }
    }

    private void addReplicas() throws IOException, InterruptedException {
        try (Session session = open(setting.owner)) {
            session.ask("STREAM.UPDATE." + STREAM, config.deepCopy().put("num_replicas", 3));
            Session.await(
                    setting.limit,
                    () -> session.poll(STREAM)
                                    .at("/cluster/replicas")
                                    .valueStream()
                                    .filter(replica -> replica.path("current").asBoolean())
                                    .count()
                            == 2);
        }
    }

    private String moveIn() throws IOException, InterruptedException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return underWrites(
                ApiConnection.open(setting.originPort),
                setting.receiver,
                _ -> run(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        setting.moveInJar,
                        "--from=nats://127.0.0.1:" + setting.originPort,
                        "--to=" + url(setting.receiver),
                        "--out=" + setting.folder));
    }

    private void run(Object... command) throws IOException, InterruptedException {
        Path log = setting.folder.resolve("command.log");
        ProcessBuilder builder =
                new ProcessBuilder(Stream.of(command).map(Object::toString).toList());
        builder.environment().put("NATS_CONTEXT", "");
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            if (!process.waitFor(setting.limit) || process.exitValue() != 0) {
                String output = Files.readString(log);
                throw new IOException(
                        "the command did not finish: " + output.substring(Math.max(0, output.length() - 500)));
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
