package io.penstock.server.monitor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.LeafNodes;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.protocol.Durations;
import io.penstock.protocol.Subjects;
import io.penstock.server.json.Nodes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** {@code /leafz}: the leaf links of this node. */
final class Leafz implements Page {
    private final Source source;

    Leafz(Source source) {
        this.source = source;
    }

    @Override
    public ObjectNode answer(Query query) throws PageException {
        boolean withSubjects = query.subscriptions() != Query.Subscriptions.COUNT;
        String account = query.text("acc", "account");
        List<LeafNodes.Link> links = source.broker().leaves().links().stream()
                .filter(link ->
                        account.isEmpty() || link.connection().account().name().equals(account))
                .toList();
        ObjectNode page = Nodes.object();
        page.put("server_id", source.broker().identity().id());
        page.put("now", source.clock().instant().toString());
        page.put("leafnodes", links.size());
        ArrayNode entries = page.putArray("leafs");
        links.forEach(link -> entries.add(entry(link, withSubjects)));
        return page;
    }

    private static ObjectNode entry(LeafNodes.Link link, boolean withSubjects) {
        Connection connection = link.connection();
        ObjectNode entry = Nodes.object();
        entry.put("id", connection.id());
        entry.put("name", link.peer().name());
        entry.put("is_spoke", link.spoke());
        Nodes.flagIfSet(entry, "is_isolated", link.isolated());
        entry.put("account", connection.account().name());
        entry.put("ip", connection.info().remoteHost());
        entry.put("port", connection.info().remotePort());
        if (connection.roundTripNanos() > 0) {
            entry.put("rtt", Durations.format(Duration.ofNanos(connection.roundTripNanos())));
        }
        entry.put("in_msgs", connection.inMessages());
        entry.put("out_msgs", connection.outMessages());
        entry.put("in_bytes", connection.inBytes());
        entry.put("out_bytes", connection.outBytes());
        entry.put("subscriptions", connection.subscriptionCount());
        if (withSubjects) {
            Nodes.textsIfAny(
                    entry,
                    "subscriptions_list",
                    connection.subscriptions().stream()
                            .map(sub -> Subjects.toUtf8(sub.pattern()))
                            .toList());
        }
        entry.put("compression", link.compression().text());
        Nodes.flagIfSet(entry, "websocket", connection.type() == ConnectionType.LEAFNODE_WS);
        // The rest is not in the page of nats-server.
        entry.put("start", connection.started().toString());
        entry.put("pending_bytes", connection.pendingBytes());
        Nodes.textIfAny(entry, "user", connection.identity().user());
        Nodes.textIfAny(entry, "version", link.peer().version());
        Nodes.textIfAny(entry, "domain", link.peer().domain());
        return entry;
    }

    /** The {@code leaf} block of {@code /varz}. */
    static ObjectNode settings(LeafOptions options, InetSocketAddress bound) {
        ObjectNode block = Nodes.object();
        LeafListener listener = options.listener();
        if (listener != null) {
            block.put("host", listener.host());
            block.put("port", bound == null ? listener.port() : bound.getPort());
            block.put("auth_timeout", Varz.seconds(listener.authorization().timeout()));
            block.put("tls_timeout", tlsTimeout(listener.tls()));
            Nodes.flagIfSet(block, "tls_required", listener.tls() != null);
            Nodes.flagIfSet(
                    block,
                    "tls_verify",
                    listener.tls() != null && listener.tls().verify());
        }
        for (LeafRemote remote : options.remotes()) {
            ObjectNode entry = block.withArrayProperty("remotes").addObject();
            entry.put("local_account", remote.account());
            entry.put("tls_timeout", tlsTimeout(remote.tls()));
            Nodes.textsIfAny(
                    entry, "urls", remote.urls().stream().map(LeafUrl::toString).toList());
            if (!remote.denyImports().isEmpty() || !remote.denyExports().isEmpty()) {
                ObjectNode deny = entry.putObject("deny");
                Nodes.textsIfAny(
                        deny,
                        "exports",
                        remote.denyExports().stream().map(Subjects::toUtf8).toList());
                Nodes.textsIfAny(
                        deny,
                        "imports",
                        remote.denyImports().stream().map(Subjects::toUtf8).toList());
            }
        }
        return block;
    }

    static double tlsTimeout(TlsOptions tls) {
        return Varz.seconds(tls == null ? TlsOptions.DEFAULT_TIMEOUT : tls.timeout());
    }
}
