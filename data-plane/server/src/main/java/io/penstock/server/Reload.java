package io.penstock.server;

import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.OperatorConfig;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.resolver.TrustChain;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.protocol.Durations;
import io.penstock.server.config.JetStreamSettings;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.config.syntax.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What changes between two configurations of a running server. There is only such a value when every change can be made
 * while running: one that cannot refuses the whole reload.
 *
 * @param changes lines for the log, {@code Reloaded: …} without the first word
 * @param auth whether accounts, users or trust are to be put into force again
 */
record Reload(List<String> changes, boolean auth) {
    private static final String REFUSED = "config reload not supported for ";

    /** A setting that needs a restart. */
    private record Fixed(String name, Function<ServerOptions, Object> value) {}

    private static final List<Fixed> FIXED = List.of(
            new Fixed("Host", options -> options.broker().host()),
            new Fixed("Port", options -> options.broker().port()),
            new Fixed("ServerName", ServerOptions::serverName),
            new Fixed("HTTPHost", options -> options.monitoring().host()),
            new Fixed("HTTPPort", options -> options.monitoring().port()),
            new Fixed("HTTPSPort", options -> options.monitoring().httpsPort()),
            new Fixed("HTTPBasePath", options -> options.monitoring().basePath()),
            new Fixed("MaxPending", options -> options.broker().maxPending()),
            new Fixed("MaxSubs", options -> options.broker().maxSubscriptions()),
            new Fixed("MaxSubTokens", options -> options.broker().maxSubscriptionTokens()),
            new Fixed("MaxClosedClients", options -> options.broker().maxClosedClients()),
            new Fixed("NoHeaderSupport", options -> !options.broker().headers()),
            new Fixed("AllowNonTLS", options -> options.broker().allowNonTls()),
            new Fixed(
                    "LameDuckDuration",
                    options -> Durations.format(options.broker().lameDuckDuration())),
            new Fixed(
                    "LameDuckGracePeriod",
                    options -> Durations.format(options.broker().lameDuckGrace())),
            new Fixed("Cluster.Host", options -> clustered(options, ClusterOptions::host)),
            new Fixed("Cluster.Port", options -> clustered(options, ClusterOptions::port)),
            new Fixed("Cluster.PeerListen", options -> clustered(options, ClusterOptions::peerListen)),
            new Fixed("Gateway", options -> gatewayAddress(options.broker().gateway())),
            new Fixed(
                    "Metering.Account",
                    options -> options.metering() == null
                            ? "none"
                            : options.metering().account()),
            new Fixed(
                    "LeafNode.Listen",
                    options -> leafAddress(options.broker().leaves().listener())),
            new Fixed("JsAccDefaultDomain", options -> options.broker().leaves().defaultDomains()),
            new Fixed("MQTT", options -> mqttListener(options.broker().mqtt())),
            new Fixed("FeatureFlags", ServerOptions::featureFlags),
            new Fixed("NoSystemAccount", options -> options.auth().systemAccountDisabled()));

    private static String gatewayAddress(GatewayOptions gateway) {
        return gateway == null ? "none" : gateway.name() + " at " + gateway.host() + ":" + gateway.port();
    }

    private static String mqttListener(MqttOptions mqtt) {
        if (mqtt == null) {
            return "none";
        }
        return (mqtt.tls() == null ? "mqtt://" : "tls://") + mqtt.host() + ":" + mqtt.port()
                + (mqtt.noAuthUser() == null ? "" : " with no_auth_user " + mqtt.noAuthUser());
    }

    private static String leafAddress(LeafListener listener) {
        return listener == null ? "none" : listener.host() + ":" + listener.port();
    }

    private static Object clustered(ServerOptions options, Function<ClusterOptions, Object> value) {
        ClusterOptions cluster = options.broker().cluster();
        return cluster == null ? "none" : value.apply(cluster);
    }

    /** Compares two configurations. Throws when one of the differences needs a restart. */
    static Reload between(ServerOptions old, ServerOptions next) throws ConfigException {
        return between(
                old, next, old.jetStream() == null ? null : old.jetStream().domain());
    }

