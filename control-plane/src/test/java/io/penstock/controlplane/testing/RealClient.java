package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** A NATS client of a tenant's account on the node of {@link RealBrokerResource}. */
public record RealClient(Connection connection) implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    public static RealClient of(Tenant tenant) throws IOException, InterruptedException {
        String creds = tenant.api()
                .post(tenant.accountPath() + "/credentials", Map.of("name", "app", "ttl", "1h"), "Idempotency-Key", "k")
                .text("creds");
        return new RealClient(Nats.connect(new Options.Builder()
                .server(RealBrokerResource.nodeUrl())
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.UTF_8)))
                .noReconnect()
                .connectionTimeout(PATIENCE)
                .build()));
    }

    /** The JSON answer; a missing node when nobody listens. */
    public JsonNode ask(String subject, String body) {
        try {
            Message answer = connection.request(subject, body.getBytes(StandardCharsets.UTF_8), PATIENCE);
            return new ObjectMapper().readTree(answer == null ? new byte[0] : answer.getData());
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }

    /** Waits until a field of what the API shows has the value, and returns that answer. */
    public static ApiClient.Answer until(ApiClient api, String path, String field, String value) {
        AtomicReference<ApiClient.Answer> last = new AtomicReference<>();
        try {
            return Await.until(
                    PATIENCE,
                    () -> value.equals(last.updateAndGet(_ -> api.get(path)).text(field)) ? last.get() : null);
        } catch (AssertionError late) {
            throw new AssertionError(
                    field + " of " + path + " is not " + value + ": "
                            + last.get().body(),
                    late);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
