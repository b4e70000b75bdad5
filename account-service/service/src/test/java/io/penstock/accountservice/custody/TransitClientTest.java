package io.penstock.accountservice.custody;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransitClientTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private volatile int status = 200;
    private volatile String answer = "{}";
    private HttpServer vault;
    private TransitClient client;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        vault = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        vault.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI() + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(answer.getBytes(UTF_8));
            exchange.close();
        });
        vault.start();
        Map<String, String> settings =
                Map.of("transit.url", "http://127.0.0.1:" + vault.getAddress().getPort(), "transit.token", "t");
        client = new TransitClient(
                TestingCustody.config(folder, settings).keystore().transit(), http);
    }

    @AfterEach
    void stop() {
        http.close();
        vault.stop(0);
    }

    @Test
    void aDataKeyIsWrappedAndUnwrappedUnderItsOwnersName() {
        WrappingKey key = new TransitWrappingKey(client, "transit", "penstock");
        answer = "{\"data\":{\"ciphertext\":\"vault:v12:abc\",\"plaintext\":\"AQID\"}}";

        byte[] wrapped = key.wrap("acc", new byte[] {1, 2, 3});

        assertThat(key.unwrap("acc", wrapped)).containsExactly(1, 2, 3);
        assertThat(key.versionOf("acc", wrapped)).contains("transit:transit/penstock:v12");
        assertThat(key.versionOf("acc", new byte[] {1})).isEmpty();
        assertThat(requests).allMatch(request -> request.contains("\"associated_data\":\"YWNj\""));
        assertThat(requests.getFirst())
                .startsWith("/v1/transit/encrypt/penstock")
                .contains("\"plaintext\":\"AQID\"");
        assertThat(requests.getLast())
                .startsWith("/v1/transit/decrypt/penstock")
                .contains("\"ciphertext\":\"vault:v12:abc\"");
    }

    @ParameterizedTest
    @CsvSource({"400,false", "403,true", "200,true"})
    void onlyABadRequestIsTheKeysFault(int code, boolean away) {
        status = code;

        assertThatThrownBy(() -> new TransitWrappingKey(client, "transit", "penstock").unwrap("acc", new byte[1]))
                .isExactlyInstanceOf(away ? VaultAwayException.class : VaultException.class);
    }

    @ParameterizedTest
    @CsvSource({"200,30", "400,3600", "403,3600"})
    void aTokenIsRenewedAtHalfItsLeaseOrAnHourAfterARefusal(int code, long seconds) {
        answer = "{\"auth\":{\"lease_duration\":60}}";
        status = 503;
        client.renewIfDue(Instant.EPOCH);
        status = code;

        client.renewIfDue(Instant.EPOCH);
        client.renewIfDue(Instant.ofEpochSecond(seconds - 1));
        assertThat(requests).hasSize(2);

        client.renewIfDue(Instant.ofEpochSecond(seconds));
        assertThat(requests).hasSize(3);
    }
}
