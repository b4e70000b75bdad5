package io.penstock.admin.check;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import io.penstock.support.nats.ClientCrypto;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** What the check does in its own organisation. Each method needs those above it to have succeeded, except the last. */
final class CheckTenant {
    private static final Duration ACCOUNT_LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(15);
    private static final String NAME = "check";
    private static final String PAYLOAD = "first message";

    private final ConsoleSession session;
    private final OutgoingTls tls;
    private String account;
    private byte[] credentials;

    CheckTenant(ConsoleSession session, OutgoingTls tls) {
        this.session = session;
        this.tls = tls;
    }

    /** The first sign-in makes an organisation and an account in the background. */
    void awaitAccount() {
        long end = System.nanoTime() + ACCOUNT_LIMIT.toNanos();
        JsonNode progress = progress();
        while (!progress.path("state").asText().equals("ready")) {
            if (System.nanoTime() - end >= 0) {
                throw new AdminException("the set-up has not ended: " + progress.path("steps"));
            }
            Pause.of(POLL);
            progress = progress();
        }
        if (!progress.hasNonNull("account_id")) {
            throw new AdminException("the control plane gives a new person no organisation");
        }
        account = "/v1/accounts/" + progress.path("account_id").asText();
    }

    void issueCredential() {
        JsonNode issued = session.post(account + "/credentials", Map.of("name", NAME, "ttl", "5m"));
        credentials = issued.path("creds").asText().getBytes(StandardCharsets.UTF_8);
    }

    void createStream(int replicas) {
        session.post(account + "/streams", Map.of("name", NAME, "subjects", List.of(NAME), "num_replicas", replicas));
    }

    /** Uses the addresses that the console shows to tenants. */
    @SuppressWarnings("try") // An interrupted close is caught below.
    void publish() {
        List<String> urls = session.get(account + "/connect-info")
                .path("client_urls")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        // The client's own exception does not say why it could not connect.
        AtomicReference<Exception> cause = new AtomicReference<>();
        ClientCrypto.load();
        Options options = tls.nats(Options.builder(), urls)
                .authHandler(Nats.staticCredentials(credentials))
                .connectionTimeout(CONNECT_LIMIT)
                .noReconnect()
                .errorListener(new ErrorListener() {
                    @Override
                    public void exceptionOccurred(Connection connection, Exception failure) {
                        cause.compareAndSet(null, failure);
                    }
                })
                .build();
        try (Connection connection = Nats.connect(options)) {
            connection.jetStream().publish(NAME, PAYLOAD.getBytes(StandardCharsets.UTF_8));
        } catch (IOException | JetStreamApiException e) {
            cause.compareAndSet(null, e);
            throw new AdminException(String.join(", ", urls) + ": " + AdminException.reason(cause.get()), e);
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }

    void read() {
        JsonNode message = session.get(account + "/streams/" + NAME + "/messages/1");
        if (!message.at("/payload/data").asText().equals(PAYLOAD)) {
            throw new AdminException("the stream holds another message: " + message);
        }
    }

    void deleteStream() {
        session.delete(account + "/streams/" + NAME + "?permanent=true");
    }

    /** Deleting its only member closes the organisation without a mail. */
    void delete(String email) {
        JsonNode id = progress().path("account_id");
        if (id.isTextual()) {
            session.delete("/v1/accounts/" + id.asText());
        }
        session.post("/v1/me/actions/delete", Map.of("email", email));
    }

    private JsonNode progress() {
        return session.get("/v1/me").at("/onboarding/bootstrap");
    }
}
