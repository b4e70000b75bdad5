package io.penstock.server.config;

import io.penstock.broker.auth.PermissionsConfig;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.route.CallerName;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.RoundTripThresholds;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.protocol.Subjects;
import io.penstock.server.config.account.PermissionsReader;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Reads the {@code cluster} block. */
final class ClusterReader extends BlockReader {
    /** What file and flags say; null or 0 where nobody has said anything. */
    static final class Draft {
        String host;
        /** 0 when no listener is asked for. */
        int port;

        String advertise;
        boolean noAdvertise;
        List<RouteAddress> routes = new ArrayList<>();
        String user;
        String password;
        Duration authTimeout;
        TlsOptions tls;
        final Set<CallerName> callerNames = EnumSet.noneOf(CallerName.class);
        RoutePermissions permissions;
        RoundTripThresholds thresholds = RoundTripThresholds.DEFAULT;
        boolean retryWrites = true;
        int connectRetries;
        boolean connectBackoff;
        int poolSize;
        final Set<String> accounts = new LinkedHashSet<>();
        CompressionMode compression = CompressionMode.ACCEPT;
        Duration pingInterval;
        int pingMax;
        Duration writeDeadline;
        String peerListen;

        /** Null when this node does not listen for others. */
        ClusterOptions build(String clientHost, Duration clientPing, int clientPingMax) {
            if (port == 0) {
                return null;
            }
            Duration half = Duration.ofSeconds(30);
            Duration ping = pingInterval != null ? pingInterval : clientPing.compareTo(half) < 0 ? clientPing : half;
            Duration auth = authTimeout;
            if (auth == null) {
                auth = tls == null ? Duration.ofSeconds(2) : tls.timeout().plusSeconds(1);
            }
            return ClusterOptions.builder()
                    .host(host == null || host.isEmpty() ? clientHost : host)
                    .port(port == ServerOptions.RANDOM_PORT ? 0 : port)
                    .advertise(advertise)
                    .noAdvertise(noAdvertise)
                    .routes(routes)
                    .user(user)
                    .password(password)
                    .authTimeout(auth)
                    .tls(tls)
                    .callerNames(callerNames)
                    .permissions(Objects.requireNonNullElse(permissions, RoutePermissions.ALL))
                    .thresholds(thresholds)
                    .retryWrites(retryWrites)
                    .connectRetries(connectRetries)
                    .connectBackoff(connectBackoff)
                    .poolSize(poolSize == 0 ? 3 : Math.max(1, poolSize))
                    .accounts(accounts)
                    .compression(compression)
                    .pingInterval(ping)
                    .pingMax(pingMax == 0 ? clientPingMax : pingMax)
                    .writeDeadline(Objects.requireNonNullElse(writeDeadline, Duration.ofSeconds(10)))
                    .peerListen(peerListen)
                    .build();
        }
    }

    private final OptionsDraft options;
    private final Draft draft;

    private ClusterReader(OptionsDraft options, Problems problems) {
        super(problems);
        this.options = options;
        this.draft = options.cluster;
    }

    static void read(ConfigValue value, OptionsDraft options, Problems problems) throws ConfigException {
        new ClusterReader(options, problems).readAll(Values.block("cluster", value));
        Draft read = options.cluster;
        if (read.callerNames.contains(CallerName.USER)
                ? read.user == null
                : (read.user == null) != (read.password == null)) {
            problems.error(
                    value.position(),
                    "cluster authorization needs both 'user' and 'password', or with verify_and_map 'user' alone");
        }
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        return meeting(key, value) || connections(key, value);
    }

