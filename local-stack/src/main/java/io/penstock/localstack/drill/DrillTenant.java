package io.penstock.localstack.drill;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.localstack.access.Tenant;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The tenant that all drills of a stack share. It has the default plan and settings. */
public final class DrillTenant {
    private static final Duration MAX_REQUEST_TIME = Duration.ofSeconds(30);
    private static final Duration RECONNECT_WAIT = Duration.ofMillis(100);

    private DrillTenant() {}

    /** Connects to the default region. The first call on a stack signs up. */
    public static Connection connect(Stack stack, PrintStream out) throws IOException, InterruptedException {
        Path credentials = stack.home().root().resolve("drill.creds");
        if (!Files.exists(credentials) || Files.size(credentials) == 0) {
            out.println("Signing up the organisation Drill, which later drills reuse …");
            Tenant tenant =
                    Tenant.signUp(URI.create(stack.consoleUrl()), URI.create(stack.mailUrl()), "drill", "Drill");
            JsonNode issued = tenant.post("/v1/accounts/" + tenant.account() + "/credentials", Map.of("name", "drill"));
            StackHome.writePrivate(credentials, issued.get("creds").asText());
        }
        try {
            return Nats.connect(Options.builder()
                    .server(stack.defaultRegion().brokerUrls())
                    .credentialPath(credentials.toString())
                    .connectionName("drill")
                    .connectionTimeout(MAX_REQUEST_TIME)
                    .maxReconnects(-1)
                    .reconnectWait(RECONNECT_WAIT)
                    // The default listener would log each connection that the drill breaks.
                    .errorListener(new ErrorListener() {})
                    .build());
        } catch (AuthenticationException e) {
            throw new StackException(
                    "the nodes refuse " + credentials + " (" + e.getMessage()
                            + "); delete it, and the next drill signs up again",
                    e);
        }
    }
}