    /** @param domain the JetStream domain that the server was started with, or null */
    static Reload between(ServerOptions old, ServerOptions next, String domain) throws ConfigException {
        for (Fixed fixed : FIXED) {
            requireSame(fixed.name(), fixed.value().apply(old), fixed.value().apply(next));
        }
        requireSame(
                "Websocket",
                withoutTls(old.broker().webSocket()),
                withoutTls(next.broker().webSocket()));
        requireTrustKept(old.auth(), next.auth());
        if (next.jetStream() != null) {
            requireSame("JetStreamDomain", domain, next.jetStream().domain());
        }
        if (old.jetStream() != null && next.jetStream() != null) {
            // Peer links and placement keep the name that JetStream started with.
            requireSame("Cluster.Name", old.clusterName(), next.clusterName());
            requireStoreKept(old.jetStream(), next.jetStream());
        }
        List<String> changes = new ArrayList<>();
        logging(old.logging(), next.logging(), changes);
        limits(old.broker(), next.broker(), changes);
        cluster(old.broker().cluster(), next.broker().cluster(), changes);
        changed("cluster name", old.clusterName(), next.clusterName(), changes);
        if (!old.broker().leaves().equals(next.broker().leaves())) {
            changes.add("leafnodes");
        }
        GatewayOptions gateway = next.broker().gateway();
        // Files behind the names may have changed, so TLS is read anew whenever there is any.
        if (gateway != null
                && (gateway.tls() != null || !gateway.equals(old.broker().gateway()))) {
            changes.add("gateway");
        }
        MqttOptions mqtt = next.broker().mqtt();
        if (mqtt != null && (mqtt.tls() != null || !mqtt.equals(old.broker().mqtt()))) {
            changes.add("mqtt");
        }
        files(old, next, changes);
        jetStream(old.jetStream(), next.jetStream(), changes);
        if (!Objects.equals(old.metering(), next.metering())) {
            changes.add("metering");
        }
        boolean auth = auth(old.auth(), next.auth(), changes);
        // Accounts also depend on the resolver's folder, on whether the server has JetStream, and on the cluster's
        // name.
        boolean again = next.auth().operator() != null
                || (old.jetStream() == null) != (next.jetStream() == null)
                || !Objects.equals(old.clusterName(), next.clusterName());
        return new Reload(List.copyOf(changes), auth || again);
    }

    private static void requireSame(String name, Object old, Object next) throws ConfigException {
        if (!Objects.equals(old, next)) {
            throw new ConfigException(null, REFUSED + name + ": old=" + shown(old) + ", new=" + shown(next));
        }
    }

    private static String shown(Object value) {
        return value == null ? "" : value.toString();
    }

    /** Certificates and trusted proxies are read anew at each reload; the rest of the listener stays. */
    private static List<Object> withoutTls(WebSocketOptions options) {
        if (options == null) {
            return List.of();
        }
        return List.of(
                options.host(),
                options.port(),
                shown(options.advertise()),
                options.tls() == null ? "no_tls" : "tls",
                options.sameOrigin(),
                new TreeSet<>(options.allowedOrigins()),
                options.handshakeTimeout(),
                options.compression(),
                shown(options.jwtCookie()),
                shown(options.userCookie()),
                shown(options.passCookie()),
                shown(options.tokenCookie()),
                options.headers(),
                shown(options.noAuthUser()),
                shown(options.pingInterval()),
                shown(options.authTimeout()));
    }

    private static void requireTrustKept(AuthConfig old, AuthConfig next) throws ConfigException {
        OperatorConfig oldTrust = old.operator();
        OperatorConfig newTrust = next.operator();
        if ((oldTrust == null) != (newTrust == null)) {
            throw new ConfigException(null, REFUSED + "moving to or from an account resolver");
        }
        if (oldTrust != null) {
            if (!TrustChain.sameOperators(oldTrust.operatorJwts(), newTrust.operatorJwts())) {
                requireSame(
                        "TrustedOperators",
                        new TreeSet<>(oldTrust.operatorJwts()),
                        new TreeSet<>(newTrust.operatorJwts()));
            }
            requireSame("TrustedKeys", new TreeSet<>(oldTrust.trustedKeys()), new TreeSet<>(newTrust.trustedKeys()));
            if (!oldTrust.resolver().kind().reloadsTo(newTrust.resolver().kind())) {
                requireSame(
                        "AccountResolver",
                        oldTrust.resolver().kind(),
                        newTrust.resolver().kind());
            }
        }
        // An operator's JWT may name the system account where the file does not; that is compared when it is applied.
        if (oldTrust == null || (old.systemAccount() != null && next.systemAccount() != null)) {
            requireSame("SystemAccount", systemAccount(old), systemAccount(next));
        }
        // A default user may go, but only together with the user itself; a new one would let strangers in unnoticed.
        boolean hadNone = old.noAuthUser() == null || old.noAuthUser().isEmpty();
        boolean hasNone = next.noAuthUser() == null || next.noAuthUser().isEmpty();
        if (hadNone || !hasNone || hasUser(next, old.noAuthUser())) {
            requireSame("NoAuthUser", old.noAuthUser(), next.noAuthUser());
        }
    }

