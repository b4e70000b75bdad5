package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.testing.TestingSide;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Nodes with a leaf node port in this process. Users {@code a} and {@code b} belong to accounts A and B. */
final class TestingHub implements AutoCloseable {
    private static final String END = "end";

    private final List<Broker> nodes = new ArrayList<>();
    private final List<RawClient> peers = new ArrayList<>();

    /** The users of the first node. */
    final TestingServer.Users users;

    TestingHub(int count, UnaryOperator<BrokerOptions.Builder> options) throws Exception {
        LeafListener.Authorization login =
                new LeafListener.Authorization(List.of(), null, false, Duration.ofMinutes(1));
        LeafListener listener =
                new LeafListener("127.0.0.1", 0, null, false, login, null, null, LeafCompression.DEFAULT);
        List<TestingServer.Users> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            BrokerOptions.Builder builder =
                    options.apply(TestingServer.options().leaves(LeafOptions.of(listener, List.of())));
            if (count > 1) {
                List<RouteAddress> routes = i == 0
                        ? List.of()
                        : List.of(new RouteAddress(
                                "127.0.0.1", node(0).clusterAddress().getPort(), null, null));
                builder.cluster(ClusterOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .routes(routes)
                        .build());
            }
            Broker node = Brokers.create(
                    new ServerIdentity("N" + i, "n" + i, ServerIdentity.PROTOCOL_VERSION, "HUB", "d", null, "0.1.0"),
                    builder.build());
            all.add(new TestingServer.Users(node, false)
                    .add("a", "A", Permissions.ALL, UserLimits.UNLIMITED)
                    .add("b", "B", Permissions.ALL, UserLimits.UNLIMITED));
            node.setAuthenticator(all.getLast());
            nodes.add(node);
            node.start().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
        users = all.getFirst();
        TestingSide.await(
                "a full mesh",
                () -> nodes.stream().allMatch(node -> node.cluster().nodes().size() == count - 1));
    }

    Broker node(int index) {
        return nodes.get(index);
    }

    Account account(int index, String name) {
        return node(index).accounts().getOrCreate(name);
    }

    /** A socket at the leaf node port that has read the first INFO. */
    RawClient dial(int index) throws IOException {
        RawClient peer = new RawClient(node(index).leaves().address().getPort());
        peers.add(peer);
        return peer;
    }

    static String connect(String user, String name, String cluster) {
        return "CONNECT {'user':'%s','name':'%s','cluster':'%s','remote_account':'$G','headers':true}\r\n"
                .formatted(user, name, cluster)
                .replace('\'', '"');
    }

    /** A leaf node that has logged in and announced these patterns, and {@value #END}. */
    RawClient leaf(int index, String user, String name, String cluster, String... interest) throws IOException {
        RawClient leaf = dial(index);
        leaf.send(connect(user, name, cluster));
        assertThat(leaf.line()).contains("\"connect_info\":true");
        for (String each : interest) {
            leaf.send("LS+ " + each + "\r\n");
        }
        leaf.exchange("LS+ " + END + "\r\n");
        return leaf;
    }

    /** A client that has subscribed to these patterns, and {@value #END}. */
    RawClient client(int index, String user, String... patterns) throws IOException {
        RawClient client =
                RawClient.connect(node(index).clientAddress().getPort(), "\"user\":\"" + user + "\",\"echo\":false");
        peers.add(client);
        for (int i = 0; i < patterns.length; i++) {
            client.send("SUB " + patterns[i] + " " + i + "\r\n");
        }
        client.exchange("SUB " + END + " e\r\n");
        return client;
    }

    /** Has a leaf send these lines and a last message. */
    static void sendAndEnd(RawClient leaf, String lines) throws IOException {
        leaf.send(lines + "LMSG " + END + " 0\r\n\r\n");
    }

    /** The lines of the messages that came before the last one, without their payloads. */
    static List<String> messages(RawClient peer) throws IOException {
        return peer.until("MSG " + END + " ")
                .lines()
                .filter(line -> line.matches("[LH]?MSG .*"))
                .toList();
    }

    @Override
    public void close() throws IOException {
        for (RawClient peer : peers) {
            peer.close();
        }
        nodes.forEach(Broker::close);
    }
}
