package io.penstock.server.config;

import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.auth.UserConfig;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.options.TrustedProxies;
import io.penstock.broker.route.PeerAdmission;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.protocol.Loopback;
import io.penstock.protocol.WeakSecrets;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What {@code production: true} refuses. No message quotes a secret. */
final class ProductionRules {
    /** What {@code plaintext_allowed} can name. */
    enum Hop {
        CLIENT,
        WEBSOCKET,
        LEAFNODES,
        CLUSTER,
        GATEWAY,
        MONITORING,
        REMOTES,
        RESOLVER,
        MQTT
    }

    private final Set<Hop> exempt;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, List<String>> namesBySecret = new LinkedHashMap<>();

    private ProductionRules(Set<Hop> exempt) {
        this.exempt = exempt;
    }

    static List<String> problems(ServerOptions options, Set<Hop> exempt) {
        ProductionRules rules = new ProductionRules(exempt);
        rules.listeners(options);
        rules.peers(options.broker());
        rules.leaves(options.broker());
        rules.access(options.auth());
        if (options.jetStream() != null) {
            rules.secret("jetstream.key", options.jetStream().encryption().key());
        }
        rules.namesBySecret.values().stream()
                .filter(names -> names.size() > 1)
                .forEach(names ->
                        rules.problems.add(String.join(" and ", names) + " have the same value; give each its own"));
        return rules.problems.stream().map(problem -> "production: " + problem).toList();
    }

    private void listeners(ServerOptions options) {
        BrokerOptions broker = options.broker();
        if (broker.tls() == null) {
            plaintext(Hop.CLIENT, "the client listener has no tls block", broker.host());
        } else if (broker.allowNonTls()) {
            plaintext(Hop.CLIENT, "allow_non_tls admits clients without TLS", broker.host());
        }
        proxies("proxy_protocol.trusted", broker.proxyProtocol().trusted());
        if (broker.webSocket() != null) {
            if (broker.webSocket().tls() == null) {
                plaintext(
                        Hop.WEBSOCKET,
                        "websocket has no tls block",
                        broker.webSocket().host());
            }
            proxies("websocket.trusted_proxies", broker.webSocket().trustedProxies());
        }
        if (broker.mqtt() != null && broker.mqtt().tls() == null) {
            plaintext(Hop.MQTT, "mqtt has no tls block", broker.mqtt().host());
        }
        if (options.monitoring().port() != 0) {
            plaintext(
                    Hop.MONITORING,
                    "monitoring uses http instead of https",
                    options.monitoring().host());
        }
    }

    private void proxies(String key, TrustedProxies proxies) {
        if (proxies.networks().stream().anyMatch(network -> network.bits() == 0)) {
            problems.add(key + " lets any peer claim a client's address; list only the balancers");
        }
    }

    private void peers(BrokerOptions broker) {
        if (broker.cluster() != null) {
            String links = broker.cluster().peerListen();
            String host = broker.cluster().host();
            peers(Hop.CLUSTER, broker.cluster(), host, links == null ? host : links.replaceFirst(":[^:]*$", ""));
        }
        if (broker.gateway() != null) {
            peers(Hop.GATEWAY, broker.gateway(), broker.gateway().host());
        }
    }

    private void peers(Hop hop, PeerAdmission block, String... listening) {
        TlsOptions tls = block.tls();
        if (tls == null) {
            Stream<String> dialled = block.knownAddresses().stream().map(RouteAddress::host);
            plaintext(
                    hop,
                    block.block() + " has no tls block",
                    Stream.concat(Stream.of(listening), dialled).toArray(String[]::new));
        }
        // Without ca_file, any certificate of a public authority would do.
        boolean byCertificate = tls != null
                && (tls.caFile() != null
                        || !tls.pinnedCertificates().isEmpty()
                        || !block.callerNames().isEmpty());
        if (!byCertificate && block.password() == null && !Stream.of(listening).allMatch(Loopback::is)) {
            problems.add(block.block() + " admits any node; give it authorization or tls.ca_file");
        }
        secret(block.block() + ".authorization.password", block.password());
    }

    private void leaves(BrokerOptions broker) {
        LeafListener listener = broker.leaves().listener();
        if (listener != null) {
            if (listener.tls() == null) {
                plaintext(Hop.LEAFNODES, "leafnodes has no tls block", listener.host());
            }
            for (LeafListener.User user : listener.authorization().users()) {
                secret("the password of leaf user \"" + user + "\"", user.password());
            }
        }
        for (LeafRemote remote : broker.leaves().remotes()) {
            for (LeafUrl url : remote.urls()) {
                if (!url.tls() && (remote.tls() == null || url.webSocket())) {
                    plaintext(
                            Hop.REMOTES,
                            "the leaf remote " + url + " asks for no TLS",
                            url.address().host());
                }
            }
        }
    }

    private void access(AuthConfig auth) {
        if (auth.operator() != null) {
            URI resolver = auth.operator().resolver() == null
                    ? null
                    : auth.operator().resolver().url();
            if (resolver != null && !"https".equalsIgnoreCase(resolver.getScheme())) {
                plaintext(Hop.RESOLVER, "the resolver's URL is not https", resolver.getHost());
            }
            return;
        }
        AuthorizationConfig block = auth.authorization();
        List<UserConfig> users = Stream.concat(
                        block.users().stream(), auth.accounts().stream().flatMap(account -> account.users().stream()))
                .toList();
        if (users.isEmpty() && block.user() == null && block.token() == null && block.callout() == null) {
            problems.add("anybody may connect; configure an operator, accounts with users, or authorization");
        }
        secret("authorization.password", block.password());
        secret("authorization.token", block.token());
        secret("mqtt.authorization.password", block.mqtt().password());
        secret("mqtt.authorization.token", block.mqtt().token());
        users.forEach(user -> secret("the password of user \"" + user.user() + "\"", user.password()));
    }

    private void secret(String name, String value) {
        boolean bcrypt = value != null && value.matches("\\$2[aby]\\$.*");
        if (value != null && !value.isEmpty() && !bcrypt) {
            WeakSecrets.fault(value).ifPresent(fault -> problems.add(name + " " + fault));
            namesBySecret.computeIfAbsent(value, _ -> new ArrayList<>()).add(name);
        }
    }

    private void plaintext(Hop hop, String fault, String... hosts) {
        if (!exempt.contains(hop) && !Stream.of(hosts).allMatch(Loopback::is)) {
            problems.add(fault + "; use TLS, a loopback address, or plaintext_allowed: ["
                    + hop.name().toLowerCase(Locale.ROOT) + "]");
        }
    }
}
