package io.penstock.localstack.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.localstack.access.Tenant;
import io.penstock.localstack.demo.Integrations;
import io.penstock.localstack.demo.Shop;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The demo tenant and the process that makes its traffic. Only {@code up --demo} and the trial start it. */
public final class Demo implements Service {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration MAX_REQUEST_TIME = Duration.ofSeconds(30);

    private final Stack stack;

    /** The tenant's owner and account. {@code devicePassword} is null for a demo that an earlier release made. */
    public record Login(String email, String password, String account, String devicePassword) {}

    public Demo(Stack stack) {
        this.stack = stack;
    }

    @Override
    public String name() {
        return "demo";
    }

    @Override
    public void prepare() {
        try {
            Files.deleteIfExists(readyFile());
            if (!Files.exists(loginFile()) || !Files.exists(credentials())) {
                signUp();
            }
        } catch (IOException e) {
            throw new StackException("the demo's files cannot be written: " + e.getMessage(), e);
        }
    }

    private void signUp() throws IOException {
        Tenant tenant = Tenant.signUp(URI.create(stack.consoleUrl()), URI.create(stack.mailUrl()), "demo", "Demo Shop");
        JsonNode issued = tenant.post("/v1/accounts/" + tenant.account() + "/credentials", Map.of("name", "shop"));
        StackHome.writePrivate(credentials(), issued.get("creds").asText());
        if (stack.published().isPresent()) {
            Map<String, String> request = Map.of("name", "cli", "format", "password");
            JsonNode token = tenant.post("/v1/accounts/" + tenant.account() + "/credentials", request);
            StackHome.writePrivate(tokenFile(), token.get("password").asText());
        }
        createShop();
        Integrations integrations = new Integrations(tenant);
        integrations.addSchema();
        integrations.addConnector(webhook());
        Login login = new Login(tenant.email(), tenant.password(), tenant.account(), integrations.addDevice());
        StackHome.writePrivate(loginFile(), JSON.writeValueAsString(login));
    }

    @SuppressWarnings("try") // Closing the connection may be interrupted.
    private void createShop() {
        try (Connection connection = connect()) {
            new Shop(connection).create();
        } catch (IOException | JetStreamApiException | NoSuchAlgorithmException e) {
            throw new StackException("the demo's streams cannot be created: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted", e);
        }
    }

    public Connection connect() throws IOException, InterruptedException {
        // The client also uses the connection timeout for JetStream requests.
        return Nats.connect(Options.builder()
                .server(stack.defaultRegion().brokerUrls())
                .credentialPath(credentials().toString())
                .connectionName("shop")
                .connectionTimeout(MAX_REQUEST_TIME)
                .maxReconnects(-1)
                .build());
    }

    /** Connectors may reach this address. The port is free there, since the mail sink listens only on 127.0.0.1. */
    public URI webhook() {
        return URI.create("http://127.0.0.2:" + stack.ports().mail() + "/payments");
    }

    @Override
    public ProcessSpec process() {
        return new ProcessSpec(
                List.of(
                        Java.executable(),
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dpenstock.root=" + stack.root(),
                        "-jar",
                        stack.programs().localStack().toString(),
                        "demo-traffic",
                        "--home",
                        stack.home().root().toString()),
                stack.home().data(name()),
                Map.of());
    }

    @Override
    public boolean ready() {
        return Files.exists(readyFile());
    }

    public void markReady() throws IOException {
        Files.writeString(readyFile(), "");
    }

    public Path credentials() {
        return stack.home().root().resolve("demo.creds");
    }

    public Login login() {
        try {
            return JSON.readValue(loginFile().toFile(), Login.class);
        } catch (IOException e) {
            throw new StackException(loginFile() + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** A trial's token for clients, which cannot read the credentials file in its container. */
    public String token() {
        try {
            return Files.readString(tokenFile());
        } catch (IOException e) {
            throw new StackException(tokenFile() + " cannot be read: " + e.getMessage(), e);
        }
    }

    private Path tokenFile() {
        return stack.home().root().resolve("demo.token");
    }

    private Path loginFile() {
        return stack.home().root().resolve("demo.json");
    }

    private Path readyFile() {
        return stack.home().data(name()).resolve("ready");
    }
}
