package io.penstock.server.leaf;

import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.bytes;
import static io.penstock.server.TestingSites.received;
import static io.penstock.server.TestingSites.settle;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An isolated link gets no message of another link, although the hub's own interest draws it in. So does nats-server 2.15.4. */
@Tag("wire")
class LeafIsolationWireTest {
    private static final int MESSAGES = 40;
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{user: a, password: p}], exports: [{stream: "site.>"}], imports: [{service: {account: B, subject: ask}}] }
              B { users: [{user: b, password: p}], exports: [{service: ask}], imports: [{stream: {account: A, subject: "site.>"}}] }
            }
            """;

    /** The leaf ports of two hubs, then their route ports. */
    private final List<Integer> ports = FreePorts.take(4);

    @TempDir
    Path directory;

    @AutoClose
    private TestingSites sites;

    @BeforeEach
    void open() {
        sites = new TestingSites(directory);
    }

    private TestingNodeProcess hub(TestingProgram program, int index, boolean isolate, String more) throws Exception {
        return sites.start(program, "hub" + index, ACCOUNTS + more + """
                leafnodes { listen: "127.0.0.1:%d", no_advertise: true, isolate_leafnode_interest: %s, authorization { timeout: 10 } }
                """.formatted(ports.get(index), isolate));
    }

    private String cluster(int index) {
        return "cluster { name: HUB, listen: \"127.0.0.1:%d\", routes: [\"nats://127.0.0.1:%d\"] }\n"
                .formatted(ports.get(2 + index), ports.get(3 - index));
    }

    private String remote(int hub, String user, String flags) {
        return "{url: \"nats://%s:p@127.0.0.1:%d\", first_info_timeout: 10s, %s}"
                .formatted(user, ports.get(hub), flags);
    }

    private Connection site(TestingProgram program, String name, String remotes) throws Exception {
        return sites.connect(sites.start(program, name, "leafnodes { remotes: [" + remotes + "] }"), (String) null);
    }

    private static void publish(Connection from, String subject) {
        for (int i = 0; i < MESSAGES; i++) {
            from.publish(subject, bytes(subject));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aSiteGetsOnlyTheHubsMessages(boolean acrossARoute, boolean onRequest) throws Exception {
        int far = acrossARoute ? 1 : 0;
        TestingNodeProcess first = hub(OURS, 0, !onRequest, acrossARoute ? cluster(0) : "");
        TestingNodeProcess second = acrossARoute ? hub(OURS, 1, !onRequest, cluster(1)) : first;
        Connection monitor = sites.connect(second, "a");
        Connection a = site(REFERENCE, "a", remote(0, "a", ""));
        Connection b = site(REFERENCE, "b", remote(far, "a", "request_isolation: " + onRequest));
        Subscription plain = b.subscribe("site.>");
        Subscription member = b.subscribe("site.>", "workers");
        // A second member on the hub's side makes site A name the group.
        Connection worker = onRequest ? site(REFERENCE, "c", remote(far, "a", "")) : monitor;
        Subscription other = worker.subscribe("site.a", "workers");
        Subscription seen = monitor.subscribe("site.>");
        settleAll(monitor, b, worker, a);

        publish(a, "site.a");
        settle(a, monitor);
        publish(monitor, "site.hub");
        settleAll(monitor, b, worker);

        assertThat(received(seen)).hasSize(2 * MESSAGES);
        assertThat(received(other)).hasSize(MESSAGES);
        assertThat(received(plain)).hasSize(MESSAGES).containsOnly("site.hub");
        assertThat(received(member)).hasSize(MESSAGES).containsOnly("site.hub");
    }

    private static void settleAll(Connection hub, Connection... sites) throws Exception {
        for (Connection site : sites) {
            settle(hub, site);
        }
        for (Connection site : sites) {
            settle(site, hub);
        }
    }

    @Test
    void aSpokeKeepsOneHubsMessagesFromItsIsolatedRemote() throws Exception {
        Connection one = sites.connect(hub(REFERENCE, 0, false, ""), "a");
        Connection two = sites.connect(hub(REFERENCE, 1, false, ""), "a");
        Connection spoke = site(OURS, "spoke", remote(0, "a", "") + "," + remote(1, "a", "isolate: true"));
        Subscription behind = two.subscribe("site.>");
        Subscription seen = spoke.subscribe("site.>");
        settleAll(spoke, one, two);

        publish(one, "site.one");
        settle(one, spoke);
        publish(spoke, "site.spoke");
        settle(spoke, two);

        assertThat(received(seen)).hasSize(2 * MESSAGES);
        assertThat(received(behind)).hasSize(MESSAGES).containsOnly("site.spoke");
    }

    @Test
    void onlyAServiceImportCrossesTheIsolation() throws Exception {
        TestingNodeProcess hub = hub(OURS, 0, true, "");
        Connection inA = sites.connect(hub, "a");
        Connection inB = sites.connect(hub, "b");
        Connection a = site(REFERENCE, "a", remote(0, "a", ""));
        Connection b = site(REFERENCE, "b", remote(0, "b", ""));
        Subscription imported = b.subscribe("site.>");
        Subscription asked = b.subscribe("ask");
        inA.subscribe("site.>");
        settleAll(inB, b);
        settleAll(inA, a);

        publish(a, "site.a");
        publish(a, "ask");
        settle(a, inA);
        publish(inA, "site.hub");
        settle(inA, inA);
        settle(inB, b);

        assertThat(received(asked)).hasSize(MESSAGES);
        assertThat(received(imported)).hasSize(MESSAGES).containsOnly("site.hub");
    }
}
