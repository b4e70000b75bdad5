package io.penstock.server.config;

import io.penstock.protocol.Durations;
import io.penstock.server.config.account.AccountsReader;
import io.penstock.server.config.account.MappingsReader;
import io.penstock.server.config.syntax.ConfigDocument;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** Reads the top level of a configuration file into a draft. */
final class OptionsReader extends BlockReader {
    private static final Duration LEAST_LAME_DUCK = Duration.ofSeconds(30);
    private static final Duration LEAST_FILE_CHECK = Duration.ofMillis(100);
    private static final int MOST_TOKENS = 255;
    private static final long SUSPICIOUS_PAYLOAD = 8L << 20;

    private final OptionsDraft options;
    private final OperatorReader operator;
    private final UnavailableReader unavailable;

    OptionsReader(OptionsDraft options, Problems problems) {
        super(problems);
        this.options = options;
        this.operator = new OperatorReader(options, problems);
        this.unavailable = new UnavailableReader(problems);
    }

    void read(ConfigDocument document) throws ConfigException {
        if (document.root().entries().isEmpty()) {
            problems.warn(null, options.configFile + ": config has no values or is empty");
        }
        PostQuantumKeys.refuse(document.root(), problems);
        problems.throwIfAny();
        readAll(document.root());
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        return listeners(key, value)
                || limits(key, value)
                || timing(key, value)
                || logging(key, value)
                || files(key, value)
                || identity(key, value)
                || access(key, value)
                || operator.key(key, value)
                || unavailable.key(key, value);
    }

