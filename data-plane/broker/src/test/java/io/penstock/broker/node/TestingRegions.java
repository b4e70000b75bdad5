package io.penstock.broker.node;

import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.testing.TestingSide;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Regions in this process, with leaf node ports. Users {@code a} and {@code b} belong to accounts A and B. */
final class TestingRegions implements AutoCloseable {
    private static final AtomicInteger IDS = new AtomicInteger();

    private final List<Broker> nodes = new ArrayList<>();
    private final List<RawClient> clients = new ArrayList<>();
    private final UnaryOperator<BrokerOptions.Builder> options;

    TestingRegions(UnaryOperator<BrokerOptions.Builder> options) {
        this.options = options;
    }

    static GatewayOptions.Builder gateway(String region, Broker... dialled) {
        return GatewayOptions.builder(region)
                .host("127.0.0.1")
                .authTimeout(Duration.ofMinutes(1))
                .remotes(Stream.of(dialled)
                        .map(node -> remote(
                                node.regions().own(), node.regions().address().getPort()))
                        .toList());
    }

    static RemoteGateway remote(String region, int port) {
        return new RemoteGateway(region, List.of(new RouteAddress("127.0.0.1", port, null, null)), null);
    }

    /** A node of a region, with routes to those that the region has already, which dials these nodes of others. */
    Broker add(String region, Broker... dialled) throws Exception {
        return add(gateway(region, dialled));
    }

    Broker add(GatewayOptions.Builder gateway) throws Exception {
        List<RouteAddress> routes = nodes.stream()
                .filter(node -> node.regions().own().equals(gateway.build().name()))
                .map(node -> new RouteAddress("127.0.0.1", node.clusterAddress().getPort(), null, null))
                .toList();
        return add(gateway, routes);
    }

    Broker add(GatewayOptions.Builder gateway, List<RouteAddress> routes) throws Exception {
        String region = gateway.build().name();
        LeafListener.Authorization login =
                new LeafListener.Authorization(List.of(), null, false, Duration.ofMinutes(1));
        BrokerOptions.Builder builder = TestingServer.options()
                .gateway(gateway.build())
                .cluster(ClusterOptions.builder()
                        .host("127.0.0.1")
                        .routes(routes)
                        .poolSize(1)
                        .build())
                .leaves(LeafOptions.of(
                        new LeafListener("127.0.0.1", 0, null, false, login, null, null, LeafCompression.DEFAULT),
                        List.of()));
        String name = region + IDS.incrementAndGet();
        Broker node = Brokers.create(
                new ServerIdentity("N" + name, name, ServerIdentity.PROTOCOL_VERSION, region, null, null, "0.1.0"),
                options.apply(builder).build());
        node.setAuthenticator(new TestingServer.Users(node, false)
                .add("a", "A", Permissions.ALL, UserLimits.UNLIMITED)
                .add("b", "B", Permissions.ALL, UserLimits.UNLIMITED));
        nodes.add(node);
        node.start().toCompletableFuture().get(60, TimeUnit.SECONDS);
        return node;
    }

    /** Waits until every node has its routes, and a connection of its own to every other region. */
    void awaitAll() {
        long regions =
                nodes.stream().map(node -> node.regions().own()).distinct().count();
        for (Broker node : nodes) {
            long size = nodes.stream()
                    .filter(other -> other.regions().own().equals(node.regions().own()))
                    .count();
            TestingSide.await(
                    "all connections of " + node.identity().name(),
                    () -> node.cluster().nodes().size() == size - 1
                            && Collections.frequency(node.regions().others().values(), true) == regions - 1);
        }
    }

    void stop(Broker node) {
        nodes.remove(node);
        node.close();
    }

    /** The node that this one has dialled in a region, or null. */
    Broker dialledBy(Broker node, String region) {
        return node.regions().connections(false).stream()
                .filter(link -> link.outbound() && link.region().equals(region))
                .flatMap(link ->
                        nodes.stream().filter(other -> other.identity().id().equals(link.remoteId())))
                .findFirst()
                .orElse(null);
    }

    /** A client that has subscribed to these patterns, and {@code end}. */
    RawClient client(Broker node, String user, String... patterns) throws IOException {
        RawClient client =
                RawClient.connect(node.clientAddress().getPort(), "\"user\":\"" + user + "\",\"echo\":false");
        clients.add(client);
        for (int i = 0; i < patterns.length; i++) {
            client.send("SUB " + patterns[i] + " " + i + "\r\n");
        }
        return settled(client, "SUB", " 99", user);
    }

    /** A leaf node that has announced these patterns, and {@code end}. */
    RawClient leaf(Broker node, String name, String cluster, String... interest) throws IOException {
        RawClient leaf = new RawClient(node.leaves().address().getPort());
        clients.add(leaf);
        leaf.send(TestingHub.connect("a", name, cluster));
        leaf.line();
        for (String each : interest) {
            leaf.send("LS+ " + each + "\r\n");
        }
        return settled(leaf, "LS+", "", "a");
    }

    /** Returns when every node knows what a peer wants: interest travels in order, so a last subject shows it. */
    private RawClient settled(RawClient peer, String verb, String sid, String user) throws IOException {
        String last = "ready." + IDS.incrementAndGet();
        peer.exchange(verb + " end" + sid + "\r\n" + verb + " " + last + sid.replace('9', '8') + "\r\n");
        for (Broker node : nodes) {
            LocalAccount account = (LocalAccount) node.accounts().getOrCreate(user.toUpperCase(Locale.ROOT));
            TestingSide.await(
                    last + " at " + node.identity().name(),
                    () -> account.graph().hasSubscription(last));
        }
        return peer;
    }

    @Override
    public void close() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        nodes.stream().map(node -> node.stop().toCompletableFuture()).toList().forEach(CompletableFuture::join);
    }
}
