package io.penstock.server.monitor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.GatewaySnapshot;
import io.penstock.broker.region.RegionView;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.route.RouteSnapshot.RouteInterest;
import io.penstock.protocol.Durations;
import io.penstock.protocol.Subjects;
import io.penstock.server.json.Nodes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code /gatewayz}: the connections to and from other regions. */
final class Gatewayz implements Page {
    /** nats-server shows at which count it would leave its optimistic mode. Gateways are interest-only from the start. */
    private static final int INTEREST_ONLY_THRESHOLD = 1000;

    private final Source source;

    Gatewayz(Source source) {
        this.source = source;
    }

    @Override
    public ObjectNode answer(Query query) throws PageException {
        String region = query.text("gw_name", "name");
        List<String> accounts = accounts(query);
        Query.Subscriptions wanted = query.subscriptions();
        RegionView regions = source.broker().regions();
        Instant now = source.clock().instant();
        ObjectNode page = Nodes.object();
        page.put("server_id", source.broker().identity().id());
        page.put("now", now.toString());
        listener(page, source.broker());
        ObjectNode outbound = page.putObject("outbound_gateways");
        ObjectNode inbound = page.putObject("inbound_gateways");
        for (GatewaySnapshot link : regions.connections(!accounts.isEmpty())) {
            if (!region.isEmpty() && !region.equals(link.region())) {
                continue;
            }
            ObjectNode entry = link.outbound()
                    ? outbound.putObject(link.region())
                    : inbound.withArrayProperty(link.region()).addObject();
            entry.put("configured", link.configured());
            entry.set("connection", connection(link, now));
            Map<String, List<RouteInterest>> interest =
                    link.interest().stream().collect(Collectors.groupingBy(RouteInterest::account));
            for (String name : accounts) {
                entry.withArrayProperty("accounts")
                        .add(account(name, interest.getOrDefault(name, List.of()), link.id(), wanted));
            }
        }
        if (!region.isEmpty() && outbound.isEmpty() && regions.own() != null) {
            page.putNull("outbound_gateways");
        }
        return page;
    }

    /** The names of the accounts that are asked for. */
    private List<String> accounts(Query query) throws PageException {
        String named = query.text("acc_name", "account_name");
        boolean all = query.flag("accs", "accounts");
        return source.broker().accounts().accounts().stream()
                .map(Account::name)
                .filter(name -> named.isEmpty() ? all : named.equals(name))
                .sorted()
                .toList();
    }

    private static void listener(ObjectNode node, Broker broker) {
        GatewayOptions options = broker.options().gateway();
        if (options != null) {
            InetSocketAddress bound = broker.regions().address();
            node.put("name", options.name());
            node.put("host", options.host());
            node.put("port", bound == null ? options.port() : bound.getPort());
        }
    }

    private static ObjectNode connection(GatewaySnapshot link, Instant now) {
        ObjectNode node = Nodes.object()
                .put("cid", link.id())
                .put("kind", ConnectionKind.GATEWAY.text())
                .put("ip", link.host())
                .put("port", link.port())
                .put("start", link.started().toString())
                .put("last_activity", link.lastActivity().toString());
        if (link.roundTripNanos() > 0) {
            node.put("rtt", Durations.format(Duration.ofNanos(link.roundTripNanos())));
        }
        TrafficStats traffic = link.traffic();
        node.put("uptime", Spans.format(Duration.between(link.started(), now)))
                .put("idle", Spans.format(Duration.between(link.lastActivity(), now)))
                .put("pending_bytes", link.pendingBytes())
                .put("in_msgs", traffic.inMessages())
                .put("out_msgs", traffic.outMessages())
                .put("in_bytes", traffic.inBytes())
                .put("out_bytes", traffic.outBytes())
                .put("subscriptions", link.subscriptions())
                .put("name", link.remoteId());
        if (!link.tls().isEmpty()) {
            node.put("tls_version", link.tls().getFirst().replace("TLSv", ""));
            node.put("tls_cipher_suite", link.tls().getLast());
        }
        return node;
    }

    private static ObjectNode account(String name, List<RouteInterest> interest, long cid, Query.Subscriptions wanted) {
        ObjectNode node = Nodes.object()
                .put("name", name)
                .put("interest_mode", "Interest-Only")
                .put("interest_only_threshold", INTEREST_ONLY_THRESHOLD);
        Nodes.numberIfAny(node, "num_subs", interest.size());
        Nodes.numberIfAny(
                node,
                "num_queue_subs",
                interest.stream().filter(one -> one.queue() != null).count());
        for (RouteInterest one : interest) {
            String subject = Subjects.toUtf8(one.pattern());
            if (wanted == Query.Subscriptions.SUBJECTS) {
                node.withArrayProperty("subscriptions_list").add(subject);
            } else if (wanted == Query.Subscriptions.DETAIL) {
                ObjectNode detail = node.withArrayProperty("subscriptions_list_detail")
                        .addObject()
                        .put("subject", subject);
                Nodes.textIfAny(detail, "qgroup", one.queue() == null ? "" : Subjects.toUtf8(one.queue()));
                detail.put("sid", "").put("msgs", 0).put("cid", cid);
            }
        }
        return node;
    }

    /** The {@code gateway} block of {@code /varz}. */
    static ObjectNode settings(Broker broker) {
        ObjectNode block = Nodes.object();
        GatewayOptions options = broker.options().gateway();
        if (options == null) {
            return block;
        }
        listener(block, broker);
        block.put("auth_timeout", Varz.seconds(options.authTimeout()));
        block.put("tls_timeout", Leafz.tlsTimeout(options.tls()));
        Nodes.flagIfSet(block, "tls_required", options.tls() != null);
        Nodes.flagIfSet(block, "tls_verify", options.tls() != null);
        Nodes.textIfAny(block, "advertise", options.advertise());
        Nodes.numberIfAny(block, "connect_retries", options.connectRetries());
        for (RemoteGateway remote : options.remotes()) {
            ObjectNode entry = block.withArrayProperty("gateways").addObject().put("name", remote.name());
            if (remote.tls() != null) {
                entry.put("tls_timeout", Leafz.tlsTimeout(remote.tls()));
            }
            Nodes.textsIfAny(entry, "urls", broker.regions().urls(remote.name()));
        }
        Nodes.flagIfSet(block, "reject_unknown", options.rejectUnknown());
        return block;
    }
}
