package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.billing.store.Ids;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/** Asks account-service for a user of the metering account. */
final class AccountServiceCredentials implements Credential.Source {
    static final String PATH = "/internal/v1/metering-credential";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final URI url;
    private final StatementSigner signer;

    AccountServiceCredentials(URI url, StatementSecret secret, OutgoingTls tls) {
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .sslContext(tls.sslContext())
                .build();
        this.url = url;
        this.signer = new StatementSigner("billing", secret);
    }

    @Override
    public Credential fetch() throws IOException, InterruptedException {
        byte[] body = "{}".getBytes(UTF_8);
        Statement statement = new Statement("billing", "metering.credential", Ids.next("req"));
        HttpRequest request = HttpRequest.newBuilder(url.resolve(PATH))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .header(StatementSigner.HEADER, signer.sign(statement, "POST", PATH, body, Instant.now()))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        HttpResponse<byte[]> response;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException e) {
            throw new IOException("account-service does not answer at " + url + ": " + e, e);
        }
        if (response.statusCode() / 100 != 2) {
            throw new IOException(
                    "account-service refused the metering credential with status " + response.statusCode());
        }
        return read(response.body());
    }

    /** The failure does not quote the answer, which holds a private key. */
    private static Credential read(byte[] body) throws IOException {
        try {
            JsonNode answer = JSON.readTree(body);
            return new Credential(
                    answer.required("jwt").asText(),
                    answer.required("seed").asText(),
                    Instant.parse(answer.required("expires_at").asText()));
        } catch (IOException | IllegalArgumentException | DateTimeParseException _) {
            throw new IOException("account-service's answer is not a credential with jwt, seed and expires_at");
        }
    }
}
