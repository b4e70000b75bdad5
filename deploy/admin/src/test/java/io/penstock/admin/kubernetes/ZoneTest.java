package io.penstock.admin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The suite deploy:zones runs the command against a real API server. */
class ZoneTest {
    private static final String LABEL = "topology.kubernetes.io/zone";
    private static final String TAGGED = "server_tags: [\"az:eu-1a\"]\n";

    private final StringWriter said = new StringWriter();

    @TempDir
    private Path folder;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = folder.resolve("zone.conf");
    }

    @Test
    void takesTheZoneOfThePodWithoutAskingAnybody() {
        assertThat(run("eu-1a")).isZero();
        assertThat(file).hasContent(TAGGED);
    }

    @Test
    void refusesAZoneThatWouldChangeTheConfiguration() {
        assertThat(run("a\"]\nno_auth_user: x")).isOne();
        assertThat(said.toString()).contains("is not a valid value of a Kubernetes label");
        assertThat(file).doesNotExist();
    }

    @Test
    void namesTheSettingWhenThePodHasNeitherLabelNorToken() {
        assertThat(run("")).isOne();
        assertThat(said.toString()).contains("broker.zones.readNode");
    }

    @Test
    void writesNothingWhenTheZoneIsUnchanged() throws IOException {
        Files.writeString(file, TAGGED);
        Files.createDirectory(folder.resolve("zone.conf.new"));

        assertThat(run("eu-1a")).as("as on a full disk").isZero();
        assertThat(run("eu-1b")).isOne();
        assertThat(file).hasContent(TAGGED);
    }

    @Test
    void readsTheLabelOfTheNode() throws Exception {
        assertThat(update(200, "{\"metadata\":{\"labels\":{\"" + LABEL + "\":\"eu-1a\"}}}")
                        .tagged())
                .isTrue();
        assertThat(file).hasContent(TAGGED);
    }

    @Test
    void keepsTheLastZoneOnlyWhileTheApiServerIsAway() throws Exception {
        assertThat(update(503, "{}").tagged()).as("at the first start").isFalse();
        Files.writeString(file, TAGGED);

        assertThat(update(503, "{}").tagged()).isTrue();
        assertThat(update(200, "{\"metadata\":{}}"))
                .isEqualTo(new ZoneFile.Outcome(false, "the Node n1 has no label " + LABEL));
        assertThat(update(403, "{}").tagged()).isFalse();
        assertThat(file).hasContent(TAGGED);
    }

    private int run(String zone) {
        return new CommandLine(new ZoneCommand())
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute("--into=" + file, "--zone=" + zone, "--node=n1", "--credentials=" + folder);
    }

    private ZoneFile.Outcome update(int status, String body) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/api/v1/nodes/n1", exchange -> {
            boolean known = "Bearer t".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(known ? status : 401, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            return new ZoneFile(file).update(new NodeLabels(http, address, "t").read("n1", LABEL));
        } finally {
            server.stop(0);
        }
    }
}
