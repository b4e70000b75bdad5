package io.penstock.connectors.worker;

import io.penstock.connectors.runner.RunnerProtocol;
import io.penstock.egress.Cidr;
import io.penstock.protocol.Loopback;
import io.penstock.statement.StatementSecret;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The worker's configuration.
 *
 * @param region null for the default region
 */
record Settings(
        URI controlPlane,
        URI accountService,
        StatementSecret heartbeatSecret,
        StatementSecret grantSecret,
        String region,
        int maxRunners,
        InetSocketAddress http,
        RunnerProtocol.Setup runner,
        List<String> runnerJavaOptions) {
    private static final String PREFIX = "penstock.connectors.";
    private static final String BROKER_URLS = "penstock.broker.urls";
    private static final int DEFAULT_RUNNERS = 8;
    private static final int MAX_RUNNERS = 32;
    private static final int DEFAULT_PORT = 8092;
    private static final int MAX_PORT = 65_535;

    /**
     * Reads each key from the system properties, or else from the environment.
     *
     * @throws IllegalArgumentException with a message that names the key
     */
    static Settings read(UnaryOperator<String> properties, Map<String, String> environment) {
        Source source = new Source(properties, environment);
        if (source.required(PREFIX + "heartbeat-secret").equals(source.required(PREFIX + "grant-secret"))) {
            throw invalid(
                    PREFIX + "grant-secret",
                    "must differ from the heartbeat secret, or the control plane could read tenants' secrets");
        }
        List<String> allow = source.ranges(PREFIX + "allow");
        if (source.isProduction()
                && allow.stream()
                        .anyMatch(range -> range.endsWith("/0") || Loopback.is(range.replaceFirst("/.*", "")))) {
            throw invalid(
                    PREFIX + "allow",
                    "lets tenants reach this machine, which production mode refuses; remove that range");
        }
        List<String> brokers = split(source.required(BROKER_URLS))
                .map(url -> source.url(BROKER_URLS, url, "nats", "tls").toString())
                .toList();
        return new Settings(
                source.service("penstock.control-plane.url"),
                source.service("penstock.account-service.url"),
                source.secret(PREFIX + "heartbeat-secret"),
                source.secret(PREFIX + "grant-secret"),
                source.text(PREFIX + "region").orElse(null),
                source.number(PREFIX + "max-runners", DEFAULT_RUNNERS, 1, MAX_RUNNERS),
                new InetSocketAddress(
                        source.text(PREFIX + "http-host").orElse("127.0.0.1"),
                        source.number(PREFIX + "http-port", DEFAULT_PORT, 0, MAX_PORT)),
                new RunnerProtocol.Setup(
                        brokers,
                        source.text("penstock.tls.ca-file").orElse(null),
                        source.flag("penstock.tls.system-authorities"),
                        allow,
                        source.ranges(PREFIX + "deny")),
                source.text(PREFIX + "runner-java-opts")
                        .map(options -> List.of(options.split("\\s+")))
                        .orElse(List.of()));
    }

    private static Stream<String> split(String list) {
        return Arrays.stream(list.split("[,\\s]+")).filter(item -> !item.isEmpty());
    }

    private static String variable(String key) {
        return key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }

    private static IllegalArgumentException invalid(String key, String problem) {
        return new IllegalArgumentException(key + " (" + variable(key) + ") " + problem);
    }

    private record Source(UnaryOperator<String> properties, Map<String, String> environment) {
        Optional<String> text(String key) {
            return Optional.ofNullable(properties.apply(key))
                    .or(() -> Optional.ofNullable(environment.get(variable(key))))
                    .map(String::strip)
                    .filter(text -> !text.isEmpty());
        }

        String required(String key) {
            return text(key).orElseThrow(() -> invalid(key, "is not set"));
        }

        boolean isProduction() {
            return flag("penstock.production");
        }

        boolean flag(String key) {
            return switch (text(key).orElse("false").toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on", "1" -> true;
                case "false", "no", "off", "0" -> false;
                default -> throw invalid(key, "must be true or false");
            };
        }

        int number(String key, int fallback, int min, int max) {
            int value = text(key)
                    .map(text -> text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1)
                    .orElse(fallback);
            if (value < min || value > max) {
                throw invalid(key, "must be a whole number from " + min + " to " + max);
            }
            return value;
        }

        StatementSecret secret(String key) {
            return StatementSecret.parse(key, required(key));
        }

        URI service(String key) {
            return url(key, required(key), "http", "https");
        }

        URI url(String key, String text, String plain, String secure) {
            if (!text.matches("(?i)(" + plain + "|" + secure + ")://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:\\d{1,5})?/?")) {
                throw invalid(key, "must look like " + secure + "://host:port or " + plain + "://host:port");
            }
            URI url = URI.create(text.toLowerCase(Locale.ROOT));
            boolean exempt =
                    split(text("penstock.tls.plaintext-allowed").orElse("")).anyMatch(key::equals);
            if (isProduction()
                    && !exempt
                    && url.getScheme().equals(plain)
                    && !Loopback.is(String.valueOf(url.getHost()))) {
                throw invalid(key, "must start with " + secure + ":// in production mode");
            }
            return url;
        }

        List<String> ranges(String key) {
            List<String> ranges = split(text(key).orElse(""))
                    .flatMap(range ->
                            range.equalsIgnoreCase("localhost") ? Stream.of("127.0.0.0/8", "::1") : Stream.of(range))
                    .toList();
            try {
                ranges.forEach(Cidr::parse);
            } catch (IllegalArgumentException e) {
                throw invalid(key, "is invalid: " + e.getMessage());
            }
            return ranges;
        }
    }
}