    private static String systemAccount(AuthConfig auth) {
        return auth.systemAccount() == null || auth.systemAccount().isEmpty()
                ? AuthConfig.DEFAULT_SYSTEM_ACCOUNT
                : auth.systemAccount();
    }

    private static boolean hasUser(AuthConfig auth, String name) {
        return auth.authorization().users().stream().anyMatch(user -> name.equals(user.user()))
                || auth.accounts().stream()
                        .anyMatch(account -> account.users().stream().anyMatch(user -> name.equals(user.user())));
    }

    private static void requireStoreKept(JetStreamSettings old, JetStreamSettings next) throws ConfigException {
        if (!Objects.equals(old.storeDirectory(), next.storeDirectory())) {
            throw new ConfigException(null, REFUSED + "jetstream storage directory");
        }
        if ((old.maxMemory() < 0) != (next.maxMemory() < 0) || (old.maxStorage() < 0) != (next.maxStorage() < 0)) {
            throw new ConfigException(null, REFUSED + "jetstream dynamic max memory and store");
        }
        if (next.maxMemory() < old.maxMemory() || next.maxStorage() < old.maxStorage()) {
            throw new ConfigException(null, REFUSED + "decreasing jetstream max memory and store");
        }
        if (!old.encryption().equals(next.encryption())) {
            throw new ConfigException(null, REFUSED + "JetStreamKey, JetStreamOldKey or JetStreamCipher");
        }
        requireSame("JetStreamArchive", archiveLocation(old), archiveLocation(next));
        requireSame("JetStreamUniqueTag", old.uniqueTag(), next.uniqueTag());
        requireSame(
                "JetStreamReplaceAfter", Durations.format(old.replaceAfter()), Durations.format(next.replaceAfter()));
        requireSame("JetStreamLoops", old.loops(), next.loops());
        requireSame("JetStreamLinger", Durations.format(old.linger()), Durations.format(next.linger()));
        requireSame("NoJetStreamStrict", !old.strict(), !next.strict());
        requireSame("SyncAlways", old.syncAlways(), next.syncAlways());
        requireSame("SyncInterval", Durations.format(old.syncInterval()), Durations.format(next.syncInterval()));
        requireSame("JetStreamRequestQueueLimit", old.queues(), next.queues());
    }

    private static String archiveLocation(JetStreamSettings settings) {
        return settings.archive() == null || settings.archive().place() == null
                ? null
                : settings.archive().place().location();
    }

    private static void jetStream(JetStreamSettings old, JetStreamSettings next, List<String> changes) {
        if (old == null || next == null) {
            changed("JetStream", old != null, next != null, changes);
            return;
        }
        changed(
                "JetStream log_retention",
                old.catchUp().logRetention(),
                next.catchUp().logRetention(),
                changes);
        changed("JetStream copy_rate", old.catchUp().copyRate(), next.catchUp().copyRate(), changes);
        changed("JetStream max_mem_store", old.maxMemory(), next.maxMemory(), changes);
        changed("JetStream max_file_store", old.maxStorage(), next.maxStorage(), changes);
        if (!Objects.equals(old.archive(), next.archive())) {
            changes.add("JetStream archive access");
        }
        if (!old.limits().equals(next.limits()) || !old.batches().equals(next.batches())) {
            changes.add("JetStream limits");
        }
    }

    private static void logging(ServerOptions.Logging old, ServerOptions.Logging next, List<String> changes) {
        changed("debug", old.debug(), next.debug(), changes);
        changed("trace", old.trace(), next.trace(), changes);
        changed("trace_verbose", old.traceSystem(), next.traceSystem(), changes);
        changed("trace_headers", old.traceHeaders(), next.traceHeaders(), changes);
        changed("logtime", old.timestamps(), next.timestamps(), changes);
        changed("logtime_utc", old.utc(), next.utc(), changes);
        changed("syslog", shown(old.syslog()), shown(next.syslog()), changes);
        changed("log_file", shown(old.file()), shown(next.file()), changes);
        changed("log_size_limit", old.sizeLimit(), next.sizeLimit(), changes);
        changed("log_max_num", old.maxFiles(), next.maxFiles(), changes);
        changed("max_traced_msg_len", old.maxTracedBytes(), next.maxTracedBytes(), changes);
    }

