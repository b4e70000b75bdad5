package io.penstock.movein.server;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Reads a context of the {@code nats} command. */
public final class NatsContext {
    private static final List<String> UNSUPPORTED =
            List.of("nsc", "user_jwt", "socks_proxy", "jetstream_domain", "jetstream_api_prefix", "windows_cert_store");

    private NatsContext() {}

    /** @param name of a context, or the path of its file */
    public static Endpoint read(String name) {
        Path file = name.endsWith(".json") ? Path.of(name) : folder().resolve(name + ".json");
        if (!Files.isRegularFile(file)) {
            throw new MoveException("there is no context " + name + ": " + file + " does not exist");
        }
        JsonNode context;
        try {
            context = Server.JSON.readTree(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new MoveException(file + " is not a readable JSON file", e);
        }
        for (String key : UNSUPPORTED) {
            if (text(context, key) != null) {
                throw new MoveException("the context " + name + " sets " + key + ", which move-in does not support;"
                        + " give the URL of the server that stores the streams, and a credential for it");
            }
        }
        return new Endpoint(
                Endpoint.parseUrls(Objects.requireNonNullElse(text(context, "url"), "nats://127.0.0.1:4222")),
                new Endpoint.Login(
                        path(context, "creds"),
                        path(context, "nkey"),
                        text(context, "user"),
                        text(context, "password"),
                        text(context, "token")),
                new Endpoint.Tls(
                        path(context, "ca"),
                        path(context, "cert"),
                        path(context, "key"),
                        context.path("tls_first").asBoolean()),
                text(context, "inbox_prefix"));
    }

    private static Path folder() {
        String configured = System.getenv("XDG_CONFIG_HOME");
        Path base = configured == null || configured.isEmpty() ? home().resolve(".config") : Path.of(configured);
        return base.resolve("nats/context");
    }

    private static Path home() {
        return Path.of(System.getProperty("user.home"));
    }

    private static String text(JsonNode context, String key) {
        String value = context.path(key).asText("");
        return value.isEmpty() ? null : value;
    }

    private static Path path(JsonNode context, String key) {
        String value = text(context, key);
        if (value == null) {
            return null;
        }
        return value.startsWith("~/") ? home().resolve(value.substring(2)) : Path.of(value);
    }
}