    private boolean listeners(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                options.host = listen.host();
                options.port = listen.port();
            }
            case "port" -> options.port = Values.port(key, value);
            case "host", "net" -> options.host = Values.text(value);
            case "client_advertise" -> options.clientAdvertise = Values.text(value);
            case "tls" -> {
                TlsReader.Tls tls = TlsReader.read(value, problems);
                options.tls = tls.options();
                options.mapTlsCertificates = tls.mapToUser();
            }
            case "allow_non_tls" -> options.allowNonTls = Values.flag(value);
            case "proxy_protocol" -> options.proxyProtocol = ProxyProtocolReader.read(value, problems);
            case "production" -> options.production = Values.flag(value);
            case "plaintext_allowed" ->
                options.plaintextAllowed = Values.choices(key, value, ProductionRules.Hop.class);
            case "cluster" -> ClusterReader.read(value, options, problems);
            case "gateway" -> options.gateway = GatewayReader.read(value, problems);
            case "leaf", "leafnodes" -> LeafReader.read(key, value, options.leaves, problems);
            case "default_js_domain" -> LeafReader.readDefaultDomains(key, value, options.leaves);
            case "websocket", "ws" -> WebSocketReader.read(value, options, problems);
            case "mqtt" -> options.mqtt = MqttReader.read(value, problems);
            case "http" -> {
                Values.HostPort listen = Values.listen(value);
                options.httpHost = listen.host();
                options.httpPort = listen.port();
            }
            case "https" -> {
                Values.HostPort listen = Values.listen(value);
                options.httpHost = listen.host();
                options.httpsPort = listen.port();
            }
            case "http_port", "monitor_port" -> options.httpPort = Values.port(key, value);
            case "https_port" -> options.httpsPort = Values.port(key, value);
            case "http_base_path" -> options.httpBasePath = basePath(Values.text(value));
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean limits(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "max_connections", "max_conn" -> options.maxConnections = Values.small(key, value);
            case "max_subscriptions", "max_subs" -> options.maxSubscriptions = Values.small(key, value);
            case "max_sub_tokens", "max_subscription_tokens" -> {
                int tokens = Values.small(key, value);
                if (tokens <= 0 || tokens > MOST_TOKENS) {
                    throw new ConfigException(
                            value.position(), key + (tokens <= 0 ? " value can not be negative" : " value is too big"));
                }
                options.maxSubscriptionTokens = tokens;
            }
            case "max_control_line" -> options.maxControlLine = Values.small(key, value);
            case "max_connect_line" -> {
                options.maxConnectLine = Values.small(key, value);
                if (options.maxConnectLine < 0) {
                    throw new ConfigException(value.position(), key + " value cannot be negative");
                }
            }
            case "max_payload" -> {
                options.maxPayload = Values.small(key, value);
                if (options.maxPayload > SUSPICIOUS_PAYLOAD) {
                    problems.advise(
                            value.position(),
                            "Maximum payloads over 8.00 MB are generally discouraged and could lead to poor performance");
                }
            }
            case "max_pending" -> options.maxPending = Values.whole(value);
            case "max_closed_clients" -> options.maxClosedClients = Values.small(key, value);
            case "no_header_support" -> options.noHeaders = Values.flag(value);
            case "no_fast_producer_stall" -> options.noStall = Values.flag(value);
            case "disable_sublist_cache", "no_sublist_cache" -> {
                if (Values.flag(value)) {
                    problems.ignored(key, value, "routing always caches");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean timing(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "ping_interval" -> options.pingInterval = Values.duration(key, value, problems);
            case "ping_max" -> options.pingMax = Values.small(key, value);
            case "write_deadline" -> options.writeDeadline = Values.duration(key, value, problems);
            case "write_timeout" -> {
                switch (Values.lower(Values.text(value))) {
                    case "default", "close" -> {}
                    case "retry" -> problems.unavailable(key, value, "retrying writes of clients is");
                    default ->
                        throw new ConfigException(
                                value.position(), "write_timeout must be 'default', 'close' or 'retry'");
                }
            }
            case "lame_duck_duration" -> {
                options.lameDuckDuration = Values.duration(key, value, problems);
                if (options.lameDuckDuration.compareTo(LEAST_LAME_DUCK) < 0) {
                    throw new ConfigException(
                            value.position(),
                            "invalid lame_duck_duration of " + Durations.format(options.lameDuckDuration)
                                    + ", minimum is 30 seconds");
                }
            }
            case "lame_duck_grace_period" -> {
                options.lameDuckGrace = Values.duration(key, value, problems);
                if (options.lameDuckGrace.isNegative()) {
                    throw new ConfigException(value.position(), "invalid lame_duck_grace_period, needs to be positive");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean logging(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "debug" -> options.debug = Values.flag(value);
            case "trace" -> options.trace = Values.flag(value);
            case "trace_verbose" -> {
                options.traceVerbose = Values.flag(value);
                options.trace = options.traceVerbose;
            }
            case "trace_headers" -> {
                options.traceHeaders = Values.flag(value);
                options.trace = options.traceHeaders;
            }
            case "max_traced_msg_len" -> options.maxTracedMessage = Values.small(key, value);
            case "logtime" -> options.logTime = Values.flag(value);
            case "logtime_utc" -> options.logTimeUtc = Values.flag(value);
            case "logfile", "log_file" -> options.logFile = path(value);
            case "logfile_size_limit", "log_size_limit" -> options.logSizeLimit = Values.whole(value);
            case "logfile_max_num", "log_max_num" -> options.logMaxFiles = Values.small(key, value);
            case "syslog" -> options.syslog = Values.flag(value);
            case "remote_syslog" -> options.remoteSyslog = Flags.syslogAddress(Values.text(value), value.position());
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean files(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "pidfile", "pid_file" -> options.pidFile = path(value);
            case "ports_file_dir" -> options.portsFileDirectory = path(value);
            case "file_check_interval" -> options.fileCheckInterval = checkInterval(key, value);
            case "watch_operator" -> options.watchOperator = Values.flag(value);
            case "store_dir", "storedir" -> JetStreamReader.storeDirectory(value, options);
            case "jetstream" -> JetStreamReader.read(value, options, problems);
            case "metering" -> MeteringReader.read(value, options, problems);
            default -> {
                return false;
            }
        }
        return true;
    }

    private Duration checkInterval(String key, ConfigValue value) throws ConfigException {
        boolean off = value instanceof ConfigValue.Whole whole && whole.value() == 0;
        Duration interval = off ? Duration.ZERO : Values.duration(key, value, problems);
        if (!interval.isZero() && (interval.compareTo(LEAST_FILE_CHECK) < 0 || interval.toHours() >= 24)) {
            throw new ConfigException(value.position(), key + " must be 0, or at least 100ms and less than 24h");
        }
        return interval;
    }

    private boolean identity(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "server_name" -> {
                options.serverName = Values.text(value);
                if (options.serverName.contains(" ")) {
                    throw new ConfigException(value.position(), "server name cannot contain spaces");
                }
            }
            case "server_tags" -> {
                for (String tag : Values.texts(value)) {
                    options.tags.add(tag.trim().toLowerCase(Locale.ROOT));
                }
            }
            case "server_metadata" -> {
                for (Map.Entry<String, ConfigValue> entry :
                        Values.block(key, value).entries().entrySet()) {
                    options.metadata.put(entry.getKey(), Values.text(entry.getValue()));
                }
            }
            case "feature_flags" -> {
                for (Map.Entry<String, ConfigValue> entry :
                        Values.block(key, value).entries().entrySet()) {
                    boolean on = Values.flag(entry.getValue());
                    options.featureFlags.put(entry.getKey(), on);
                    if (on) {
                        problems.ignored(entry.getKey(), entry.getValue(), "Penstock has no feature flags");
                    }
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean access(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "authorization" -> AuthorizationReader.read(value, options, problems);
            case "accounts" -> AccountsReader.read(value, options.accounts, problems);
            case "mappings", "maps" -> options.mappings.addAll(MappingsReader.read(value, problems));
            case "no_auth_user" -> options.noAuthUser = Values.text(value);
            case "system_account", "system" -> options.systemAccount = Values.text(value);
            case "no_system_account", "no_system", "no_sys_acc" -> options.noSystemAccount = Values.flag(value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static Path path(ConfigValue value) throws ConfigException {
        String text = Values.text(value);
        return text.isEmpty() ? null : Path.of(text);
    }

    /** With a slash in front and none behind. */
    static String basePath(String text) {
        Path normal = Path.of("/" + text).normalize();
        return normal.toString();
    }
}
