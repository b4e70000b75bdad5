package io.penstock.server.config;

import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.options.MqttOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.syntax.Position;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;

/** Reads an {@code mqtt} block. */
final class MqttReader extends BlockReader {
    /** Higher packet ids belong to shared and retained deliveries. */
    private static final int MAX_ACK_PENDING = 32_767;

    private static final int MAX_PACKET_ID = 65_535;
    private static final int MAX_REPLICAS = 5;

    private final Position position;
    private String host = "";
    private int port;
    private TlsReader.Tls tls;
    private String user;
    private String password;
    private String token;
    private String noAuthUser;
    private Duration authTimeout;
    private int maxAckPending = MqttOptions.DEFAULT_MAX_ACK_PENDING;
    private Duration apiTimeout = MqttOptions.DEFAULT_API_TIMEOUT;
    private Duration maxSessionExpiry = MqttOptions.DEFAULT_MAX_SESSION_EXPIRY;
    private int streamReplicas;
    private boolean rejectQos2Publish;
    private boolean downgradeQos2Subscribe;
    private String domain;

    private MqttReader(Position position, Problems problems) {
        super(problems);
        this.position = position;
    }

    /** Returns null for a block without a port, which opens no listener. */
    static MqttReader read(ConfigValue value, Problems problems) throws ConfigException {
        ConfigValue.Block block = Values.block("mqtt", value);
        MqttReader reader = new MqttReader(value.position(), problems);
        reader.readAll(block);
        if (reader.port == 0 && !block.entries().isEmpty()) {
            problems.ignored("mqtt", value, "it has no port");
        }
        return reader.port == 0 ? null : reader;
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                host = listen.host();
                port = listen.port();
            }
            case "port" -> port = Values.port(key, value);
            case "host", "net" -> host = Values.text(value);
            case "tls" -> tls = TlsReader.read(value, problems);
            case "authorization", "authentication" ->
                new AuthReader().readAll(Values.block("mqtt authorization", value));
            case "no_auth_user" -> noAuthUser = textOrNull(value);
            case "max_ack_pending", "max_pending", "max_inflight" -> maxAckPending = ackPending(key, value);
            case "js_api_timeout", "api_timeout" -> apiTimeout = duration(key, value, apiTimeout);
            case "consumer_inactive_threshold", "consumer_auto_cleanup" ->
                maxSessionExpiry = duration(key, value, maxSessionExpiry);
            case "stream_replicas" -> streamReplicas = Math.max(0, Values.small(key, value));
            case "reject_qos2_publish" -> rejectQos2Publish = Values.flag(value);
            case "downgrade_qos2_subscribe" -> downgradeQos2Subscribe = Values.flag(value);
            case "js_domain" -> domain = JetStreamReader.domain(value);
            case "ack_wait", "ackwait" ->
                problems.ignored(key, value, "messages are resent only when the client reconnects");
            case "consumer_replicas", "consumer_memory_storage" ->
                problems.ignored(key, value, "sessions are stored with their stream");
            default -> {
                return false;
            }
        }
        return true;
    }

    private int ackPending(String key, ConfigValue value) throws ConfigException {
        int wanted = Values.small(key, value);
        if (wanted < 0 || wanted > MAX_PACKET_ID) {
            throw new ConfigException(value.position(), "mqtt " + key + " must be 0 to " + MAX_PACKET_ID);
        }
        if (wanted > MAX_ACK_PENDING) {
            problems.advise(value.position(), "mqtt " + key + " is lowered to " + MAX_ACK_PENDING);
        }
        return wanted == 0 ? MqttOptions.DEFAULT_MAX_ACK_PENDING : Math.min(wanted, MAX_ACK_PENDING);
    }

    private Duration duration(String key, ConfigValue value, Duration forZero) throws ConfigException {
        Duration read = Values.duration(key, value, problems);
        if (read.isNegative()) {
            throw new ConfigException(value.position(), "mqtt " + key + " must not be negative");
        }
        return read.isZero() ? forZero : read;
    }

    private static String textOrNull(ConfigValue value) throws ConfigException {
        String text = Values.text(value);
        return text.isEmpty() ? null : text;
    }

    /** Checks the block against the rest of the configuration. */
    void check(OptionsDraft options) {
        refuseIf(!options.jetStream, "requires JetStream to be enabled on this node");
        refuseIf(options.noHeaders, "requires headers; remove no_header_support");
        refuseIf(
                domain != null && !domain.equals(options.jetStreamDraft.domain),
                "js_domain \"" + domain
                        + "\" is not this node's JetStream domain; sessions cannot be stored in another");
        refuseIf(streamReplicas > MAX_REPLICAS, "stream_replicas must be at most " + MAX_REPLICAS);
        refuseIf(streamReplicas > 1 && options.cluster.port == 0, "stream_replicas above 1 require a cluster");
        refuseIf(token != null && user != null, "authorization cannot have a user and a token");
        refuseIf(password != null && user == null, "authorization has a password but no user");
        if (authorization().hasCredentials()) {
            refuseIf(options.hasUsers(), "authorization with a user or token is not compatible with users or nkeys");
            refuseIf(options.hasOperator(), "authorization with a user or token is not compatible with an operator");
        }
    }

    private void refuseIf(boolean wrong, String message) {
        if (wrong) {
            problems.error(position, "mqtt " + message);
        }
    }

    MqttOptions build() {
        return new MqttOptions(
                host.isEmpty() ? ServerOptions.DEFAULT_HOST : host,
                port == ServerOptions.RANDOM_PORT ? 0 : port,
                tls == null ? null : tls.options(),
                noAuthUser,
                authTimeout,
                maxAckPending,
                apiTimeout,
                streamReplicas,
                rejectQos2Publish,
                downgradeQos2Subscribe,
                maxSessionExpiry);
    }

    AuthorizationConfig.Mqtt authorization() {
        return new AuthorizationConfig.Mqtt(user, password, token, tls != null && tls.mapToUser());
    }

    /** Reads {@code mqtt.authorization}. */
    private final class AuthReader extends BlockReader {
        AuthReader() {
            super(MqttReader.this.problems);
        }

        @Override
        protected boolean key(String key, ConfigValue value) throws ConfigException {
            switch (key) {
                case "user", "username" -> user = textOrNull(value);
                case "pass", "password" -> password = textOrNull(value);
                case "token" -> token = textOrNull(value);
                case "timeout" -> {
                    Duration timeout = Values.seconds("mqtt authorization", value);
                    authTimeout = timeout.isPositive() ? timeout : null;
                }
                default -> {
                    return false;
                }
            }
            return true;
        }
    }
}
