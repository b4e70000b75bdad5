package io.penstock.server.config;

import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.ServerVersion;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.config.syntax.ConfigValue;
import io.penstock.server.config.value.BlockReader;
import io.penstock.server.config.value.Problems;
import io.penstock.server.config.value.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads the {@code leafnodes} block. */
final class LeafReader extends BlockReader {
    private static final ServerVersion FIRST_WITH_VERSION = new ServerVersion(2, 8, 0);

    /** What the file says; null or 0 where it says nothing. */
    static final class Draft {
        String host;
        int port;
        String advertise;
        boolean noAdvertise;
        final List<LeafListener.User> users = new ArrayList<>();
        String account;
        Duration authTimeout = LeafListener.Authorization.DEFAULT_TIMEOUT;
        TlsReader.Tls tls;
        ServerVersion minVersion;
        LeafCompression compression = LeafCompression.DEFAULT;
        final List<LeafRemote> remotes = new ArrayList<>();
        Duration reconnect = LeafOptions.DEFAULT_RECONNECT;
        Duration dialTimeout = LeafRemote.DEFAULT_DIAL_TIMEOUT;
        boolean isolate;
        Duration writeDeadline;
        boolean retryWrites = true;
        final Map<String, String> defaultDomains = new LinkedHashMap<>();

        LeafOptions build() {
            LeafListener listener = port == 0
                    ? null
                    : new LeafListener(
                            host == null || host.isEmpty() ? ServerOptions.DEFAULT_HOST : host,
                            port == ServerOptions.RANDOM_PORT ? 0 : port,
                            advertise,
                            noAdvertise,
                            new LeafListener.Authorization(users, account, tls != null && tls.mapToUser(), authTimeout),
                            tls == null ? null : tls.options(),
                            minVersion,
                            compression);
            return new LeafOptions(listener, remotes, reconnect, isolate, writeDeadline, retryWrites, defaultDomains);
        }
    }

    private final Draft draft;

    /** Read last, since the block has defaults for them. */
    private final List<ConfigValue> remotes = new ArrayList<>();

    private LeafReader(Draft draft, Problems problems) {
        super(problems);
        this.draft = draft;
    }

    static void read(String key, ConfigValue value, Draft draft, Problems problems) throws ConfigException {
        LeafReader reader = new LeafReader(draft, problems);
        reader.readAll(Values.block(key, value));
        for (ConfigValue remote : reader.remotes) {
            LeafRemoteReader.read(remote, draft, problems);
        }
    }

    static void readDefaultDomains(String key, ConfigValue value, Draft draft) throws ConfigException {
        for (Map.Entry<String, ConfigValue> entry :
                Values.block(key, value).entries().entrySet()) {
            draft.defaultDomains.put(
                    entry.getKey(), Objects.requireNonNullElse(JetStreamReader.domain(entry.getValue()), ""));
        }
    }

    @Override
    protected boolean key(String key, ConfigValue value) throws ConfigException {
        switch (key) {
            case "listen" -> {
                Values.HostPort listen = Values.listen(value);
                draft.host = listen.host();
                draft.port = listen.port();
            }
            case "port" -> draft.port = Values.port(key, value);
            case "host", "net" -> draft.host = Values.text(value);
            case "advertise", "leafnode_advertise" -> draft.advertise = Values.text(value);
            case "no_advertise" -> draft.noAdvertise = Values.flag(value);
            case "authorization" -> authorization(value);
            case "tls" -> draft.tls = TlsReader.read(value, problems);
            case "min_version", "minimum_version" -> draft.minVersion = version(value);
            case "compression" -> draft.compression = CompressionReader.ofLeaves(value, problems);
            case "remotes" -> remotes.addAll(Values.items(key, value));
            case "reconnect", "reconnect_delay", "reconnect_interval" -> draft.reconnect = positive(key, value);
            case "dial_timeout" -> draft.dialTimeout = positive(key, value);
            case "isolate", "isolate_leafnode_interest" -> draft.isolate = Values.flag(value);
            case "write_deadline" -> draft.writeDeadline = Values.duration(key, value, problems);
            case "write_timeout" -> draft.retryWrites = ClusterReader.retriesWrites(value);
            default -> {
                return false;
            }
        }
        return true;
    }

    static Duration positive(String key, ConfigValue value) throws ConfigException {
        Duration duration = Values.seconds(key, value);
        if (!duration.isPositive()) {
            throw new ConfigException(value.position(), key + " must be longer than 0");
        }
        return duration;
    }

    private static ServerVersion version(ConfigValue value) throws ConfigException {
        ServerVersion version = ServerVersion.parse(Values.text(value));
        if (version == null || version.isBefore(FIRST_WITH_VERSION)) {
            throw new ConfigException(
                    value.position(), "invalid leafnode's minimum version: it must be 2.8.0 or later");
        }
        return version;
    }

    private void authorization(ConfigValue value) throws ConfigException {
        UserReader block = new UserReader(true);
        block.readAll(Values.block("authorization", value));
        draft.account = block.account;
        if (block.name != null || block.nkey != null || block.password != null) {
            if (!draft.users.isEmpty()) {
                throw new ConfigException(value.position(), "can not have a single user/pass and a users array");
            }
            block.add(value);
        }
    }

    /** Reads one user, or the whole block, which may itself be one. */
    private final class UserReader extends BlockReader {
        private final boolean whole;
        private String name;
        private String password;
        private String nkey;
        private String account;

        UserReader(boolean whole) {
            super(LeafReader.this.problems);
            this.whole = whole;
        }

        @Override
        protected boolean key(String key, ConfigValue value) throws ConfigException {
            switch (key) {
                case "user", "username" -> name = Values.text(value);
                case "pass", "password" -> password = Values.text(value);
                case "nkey" -> nkey = Values.text(value);
                case "account" -> account = Values.text(value);
                case "proxy_required" -> {
                    if (Values.flag(value)) {
                        problems.unavailable(key, value, "trusted proxies are");
                    }
                }
                default -> {
                    return whole && ofBlock(key, value);
                }
            }
            return true;
        }

        private boolean ofBlock(String key, ConfigValue value) throws ConfigException {
            if (key.equals("timeout")) {
                draft.authTimeout = positive("leafnode authorization", value);
            } else if (key.equals("users")) {
                for (ConfigValue item : Values.items(key, value)) {
                    UserReader user = new UserReader(false);
                    user.readAll(Values.block("user entry", item));
                    user.add(item);
                }
            } else {
                return false;
            }
            return true;
        }

        void add(ConfigValue at) throws ConfigException {
            LeafListener.User user = new LeafListener.User(name, password, nkey, account);
            if ((name == null) == (nkey == null)) {
                throw new ConfigException(at.position(), "a leaf node user needs either 'user' or 'nkey'");
            }
            if (nkey != null && !NKeys.isPublicKey(KeyType.USER, nkey)) {
                throw new ConfigException(at.position(), "Not a valid public nkey for leafnode authorization");
            }
            if (draft.users.stream().anyMatch(other -> other.toString().equals(user.toString()))) {
                throw new ConfigException(
                        at.position(), "duplicate user \"" + user + "\" detected in leafnode authorization");
            }
            draft.users.add(user);
        }
    }
}