    private boolean meeting(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "name" -> {
                String name = Values.text(value);
                if (name.contains(" ")) {
                    throw new ConfigException(value.position(), "cluster name cannot contain spaces");
                }
                options.clusterName = name.isEmpty() ? null : name;
            }
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                draft.host = listen.host();
                draft.port = listen.port();
            }
            case "port" -> draft.port = Values.port(key, value);
            case "host", "net" -> draft.host = Values.text(value);
            case "authorization" -> authorization(value);
            case "routes" -> routes(value);
            case "cluster_advertise", "advertise" -> draft.advertise = Values.text(value);
            case "no_advertise" -> draft.noAdvertise = Values.flag(value);
            case "tls" -> tls(TlsReader.readOfRoutes(value, problems));
            case "permissions" -> draft.permissions = permissions(value);
            case "peer_listen" -> {
                Values.HostPort listen = Values.listen(value);
                draft.peerListen = listen.host() + ":" + listen.port();
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean connections(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "connect_retries" -> draft.connectRetries = Values.small(key, value);
            case "connect_backoff" -> draft.connectBackoff = Values.flag(value);
            case "pool_size" -> draft.poolSize = Values.small(key, value);
            case "accounts" -> draft.accounts.addAll(Values.texts(value));
            case "compression" -> compression(value);
            case "ping_interval" -> draft.pingInterval = Values.duration(key, value, problems);
            case "ping_max" -> draft.pingMax = Values.small(key, value);
            case "write_deadline" -> draft.writeDeadline = Values.duration(key, value, problems);
            case "write_timeout" -> draft.retryWrites = retriesWrites(value);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void tls(TlsReader.Tls read) {
        draft.tls = read.options();
        draft.callerNames.addAll(read.callerNames());
    }

    private RoutePermissions permissions(ConfigValue value) throws ConfigException {
        PermissionsConfig read = PermissionsReader.read(value, problems);
        if (read.responses() != null) {
            throw new ConfigException(value.position(), "Cluster permissions do not support dynamic responses");
        }
        for (List<String> entries : List.of(read.subscribeAllow(), read.subscribeDeny())) {
            for (String entry : entries) {
                if (!Subjects.isValidPattern(entry)) {
                    throw new ConfigException(
                            value.position(), "cluster export: subject \"" + entry + "\" is not a valid subject");
                }
            }
        }
        return new RoutePermissions(
                SubjectPermission.ofUtf8(read.publishAllow(), read.publishDeny()),
                SubjectPermission.ofUtf8(read.subscribeAllow(), read.subscribeDeny()));
    }

    private void routes(ConfigValue value) throws ConfigException {
        for (ConfigValue item : Values.items("routes", value)) {
            try {
                RouteAddress route = RouteAddress.parse(Values.text(item));
                if (draft.routes.contains(route)) {
                    problems.warn(item.position(), "Duplicate route entry detected: " + route.hostPort());
                } else {
                    draft.routes.add(route);
                }
            } catch (IllegalArgumentException e) {
                throw new ConfigException(item.position(), e.getMessage());
            }
        }
    }

    private void authorization(ConfigValue value) throws ConfigException {
        for (Map.Entry<String, ConfigValue> entry :
                Values.block("authorization", value).entries().entrySet()) {
            ConfigValue one = entry.getValue();
            switch (Values.lower(entry.getKey())) {
                case "user", "username" -> draft.user = Values.text(one);
                case "pass", "password" -> draft.password = Values.text(one);
                case "timeout" -> draft.authTimeout = Values.seconds("cluster authorization", one);
                case "token", "users" ->
                    problems.error(one.position(), "Cluster authorization does not allow multiple users or tokens");
                case "default_permission", "default_permissions", "permissions" -> {
                    problems.warn(
                            one.position(), "setting \"permissions\" within cluster authorization block is deprecated");
                    // Those of the block itself prevail, whether they come before or after.
                    draft.permissions = Objects.requireNonNullElse(draft.permissions, permissions(one));
                }
                default -> problems.unknown(entry.getKey(), one);
            }
        }
    }

    private void compression(ConfigValue value) throws ConfigException {
        CompressionReader reader = new CompressionReader(problems, draft.compression, CompressionMode.FAST);
        reader.read(value);
        draft.compression = reader.mode;
        draft.thresholds = reader.thresholds;
    }

    /** Reads {@code write_timeout} of routes or leaf links. */
    static boolean retriesWrites(ConfigValue value) throws ConfigException {
        return switch (Values.lower(Values.text(value))) {
            case "default", "retry" -> true;
            case "close" -> false;
            default ->
                throw new ConfigException(value.position(), "write_timeout must be 'default', 'close' or 'retry'");
        };
    }

    /** What {@code --cluster URL} asks for. */
    static void listenFlag(String url, Draft draft) throws ConfigException {
        try {
            boolean random = url.endsWith(":-1");
            RouteAddress address = RouteAddress.parse(random ? url.substring(0, url.length() - 3) + ":1" : url);
            draft.host = address.host();
            draft.port = random ? ServerOptions.RANDOM_PORT : address.port();
            draft.user = address.user() == null ? draft.user : address.user();
            draft.password = address.password() == null ? draft.password : address.password();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(null, "--cluster: " + e.getMessage());
        }
    }

    /** What {@code --routes URL,URL} asks for. */
    static List<RouteAddress> routesFlag(String urls) throws ConfigException {
        List<RouteAddress> routes = new ArrayList<>();
        for (String url : urls.split(",")) {
            if (!url.isBlank()) {
                try {
                    routes.add(RouteAddress.parse(url));
                } catch (IllegalArgumentException e) {
                    throw new ConfigException(null, "--routes: " + e.getMessage());
                }
            }
        }
        return routes;
    }
}
