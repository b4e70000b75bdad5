package io.penstock.localstack.home;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The host and ports by which users reach a stack from outside its container. Only the trial has them.
 *
 * @param web the port that the console, sign-in and the mail page share
 */
public record Published(String host, int web, int nats, int websocket, int mqtt, int leaf) {
    /** The ports on which the trial listens in its container, and which it assumes outside. */
    public static final Published DEFAULT = new Published("localhost", 8080, 4222, 9222, 1883, 7422);

    public static final String URL_VARIABLE = "PENSTOCK_PUBLIC_URL";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int HTTP_PORT = 80;
    private static final int MAX_PORT = 65_535;

    public static Published from(Map<String, String> environment) {
        URI url = origin(setting(environment, URL_VARIABLE).orElse(DEFAULT.consoleUrl()));
        return new Published(
                url.getHost().toLowerCase(Locale.ROOT),
                url.getPort() < 0 ? HTTP_PORT : url.getPort(),
                port(environment, "PENSTOCK_PUBLIC_NATS_PORT", DEFAULT.nats),
                port(environment, "PENSTOCK_PUBLIC_WEBSOCKET_PORT", DEFAULT.websocket),
                port(environment, "PENSTOCK_PUBLIC_MQTT_PORT", DEFAULT.mqtt),
                port(environment, "PENSTOCK_PUBLIC_LEAF_PORT", DEFAULT.leaf));
    }

    private static Optional<String> setting(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private static URI origin(String text) {
        String problem = URL_VARIABLE + " must be http://HOST or http://HOST:PORT, not \"" + text + "\"";
        try {
            URI url = new URI(text.replaceFirst("/$", ""));
            if ("https".equalsIgnoreCase(url.getScheme())) {
                throw new StackException(problem + ": the trial has no TLS");
            }
            if (!"http".equalsIgnoreCase(url.getScheme())
                    || url.getHost() == null
                    || url.getPort() == 0
                    || url.getPort() > MAX_PORT
                    || url.getRawUserInfo() != null
                    || !url.getRawPath().isEmpty()
                    || url.getRawQuery() != null
                    || url.getRawFragment() != null) {
                throw new StackException(problem);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new StackException(problem, e);
        }
    }

    private static int port(Map<String, String> environment, String name, int usual) {
        String text = setting(environment, name).orElse(Integer.toString(usual));
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new StackException(name + " must be a port from 1 to " + MAX_PORT + ", not \"" + text + "\"");
        }
        return port;
    }

    /** The console's host and port as a browser sends them, which leaves out port 80. */
    public String authority() {
        return web == HTTP_PORT ? host : host + ":" + web;
    }

    public String consoleUrl() {
        return "http://" + authority();
    }

    public String url(String scheme, int port) {
        return scheme + "://" + host + ":" + port;
    }

    public static Optional<Published> load(Path file) {
        try {
            return Files.exists(file) ? Optional.of(JSON.readValue(file.toFile(), Published.class)) : Optional.empty();
        } catch (IOException e) {
            throw new StackException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    public void save(Path file) throws IOException {
        JSON.writeValue(file.toFile(), this);
    }
}
