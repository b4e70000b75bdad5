package io.penstock.admin.trust;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.penstock.admin.support.Commands;
import io.penstock.admin.support.Json;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchCommandTest {
    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final StringWriter said = new StringWriter();
    private HttpServer service;

    @TempDir
    Path folder;

    @BeforeEach
    void serve() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/internal/v1/trust", exchange -> {
            String conf = answers.poll();
            boolean ready = conf != null && !conf.isEmpty();
            exchange.sendResponseHeaders(ready ? 200 : 503, 0);
            exchange.getResponseBody()
                    .write(Json.bytes(
                            ready
                                    ? Map.of(
                                            "files",
                                            Map.of("operator.conf", conf, "metering.conf", "metering", "../other", "x"))
                                    : Map.of("detail", "no keys")));
            exchange.close();
        });
        service.start();
    }

    @AfterEach
    void stop() {
        service.stop(0);
    }

    @Test
    void waitsForTheServiceAndWritesOnlyTheTwoFiles() throws IOException {
        String conf = operatorConf();
        answers.addAll(List.of("", conf));

        assertThat(fetch()).isZero();

        assertThat(said.toString()).contains("Waiting", "no keys");
        assertThat(folder.resolve("trust/operator.conf")).hasContent(conf);
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile)).hasSize(2);
        }
    }

    @Test
    void aServiceThatIsAwayIsAFailureOnlyWithoutFiles() {
        assertThat(fetch("--wait", "0 s")).isEqualTo(1);
        answers.add(operatorConf());
        assertThat(fetch()).isZero();

        assertThat(fetch("--wait", "0,0S")).isZero();
        assertThat(said.toString()).contains("stay as they are");
    }

    @Test
    void anotherOperatorIsTakenOnlyOnRequestAndADamagedOneNever() {
        String first = operatorConf();
        String second = operatorConf();
        answers.addAll(List.of(first, second, "operator: damaged\n", second));
        assertThat(fetch()).isZero();

        assertThat(fetch()).isEqualTo(1);
        assertThat(fetch("--replace-operator")).isEqualTo(1);
        assertThat(folder.resolve("trust/operator.conf")).hasContent(first);

        assertThat(fetch("--replace-operator")).isZero();
        assertThat(folder.resolve("trust/operator.conf")).hasContent(second);
    }

    @Test
    void aTimeWithoutAUnitIsRefused() {
        assertThat(fetch("--wait", "10")).isEqualTo(2);
        assertThat(said.toString()).contains("not a time such as");
    }

    private int fetch(String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "fetch",
                "--url",
                "http://127.0.0.1:" + service.getAddress().getPort(),
                "--into",
                folder.resolve("trust").toString()));
        arguments.addAll(List.of(more));
        return Commands.of(new TrustCommand())
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(arguments.toArray(String[]::new));
    }

    private static String operatorConf() {
        try (NKeyPair key = NKeyPair.generate(KeyType.OPERATOR, new SecureRandom())) {
            return "operator: " + JwtEncoder.encode(OperatorClaims.of(key.publicKey(), "test", List.of(), ""), key, 1)
                    + "\n";
        }
    }
}