    private static void limits(BrokerOptions old, BrokerOptions next, List<String> changes) {
        changed("max_connections", old.maxConnections(), next.maxConnections(), changes);
        changed("max_payload", old.maxPayload(), next.maxPayload(), changes);
        changed("max_control_line", old.maxControlLine(), next.maxControlLine(), changes);
        changed("max_connect_line", old.maxConnectLine(), next.maxConnectLine(), changes);
        changed("ping_interval", Durations.format(old.pingInterval()), Durations.format(next.pingInterval()), changes);
        changed("ping_max", old.pingMax(), next.pingMax(), changes);
        changed(
                "write_deadline",
                Durations.format(old.writeDeadline()),
                Durations.format(next.writeDeadline()),
                changes);
        changed("client_advertise", shown(old.clientAdvertise()), shown(next.clientAdvertise()), changes);
        changed(
                "authorization timeout",
                Durations.format(old.authTimeout()),
                Durations.format(next.authTimeout()),
                changes);
        if (old.noFastProducerStall() != next.noFastProducerStall()) {
            changes.add("fast producers will " + (next.noFastProducerStall() ? "not " : "") + "be stalled");
        }
        if (!old.proxyProtocol().equals(next.proxyProtocol())) {
            changes.add("proxy_protocol");
        }
        if (old.webSocket() != null && next.webSocket() != null) {
            changed(
                    "websocket trusted_proxies",
                    old.webSocket().trustedProxies().networks(),
                    next.webSocket().trustedProxies().networks(),
                    changes);
        }
        // Files behind the names may have changed, so TLS is read anew whenever there is any.
        if (old.tls() != null || next.tls() != null) {
            changes.add("tls = " + (next.tls() == null ? "disabled" : "enabled"));
        }
    }

    private static void cluster(ClusterOptions old, ClusterOptions next, List<String> changes) {
        if (old == null || next == null) {
            return;
        }
        changed("routes", old.routes(), next.routes(), changes);
        changed("cluster no_advertise", old.noAdvertise(), next.noAdvertise(), changes);
        changed("cluster advertise", shown(old.advertise()), shown(next.advertise()), changes);
        changed(
                "cluster compression",
                old.compression().text(),
                next.compression().text(),
                changes);
        changed("cluster pool_size", old.poolSize(), next.poolSize(), changes);
        changed("cluster accounts", old.accounts(), next.accounts(), changes);
        if (!old.permissions().equals(next.permissions())) {
            changes.add("cluster permissions");
        }
        if (!Objects.equals(old.user(), next.user()) || !Objects.equals(old.password(), next.password())) {
            changes.add("cluster authorization");
        }
        if (old.tls() != null || next.tls() != null) {
            changes.add("cluster tls = " + (next.tls() == null ? "disabled" : "enabled"));
        }
    }

    private static void files(ServerOptions old, ServerOptions next, List<String> changes) {
        changed("pid_file", shown(old.pidFile()), shown(next.pidFile()), changes);
        changed("ports_file_dir", shown(old.portsFileDirectory()), shown(next.portsFileDirectory()), changes);
        if (!old.tags().equals(next.tags())) {
            changes.add("tags");
        }
        if (!old.metadata().equals(next.metadata())) {
            changes.add("metadata");
        }
    }

    private static boolean auth(AuthConfig old, AuthConfig next, List<String> changes) {
        if (old.equals(next)) {
            // Named at every reload that knows users or accounts: tools wait for this line.
            if (!next.accounts().isEmpty() || next.operator() != null) {
                changes.add("accounts");
            }
            return false;
        }
        if (next.operator() != null
                && !old.operator().operatorJwts().equals(next.operator().operatorJwts())) {
            changes.add("operator");
        }
        if (!Objects.equals(old.authorization(), next.authorization())) {
            changes.add("authorization users");
        }
        changes.add("accounts");
        return true;
    }

    private static void changed(String name, Object old, Object next, List<String> changes) {
        if (!Objects.equals(old, next)) {
            changes.add(name + " = " + next);
        }
    }
}
