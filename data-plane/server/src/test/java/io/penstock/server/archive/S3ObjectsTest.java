package io.penstock.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.penstock.server.config.ArchiveSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers that a real server rarely gives, from a scripted one. It hangs once its script ends. */
class S3ObjectsTest {
    private record Answer(int status, String body) {}

    private final Queue<Answer> script = new ConcurrentLinkedQueue<>();
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private S3Objects objects;

    @TempDir
    private Path spool;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::serve);
        server.start();
        objects = new S3Objects(bucket("first"), spool, Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private ArchiveSettings.Bucket bucket(String accessKey) {
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new ArchiveSettings.Bucket(endpoint, "b", "p/", "eu", accessKey, "hush", "", null, List.of());
    }

    private void serve(HttpExchange exchange) throws IOException {
        Answer answer = script.poll();
        if (answer == null) {
            return;
        }
        try (exchange) {
            seen.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestBody().readAllBytes().length + " "
                    + exchange.getRequestHeaders().entrySet());
            exchange.sendResponseHeaders(answer.status(), 0);
            exchange.getResponseBody().write(answer.body().getBytes(StandardCharsets.UTF_8));
        }
    }

    private void answer(int status, String body) {
        script.add(new Answer(status, body));
    }

    @Test
    void repeatsAWholeUploadAfterAServerErrorAndLeavesNoFile() throws IOException {
        answer(503, "<Code>SlowDown</Code>");
        answer(200, "");
        objects.put("a/1", out -> out.write(new byte[200_000]));

        assertThat(seen)
                .hasSize(2)
                .allSatisfy(request ->
                        assertThat(request).contains("PUT /b/p/a/1 200000", "UNSIGNED-PAYLOAD", "Credential=first/"));
        assertThat(spool).isEmptyDirectory();
    }

    @Test
    void usesReloadedCredentials() throws IOException {
        objects.reload(bucket("second"));
        answer(206, "abc");

        assertThat(objects.get("a/1", 5, 3)).hasContent("abc");
        assertThat(seen.getFirst()).contains("bytes=5-7", "Credential=second/");
    }

    @Test
    void tellsAMissingObjectFromOtherErrors() throws IOException {
        answer(404, "<Code>NoSuchKey</Code>");
        assertThatThrownBy(() -> objects.get("a/1", 0, 1)).isInstanceOf(NoSuchFileException.class);
        answer(404, "<Code>NoSuchKey</Code>");
        objects.delete("a/1");
        answer(404, "<Code>NoSuchBucket</Code>");
        assertThatThrownBy(() -> objects.delete("a/1")).hasMessageEndingWith("/b/p/a/1: HTTP 404 NoSuchBucket");
        answer(403, "<Code>AccessDenied</Code>");
        assertThatThrownBy(() -> objects.get("a/1", 0, 1)).hasMessageEndingWith("HTTP 403 AccessDenied");
        answer(200, "the whole object");
        assertThatThrownBy(() -> objects.get("a/1", 4, 1)).hasMessageContaining("ignored the range");
        answer(200, "<html/>");
        assertThatThrownBy(() -> objects.list("")).hasMessageContaining("not a listing");
    }

    @Test
    void listsEveryPage() throws IOException {
        answer(200, """
                <ListBucketResult><Prefix>p/a/</Prefix><IsTruncated>true</IsTruncated>
                <NextContinuationToken>x+y=</NextContinuationToken><Contents><Key>p/a/2</Key></Contents></ListBucketResult>
                """);
        answer(200, "<ListBucketResult><CommonPrefixes><Prefix>p/a/1/</Prefix></CommonPrefixes></ListBucketResult>");

        assertThat(objects.list("a/")).containsExactly("a/1/", "a/2");
        assertThat(seen.getLast()).contains("continuation-token=x%2By%3D");
    }

    @Test
    void givesUpOnAServerThatNeitherReadsNorAnswers() {
        objects = new S3Objects(bucket("first"), spool, Duration.ofMillis(100));

        assertThatThrownBy(() -> objects.get("a/1", 0, 1)).hasCauseInstanceOf(SocketTimeoutException.class);
        assertThatThrownBy(() -> objects.put("a/1", out -> out.write(new byte[16 << 20])))
                .hasCauseInstanceOf(SocketTimeoutException.class);
    }
}
