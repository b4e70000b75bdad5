package io.penstock.broker.tracing;

import static io.penstock.broker.tracing.TestingTracer.DEST;
import static io.penstock.broker.tracing.TestingTracer.ONLY;
import static io.penstock.broker.tracing.TestingTracer.awaitInterest;
import static io.penstock.broker.tracing.TestingTracer.client;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Traces over a leaf link, with a real nats-server at one end or at both. */
@Tag("wire")
class LeafTracingWireTest {
    private static final String HUB = """
            server_name: hub
            leafnodes { listen: "127.0.0.1:%d" }
            accounts {
              A { users: [{ user: a }], mappings: { m: up }, imports: [{ stream: { account: X, subject: news } }] }
              X { users: [{ user: x }], exports: [{ stream: news }] }
            }
            """;
    private static final String EDGE = """
            server_name: edge
            leafnodes { remotes: [{ url: "nats://a@127.0.0.1:%d" }] }
            """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"REFERENCE, REFERENCE", "OURS, REFERENCE", "REFERENCE, OURS"})
    void aTraceCrossesTheLinkInBothDirections(TestingSide hubSide, TestingSide edgeSide) throws Exception {
        int port = ServerProcess.freePort();
        try (ServerProcess hub = hubSide.start(folder.resolve("hub"), HUB.formatted(port));
                ServerProcess edge = edgeSide.start(folder.resolve("edge"), EDGE.formatted(port));
                TestingWire atHub = client(hub.port(), "a", "h", "up");
                TestingWire atEdge = client(edge.port(), "", "e", "down", "news");
                TestingWire hubEvents = client(hub.port(), "a", "t", "tr");
                TestingWire edgeEvents = client(edge.port(), "", "t", "tr2");
                TestingWire exporter = client(hub.port(), "x", "x");
                TestingWire exporterEvents = client(hub.port(), "x", "t", "tr")) {
            awaitInterest(atHub, atEdge);
            awaitInterest(atEdge, atHub);

            assertThat(new TestingTracer(hubEvents).trace(atHub, "down", DEST, ONLY))
                    .containsExactlyInAnyOrder(
                            "hub in acc=A kind=0 name=h subj=down",
                            "hub eg hop=1 kind=4 name=edge",
                            "edge in acc=$G kind=4 name=hub subj=down",
                            "edge eg kind=0 name=e sub=down");
            assertThat(atEdge.isQuiet()).isTrue();

            assertThat(new TestingTracer(edgeEvents).trace(atEdge, "m", "Nats-Trace-Dest: tr2"))
                    .containsExactlyInAnyOrder(
                            "edge in acc=$G kind=0 name=e subj=m",
                            "edge eg hop=1 kind=4 name=hub",
                            "hub in acc=A kind=4 name=edge subj=m",
                            "hub sm to=up",
                            "hub eg kind=0 name=h sub=up");
            assertThat(atHub.message().headers()).contains("Nats-Trace-Hop: 1");

            if (hubSide == TestingSide.OURS) {
                // An exporter's trace must not make the importer's leaf node publish.
                assertThat(new TestingTracer(exporterEvents).trace(exporter, "news", DEST))
                        .containsExactly("hub in acc=X kind=0 name=x subj=news", "hub se acc=A to=news");
                assertThat(atEdge.message().headers()).contains("Nats-Trace-Dest: trace disabled");
            }
        }
    }
}
