package io.penstock.server.config;

import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.route.CallerName;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.syntax.Position;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads the {@code gateway} block. */
final class GatewayReader extends BlockReader {
    private final GatewayOptions.Builder gateway = GatewayOptions.builder("");
    private final List<RemoteGateway> remotes = new ArrayList<>();
    private final Set<CallerName> callerNames = EnumSet.noneOf(CallerName.class);
    private Position position;
    private String name = "";
    private String host = "";
    private int port;
    private String user;
    private String password;
    private Duration authTimeout;
    private Duration writeDeadline;
    private TlsOptions tls;

    private GatewayReader(Problems problems) {
        super(problems);
    }

    /** Null for an empty block. */
    static GatewayReader read(ConfigValue value, Problems problems) throws ConfigException {
        ConfigValue.Block block = Values.block("gateway", value);
        if (block.entries().isEmpty()) {
            return null;
        }
        GatewayReader reader = new GatewayReader(problems);
        reader.position = value.position();
        reader.readAll(block);
        return reader;
    }

    String name() {
        return name;
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "name" -> name = name(value);
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                host = listen.host();
                port = listen.port();
            }
            case "port" -> port = Values.port(key, value);
            case "host", "net" -> host = Values.text(value);
            case "advertise" -> gateway.advertise(advertised(value));
            case "authorization" -> authorization(value);
            case "tls" -> {
                TlsReader.Tls read = TlsReader.readOfRoutes(value, problems);
                tls = read.options();
                callerNames.addAll(read.callerNames());
            }
            case "gateways" -> {
                for (ConfigValue item : Values.items(key, value)) {
                    remote(item);
                }
            }
            case "reject_unknown", "reject_unknown_cluster" -> gateway.rejectUnknown(Values.flag(value));
            case "connect_retries" -> gateway.connectRetries(Math.max(0, Values.small(key, value)));
            case "connect_backoff" -> gateway.connectBackoff(Values.flag(value));
            case "write_deadline" -> writeDeadline = Values.duration(key, value, problems);
            case "write_timeout" -> gateway.retryWrites(ClusterReader.retriesWrites(value));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static String name(ConfigValue value) throws ConfigException {
        String text = Values.text(value);
        if (text.contains(" ")) {
            throw new ConfigException(value.position(), "gateway name cannot contain spaces");
        }
        return text;
    }

    private static String advertised(ConfigValue value) throws ConfigException {
        String text = Values.text(value).strip();
        if (!text.isEmpty() && (text.contains("/") || text.contains("@") || !isAddress(text))) {
            throw new ConfigException(
                    value.position(), "gateway advertise must read host or host:port, not \"" + text + "\"");
        }
        return text.isEmpty() ? null : text;
    }

    private static RouteAddress address(String url) {
        RouteAddress address = RouteAddress.parseGateway(url);
        if (address.port() == 0 || address.port() > 65_535) {
            throw new IllegalArgumentException("error parsing gateway url: " + address.port() + " is not a port");
        }
        return address;
    }

    private static boolean isAddress(String hostPort) {
        try {
            return address("nats://" + hostPort).port() > 0;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void authorization(ConfigValue value) throws ConfigException {
        for (Map.Entry<String, ConfigValue> entry :
                Values.block("authorization", value).entries().entrySet()) {
            ConfigValue one = entry.getValue();
            switch (Values.lower(entry.getKey())) {
                case "user", "username" -> user = Values.text(one);
                case "pass", "password" -> password = Values.text(one);
                case "timeout" -> authTimeout = Values.seconds("gateway authorization", one);
                case "users" -> problems.error(one.position(), "Gateway authorization does not allow multiple users");
                case "token" -> problems.error(one.position(), "Gateway authorization does not support tokens");
                case "auth_callout" ->
                    problems.error(one.position(), "Gateway authorization does not support callouts");
                default -> problems.unknown(entry.getKey(), one);
            }
        }
    }

    private void remote(ConfigValue value) throws ConfigException {
        String region = "";
        List<RouteAddress> urls = new ArrayList<>();
        TlsOptions own = null;
        for (Map.Entry<String, ConfigValue> entry :
                Values.block("gateway entry", value).entries().entrySet()) {
            ConfigValue one = entry.getValue();
            switch (Values.lower(entry.getKey())) {
                case "name" -> region = name(one);
                case "url", "urls" -> urls.addAll(urls(one));
                case "tls" -> own = TlsReader.readOfRemote(one, problems);
                default -> problems.unknown(entry.getKey(), one);
            }
        }
        if (region.isEmpty()) {
            problems.error(value.position(), "gateway in the list " + remotes.size() + " has no name");
        } else if (urls.isEmpty()) {
            problems.error(value.position(), "gateway \"" + region + "\" has no URL");
        } else if (remotes.stream().map(RemoteGateway::name).anyMatch(region::equals)) {
            problems.error(
                    value.position(),
                    "gateway \"" + region + "\" is listed twice; put all its addresses into one 'urls'");
        }
        remotes.add(new RemoteGateway(region, urls, own));
    }

    private static List<RouteAddress> urls(ConfigValue value) throws ConfigException {
        try {
            return Values.texts(value).stream().map(GatewayReader::address).toList();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(value.position(), e.getMessage());
        }
    }

    /** Checks the block against the other settings. */
    void check(OptionsDraft options) {
        if (name.isEmpty()) {
            problems.error(position, "gateway has no name");
        } else if (port == 0) {
            problems.error(position, "gateway \"" + name + "\" has no port specified (select -1 for random port)");
        } else if (options.clusterName != null && !options.clusterName.equals(name)) {
            problems.error(
                    position,
                    "cluster name conflicts between cluster and gateway definitions: \"" + options.clusterName
                            + "\" and \"" + name + "\"");
        }
        if (callerNames.contains(CallerName.USER) ? user == null : (user == null) != (password == null)) {
            problems.error(
                    position,
                    "gateway authorization needs both 'user' and 'password', or with verify_and_map 'user' alone");
        }
    }

    GatewayOptions build(String clientHost, Duration clientWriteDeadline) {
        Duration usualTimeout =
                tls == null ? Duration.ofSeconds(2) : tls.timeout().plusSeconds(1);
        return gateway.name(name)
                .host(host.isEmpty() ? clientHost : host)
                .port(port == ServerOptions.RANDOM_PORT ? 0 : port)
                .remotes(remotes)
                .user(user)
                .password(password)
                .authTimeout(authTimeout == null || authTimeout.isZero() ? usualTimeout : authTimeout)
                .tls(tls)
                .callerNames(callerNames)
                .writeDeadline(writeDeadline == null || writeDeadline.isZero() ? clientWriteDeadline : writeDeadline)
                .build();
    }
}
