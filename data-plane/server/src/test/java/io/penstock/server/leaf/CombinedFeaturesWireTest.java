package io.penstock.server.leaf;

import static io.penstock.server.TestingProgram.OURS;
import static io.penstock.server.TestingProgram.REFERENCE;
import static io.penstock.server.TestingSites.awaitLinks;
import static io.penstock.server.TestingSites.settle;

import io.nats.client.Connection;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays {@link TestingPipeline}s against a hub of ours and one of nats-server, each with a nats-server as its edge. Ours also
 * has rate limits, and its worker is in another region. {@code -Dcombined.first=N -Dcombined.count=M} plays other seeds.
 */
@Tag("wire")
class CombinedFeaturesWireTest {
    private static final long FIRST = Long.getLong("combined.first", 1);
    private static final int COUNT = Integer.getInteger("combined.count", 6);
    private static final int STEPS_PER_PHASE = 50;

    private final List<Integer> ports = FreePorts.take(3);
    private final List<TestingPipeline> pipelines = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void keepsEveryMessageWhileSettingsChangeAndTheLinkIsCut(TestingProgram program, @TempDir Path directory)
            throws Exception {
        System.out.println("CombinedFeaturesWireTest: -Dcombined.first=" + FIRST + " -Dcombined.count=" + COUNT);
        try (TestingSites sites = new TestingSites(directory)) {
            TestingLink link = sites.keep(new TestingLink(ports.getFirst(), 0));
            TestingNodeProcess hubNode = sites.start(program, "hub", hub(program, 300));
            // The west starts later.
            hubNode.allowError("Error connecting to gateway \"west\"");
            String remote = "leafnodes { remotes: [{url: \"nats://a:p@127.0.0.1:%d\", account: A}] }";
            TestingNodeProcess edgeNode =
                    sites.start(REFERENCE, "edge", node("edge", "") + remote.formatted(link.port()));
            TestingNodeProcess workerNode =
                    program == OURS ? sites.start(OURS, "west", node("hub", "") + gateway("west", 2)) : hubNode;
            Connection hub = sites.connect(hubNode, "a");
            Connection edge = sites.connect(edgeNode, "a");
            Connection worker = sites.connect(workerNode, "a");
            settle(hub, edge);
            settle(edge, hub);
            settle(hub, worker);
            for (long seed = FIRST; seed < FIRST + COUNT; seed++) {
                pipelines.add(new TestingPipeline(seed, hub, edge, worker));
            }
            settle(worker, hub);
            for (TestingPipeline pipeline : pipelines) {
                pipeline.awaitFirstCopy();
            }

            play();
            link.cut();
            awaitLinks(hubNode, 0);
            sites.reload(hubNode, "hub", hub(program, 50));
            play();
            link.restore();
            awaitLinks(hubNode, 1);
            play();
            sites.reload(hubNode, "hub", hub(program, 5000));

            for (TestingPipeline pipeline : pipelines) {
                pipeline.verify(program == OURS);
            }
        }
    }

    private void play() throws Exception {
        for (int step = 0; step < STEPS_PER_PHASE; step++) {
            for (TestingPipeline pipeline : pipelines) {
                pipeline.step();
            }
        }
    }

    private String hub(TestingProgram program, int rate) {
        String listener = "leafnodes { listen: \"127.0.0.1:%d\", no_advertise: true, authorization { timeout: 5 } }\n"
                .formatted(ports.getFirst());
        return program == OURS
                ? node("hub", ", rate_limits { messages: " + rate + " }") + listener + gateway("east", 1)
                : node("hub", "") + listener;
    }

    private String gateway(String name, int port) {
        return """
                gateway { name: %s, listen: "127.0.0.1:%d", gateways: [
                  {name: east, url: "nats://127.0.0.1:%d"}, {name: west, url: "nats://127.0.0.1:%d"}] }
                """.formatted(name, ports.get(port), ports.get(1), ports.get(2));
    }

    private static String node(String domain, String account) {
        return """
                authorization { timeout: 10 }
                jetstream { store_dir: "@STORE@", domain: %s }
                accounts { A { jetstream: enabled, users: [{user: a, password: p}]%s }, SYS {} }
                system_account: SYS
                """.formatted(domain, account);
    }
}
