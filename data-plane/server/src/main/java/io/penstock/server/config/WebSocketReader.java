package io.penstock.server.config;

import io.penstock.broker.options.TrustedProxies;
import io.penstock.broker.options.WebOrigin;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.syntax.Position;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Reads a {@code websocket} block. */
final class WebSocketReader extends BlockReader {
    /** Headers of the upgrade response that are not the user's to set. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("host", "content-length", "connection", "upgrade", "nats-no-masking");

    private String host = ServerOptions.DEFAULT_HOST;
    private int port;
    private String advertise;
    private TlsOptions tls;
    private boolean noTls;
    private boolean sameOrigin;
    private List<String> allowedOrigins = List.of();
    private Duration handshakeTimeout = WebSocketOptions.DEFAULT_HANDSHAKE_TIMEOUT;
    private boolean compression;
    private Duration authTimeout;
    private String jwtCookie;
    private String userCookie;
    private String passwordCookie;
    private String tokenCookie;
    private String noAuthUser;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private Duration pingInterval;
    private TrustedProxies trustedProxies = TrustedProxies.NONE;
    private boolean mapToUser;

    private WebSocketReader(Problems problems) {
        super(problems);
    }

    /** A block that names no port opens no listener. */
    static void read(ConfigValue value, OptionsDraft options, Problems problems) throws ConfigException {
        WebSocketReader reader = new WebSocketReader(problems);
        reader.readAll(Values.block("websocket", value));
        options.webSocket = reader.build(value.position());
        options.mapWebSocketCertificates = options.webSocket != null && reader.mapToUser;
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                host = listen.host().isEmpty() ? ServerOptions.DEFAULT_HOST : listen.host();
                port = listen.port();
            }
            case "port" -> port = Values.port(key, value);
            case "host", "net" -> host = Values.text(value);
            case "advertise" -> advertise = Values.text(value);
            case "tls" -> tls(value);
            case "no_tls" -> noTls = Values.flag(value);
            case "same_origin" -> sameOrigin = Values.flag(value);
            case "allowed_origins", "allowed_origin", "allow_origins", "allow_origin", "origins", "origin" ->
                allowedOrigins = origins(value);
            case "handshake_timeout" -> handshakeTimeout = Values.seconds("handshake timeout", value);
            case "compress", "compression" -> compression = Values.flag(value);
            case "ping_interval" -> pingInterval = Values.duration(key, value, problems);
            default -> {
                return identity(key, value);
            }
        }
        return true;
    }

    private boolean identity(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "authorization", "authentication" ->
                new AuthReader().readAll(Values.block("websocket authorization", value));
            case "jwt_cookie" -> jwtCookie = Values.text(value);
            case "user_cookie" -> userCookie = Values.text(value);
            case "pass_cookie" -> passwordCookie = Values.text(value);
            case "token_cookie" -> tokenCookie = Values.text(value);
            case "no_auth_user" -> noAuthUser = Values.text(value);
            case "headers" -> headers(value);
            case "trusted_proxies" -> trustedProxies = proxies(key, value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static List<String> origins(ConfigValue value) throws ConfigException {
        List<String> origins = Values.texts(value);
        for (String origin : origins) {
            WebOrigin parsed = WebOrigin.parse(origin);
            if (parsed == null || !parsed.scheme().matches("https?")) {
                throw new ConfigException(
                        value.position(),
                        "unable to parse allowed origin \"" + origin
                                + "\": allowed origins must be absolute URLs with http or https scheme");
            }
        }
        return origins;
    }

    static TrustedProxies proxies(String key, ConfigValue value) throws ConfigException {
        try {
            return new TrustedProxies(Values.texts(value).stream()
                    .map(TrustedProxies.Network::parse)
                    .toList());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(value.position(), key + ": " + e.getMessage());
        }
    }

    private void headers(ConfigValue value) throws ConfigException {
        for (Map.Entry<String, ConfigValue> entry :
                Values.block("headers", value).entries().entrySet()) {
            String name = entry.getKey().toLowerCase(Locale.ROOT);
            if (RESERVED_HEADERS.contains(name) || name.startsWith("sec-websocket-")) {
                problems.error(
                        entry.getValue().position(),
                        "websocket: invalid header \"" + entry.getKey() + "\" not allowed");
            } else {
                headers.put(entry.getKey(), Values.text(entry.getValue()));
            }
        }
    }

    private WebSocketOptions build(Position position) throws ConfigException {
        if (port == 0) {
            return null;
        }
        if (tls == null && !noTls) {
            throw new ConfigException(position, "websocket requires TLS configuration; no_tls: true starts without");
        }
        return new WebSocketOptions(
                host,
                port == ServerOptions.RANDOM_PORT ? 0 : port,
                advertise,
                tls,
                sameOrigin,
                allowedOrigins,
                handshakeTimeout,
                compression,
                jwtCookie,
                userCookie,
                passwordCookie,
                tokenCookie,
                headers,
                noAuthUser,
                pingInterval,
                authTimeout,
                trustedProxies);
    }

    private void tls(ConfigValue value) throws ConfigException {
        TlsReader.Tls read = TlsReader.read(value, problems);
        tls = read.options();
        mapToUser = read.mapToUser();
        if (read.options().connectionRateLimit() > 0) {
            problems.ignored("connection_rate_limit", value, "it limits the client listener only");
        }
    }

    /** {@code websocket.authorization}. */
    private final class AuthReader extends BlockReader {
        AuthReader() {
            super(WebSocketReader.this.problems);
        }

        @Override
        protected boolean key(String key, ConfigValue value) throws ConfigException {
            switch (key) {
                case "user", "username", "pass", "password", "token" -> {
                    if (!Values.text(value).isEmpty()) {
                        problems.unavailable(key, value, "credentials for WebSocket clients alone are");
                    }
                }
                case "timeout" -> authTimeout = Values.seconds("websocket authorization", value);
                default -> {
                    return false;
                }
            }
            return true;
        }
    }
}
