package io.penstock.accountservice.custody;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VaultTokenTest {
    @Test
    void warnsOnceOfATokenThatHasAParent(@TempDir Path folder) throws IOException {
        HttpServer vault = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        vault.createContext("/v1/auth/token/renew-self", exchange -> {
            boolean orphan = "orphan".equals(exchange.getRequestHeaders().getFirst("X-Vault-Token"));
            byte[] answer = ("{\"auth\":{\"lease_duration\":60,\"orphan\":" + orphan + "}}").getBytes(UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        vault.start();
        List<String> logged = new ArrayList<>();
        Logger log = Logger.getLogger(TransitClient.class.getName());
        log.setFilter(line -> logged.add(line.getMessage()));
        try (HttpClient http = HttpClient.newHttpClient()) {
            Path token = Files.writeString(folder.resolve("token"), "orphan");
            Map<String, String> settings = Map.of(
                    "transit.url",
                    "http://127.0.0.1:" + vault.getAddress().getPort(),
                    "transit.token-file",
                    token.toString());
            TransitClient client = new TransitClient(
                    TestingCustody.config(folder, settings).keystore().transit(), http);
            client.renewIfDue(Instant.EPOCH);
            assertThat(logged).isEmpty();

            Files.writeString(token, "child");
            client.renewIfDue(Instant.EPOCH);
            client.renewIfDue(Instant.EPOCH.plusSeconds(31));
            assertThat(logged).singleElement().asString().contains("-orphan");
        } finally {
            log.setFilter(null);
            vault.stop(0);
        }
    }
}
