package io.penstock.broker.region;

import io.penstock.broker.route.CallerName;
import io.penstock.broker.route.PeerAdmission;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.tls.TlsOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The {@code gateway} block: how this node meets other regions.
 *
 * @param name of this region, and of its cluster
 * @param port 0 takes a free one
 * @param advertise {@code host:port} told to others instead, or null
 * @param remotes regions to dial for ever; an entry for this region is left out
 * @param rejectUnknown whether regions that are not among the remotes are refused
 * @param tls with it every connection is encrypted and both sides are verified
 * @param connectRetries further rounds of dials to a region that was learnt from others and is gone
 * @param connectBackoff whether the wait between rounds doubles up to 30 s instead of staying at 1 s
 * @param retryWrites whether a connection that misses the write deadline stays
 */
public record GatewayOptions(
        String name,
        String host,
        int port,
        String advertise,
        List<RemoteGateway> remotes,
        boolean rejectUnknown,
        String user,
        String password,
        Duration authTimeout,
        TlsOptions tls,
        Set<CallerName> callerNames,
        int connectRetries,
        boolean connectBackoff,
        Duration writeDeadline,
        boolean retryWrites)
        implements PeerAdmission {

    public GatewayOptions {
        remotes = remotes.stream().filter(remote -> !remote.name().equals(name)).toList();
        callerNames = Set.copyOf(callerNames);
    }

    @Override
    public String block() {
        return "gateway";
    }

    @Override
    public List<RouteAddress> knownAddresses() {
        return remotes.stream().flatMap(remote -> remote.urls().stream()).toList();
    }

    /** The entry for a region, or null. */
    public RemoteGateway remote(String region) {
        return remotes.stream()
                .filter(remote -> remote.name().equals(region))
                .findFirst()
                .orElse(null);
    }

    /** Whether this node has connections with a region of this name. */
    public boolean accepts(String region) {
        return !region.equals(name) && (!rejectUnknown || remote(region) != null);
    }

    /** The options by which a region is dialled: these, with the region's own certificates if it has any. */
    public GatewayOptions forDialling(String region) {
        RemoteGateway remote = remote(region);
        if (remote == null || remote.tls() == null) {
            return this;
        }
        return new GatewayOptions(
                name,
                host,
                port,
                advertise,
                remotes,
                rejectUnknown,
                user,
                password,
                authTimeout,
                remote.tls(),
                callerNames,
                connectRetries,
                connectBackoff,
                writeDeadline,
                retryWrites);
    }

    public static Builder builder(String name) {
        return new Builder().name(name);
    }

    /** Gathers options; the methods are named like the components. */
    public static final class Builder {
        private String name;
        private String host = "0.0.0.0";
        private int port;
        private String advertise;
        private List<RemoteGateway> remotes = List.of();
        private boolean rejectUnknown;
        private String user;
        private String password;
        private Duration authTimeout = Duration.ofSeconds(2);
        private TlsOptions tls;
        private Set<CallerName> callerNames = Set.of();
        private int connectRetries;
        private boolean connectBackoff;
        private Duration writeDeadline = Duration.ofSeconds(10);
        private boolean retryWrites = true;

        private Builder() {}

        public GatewayOptions build() {
            return new GatewayOptions(
                    name,
                    host,
                    port,
                    advertise,
                    remotes,
                    rejectUnknown,
                    user,
                    password,
                    authTimeout,
                    tls,
                    callerNames,
                    connectRetries,
                    connectBackoff,
                    writeDeadline,
                    retryWrites);
        }

        public Builder name(String value) {
            name = value;
            return this;
        }

        public Builder host(String value) {
            host = value;
            return this;
        }

        public Builder port(int value) {
            port = value;
            return this;
        }

        public Builder advertise(String value) {
            advertise = value;
            return this;
        }

        public Builder remotes(List<RemoteGateway> value) {
            remotes = value;
            return this;
        }

        public Builder rejectUnknown(boolean value) {
            rejectUnknown = value;
            return this;
        }

        public Builder user(String value) {
            user = value;
            return this;
        }

        public Builder password(String value) {
            password = value;
            return this;
        }

        public Builder authTimeout(Duration value) {
            authTimeout = value;
            return this;
        }

        public Builder tls(TlsOptions value) {
            tls = value;
            return this;
        }

        public Builder callerNames(Set<CallerName> value) {
            callerNames = value;
            return this;
        }

        public Builder connectRetries(int value) {
            connectRetries = value;
            return this;
        }

        public Builder connectBackoff(boolean value) {
            connectBackoff = value;
            return this;
        }

        public Builder writeDeadline(Duration value) {
            writeDeadline = value;
            return this;
        }

        public Builder retryWrites(boolean value) {
            retryWrites = value;
            return this;
        }
    }
}
