package io.penstock.server.access;

import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.Permissions;
import io.penstock.claims.PresetMarks;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The managed account {@code a} with every kind of link. Nodes {@code e0} and {@code e1} are the region east, {@code w} is the
 * region west, and {@code edge} is a nats-server that is linked as {@code a-reader}. Account {@code b} imports every subject of
 * {@code a} below {@code a.}, and exports the stream {@code feed.shared.>} to it.
 * Each account has a user of its name, a reader, and a responder with only a response permission.
 */
final class TestingLinkedTenant implements AutoCloseable {
    private final Path directory;
    private final TestingSites sites;
    private final TestingIdentities identities;
    private final List<Integer> ports = FreePorts.take(6);
    private final Map<String, TestingNodeProcess> nodes = new HashMap<>();

    TestingLinkedTenant(Path directory) throws IOException {
        this.directory = directory;
        this.sites = new TestingSites(directory);
        this.identities = new TestingIdentities(directory);
    }

    /** @param reads where readers may publish; {@code a-preset} has the same rights, but subscribes only to inboxes */
    void start(List<String> reads) throws IOException {
        String accounts = accounts(new Permissions.Rules(reads, List.of()));
        String cluster = "cluster { name: east, listen: \"127.0.0.1:%d\", routes: [\"nats://127.0.0.1:%d\"] }\n";
        String leaves = "leafnodes { listen: \"127.0.0.1:%d\", authorization { timeout: 10 } }".formatted(ports.get(5));
        startNode("e0", "east", 0, accounts, cluster.formatted(ports.get(3), ports.get(4)));
        startNode("e1", "east", 1, accounts, cluster.formatted(ports.get(4), ports.get(3)) + leaves);
        startNode("w", "west", 2, accounts, "");
        nodes.values()
                .forEach(node -> node.allowError("Error connecting to gateway").awaitReady());
        startEdge("edge", 1);
    }

    void addUser(String name, List<String> publishes, List<String> subscribes) throws IOException {
        identities.addUser(
                name,
                identities.account(),
                new Permissions(
                        new Permissions.Rules(publishes, List.of()),
                        new Permissions.Rules(subscribes, List.of()),
                        null));
    }

    /** @param links how many edge sites there are with this one; their names begin with {@code edge} */
    void startEdge(String name, int links) throws IOException {
        startEdge(name, links, "a-reader");
    }

    void startEdge(String name, int links, String user) throws IOException {
        nodes.put(name, sites.start(TestingProgram.REFERENCE, name, """
                jetstream { store_dir: "@STORE@", domain: %s }
                leafnodes { remotes: [{ url: "nats://127.0.0.1:%d", credentials: "%s" }] }
                """.formatted(
                        name, ports.get(5), identities.credentials(user))));
        TestingSites.awaitLinks(nodes.get("e1"), links);
    }

    private String accounts(Permissions.Rules reads) throws IOException {
        String a = identities.account();
        String b = identities.addAccount("b");
        Permissions.Rules all = Permissions.Rules.NONE;
        for (var account : Map.of("a", a, "b", b).entrySet()) {
            identities.addUser(
                    account.getKey() + "-reader",
                    account.getValue(),
                    new Permissions(reads, new Permissions.Rules(List.of(), List.of("closed.>")), null));
            identities.addUser(
                    account.getKey() + "-responder",
                    account.getValue(),
                    new Permissions(all, all, new Permissions.Responses(1, -1)));
        }
        identities.addUser(
                "a-preset",
                a,
                new Permissions(reads, new Permissions.Rules(List.of("_INBOX.>", "control.>"), List.of()), null));
        identities.addUser(
                "b-preset",
                b,
                new Permissions(
                        new Permissions.Rules(List.of("a.fast.*"), List.of()),
                        new Permissions.Rules(List.of(PresetMarks.SHARED_INBOX, PresetMarks.OWN_INBOXES), List.of()),
                        null));
        List<SigningKey> managed = List.of(identities.addManagement());
        AccountLimits limits =
                AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false));
        AccountClaims exporter = AccountClaims.builder(a, "A")
                .limits(limits)
                .signingKeys(managed)
                .exports(List.of(Export.of("all", ">", ShareKind.SERVICE)))
                .imports(List.of(new Import("feed", "feed.shared.>", b, "", "", "", ShareKind.STREAM, false, false)))
                .build();
        AccountClaims importer = AccountClaims.builder(b, "B")
                .limits(limits)
                .signingKeys(managed)
                .exports(List.of(Export.of("feed", "feed.shared.>", ShareKind.STREAM)))
                .imports(List.of(new Import("all", ">", a, "", "", "a.>", ShareKind.SERVICE, false, false)))
                .build();
        return a + ": " + identities.signed(exporter) + ", " + b + ": " + identities.signed(importer) + ", ";
    }

    private void startNode(String name, String region, int gateway, String accounts, String more) throws IOException {
        String preload = "resolver_preload { ";
        String trust =
                identities.configuration(directory.resolve(name).resolve("jwt")).replace(preload, preload + accounts);
        nodes.put(
                name,
                sites.start(
                        TestingProgram.OURS,
                        name,
                        trust + """
                server_tags: [%s]
                authorization { timeout: 10 }
                jetstream { store_dir: "@STORE@", domain: hub }
                gateway { name: %s, listen: "127.0.0.1:%d", authorization { timeout: 5 }
                          gateways: [{ name: east, url: "nats://127.0.0.1:%d" }, { name: west, url: "nats://127.0.0.1:%d" }] }
                """.formatted(name, region, ports.get(gateway), ports.get(0), ports.get(2)) + more));
    }

    /** The edge has no users of its own. */
    TestingClient connect(String node, String user) throws IOException, InterruptedException {
        Options.Builder options = Options.builder().ignoreDiscoveredServers().errorListener(new ErrorListener() {});
        if (!node.startsWith("edge")) {
            options.authHandler(Nats.credentials(identities.credentials(user).toString()));
        }
        return new TestingClient(sites.connect(nodes.get(node), options));
    }

    @Override
    public void close() {
        sites.close();
    }
}
