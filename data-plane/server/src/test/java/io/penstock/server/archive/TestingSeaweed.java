package io.penstock.server.archive;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.server.TestingClient;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A real S3 server, SeaweedFS, with one bucket on the loopback address. */
final class TestingSeaweed implements AutoCloseable {
    private static final List<String> PARTS = List.of("master", "volume", "filer", "s3");
    private static final String BUCKET = "archive";

    private final List<Integer> ports = FreePorts.take(2 * PARTS.size());
    private final String secret = UUID.randomUUID().toString();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;

    static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(each -> Files.isExecutable(Path.of(each, "weed")));
    }

    TestingSeaweed(Path folder) throws IOException {
        Files.writeString(Files.createDirectories(folder).resolve("s3.json"), """
                {"identities": [{"name": "node", "actions": ["Read", "Write", "List"],
                  "credentials": [{"accessKey": "node", "secretKey": "%s"}]}]}
                """.formatted(secret));
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logdir=.",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=50",
                "-volume.minFreeSpace=100MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        for (int i = 0; i < PARTS.size(); i++) {
            command.add("-" + PARTS.get(i) + ".port=" + ports.get(i));
            command.add("-" + PARTS.get(i) + ".port.grpc=" + ports.get(PARTS.size() + i));
        }
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("weed.log").toFile())
                .start();
    }

    /** Waits for the server, and until it refuses unsigned requests. */
    void createBucket() {
        var starting =
                TestingClient.eventually().pollInterval(Duration.ofMillis(200)).ignoreExceptions();
        starting.until(() -> send("POST", "filer", "/buckets/" + BUCKET + "/").statusCode() == 201);
        starting.until(() -> send("GET", "s3", "/" + BUCKET).statusCode() == 403);
    }

    /** The entry for a node's jetstream block. */
    String configuration(String prefix) {
        return "archive { endpoint: \"%s\", bucket: %s, prefix: \"%s\", access_key: node, secret_key: \"%s\", grace: \"0s\" }"
                .formatted(url("s3"), BUCKET, prefix, secret);
    }

    /** Lists the bucket through the server's own interface, and leaves out the stores' markers. */
    List<String> names() throws IOException, InterruptedException {
        return namesIn("/buckets/" + BUCKET).stream()
                .filter(name -> !name.contains("/stores/"))
                .toList();
    }

    private List<String> namesIn(String folder) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        String listing = send("GET", "filer", folder + "/").body();
        for (JsonNode entry : new ObjectMapper().readTree(listing).path("Entries")) {
            String path = entry.path("FullPath").asText();
            boolean isFolder = entry.path("Mode").asLong() >>> 31 != 0;
            names.addAll(isFolder ? namesIn(path) : List.of(path));
        }
        return names;
    }

    private HttpResponse<String> send(String method, String part, String path)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(part) + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Accept", "application/json")
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(TestingClient.PATIENCE)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String url(String part) {
        return "http://127.0.0.1:" + ports.get(PARTS.indexOf(part));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        http.close();
    }
}
