package io.penstock.server.region;

import static io.penstock.server.TestingClient.PATIENCE;
import static io.penstock.server.TestingSites.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.ShareKind;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.StreamBirth;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shares, edge sites and backups after stream S in the west has failed over to M in the east. The steps share two nodes. */
@Tag("regions")
class FailoverWireTest {
    private static final String SHARED = "$JS.API.CONSUMER.SHARED.S.t.>";
    private static final String DELIVERED = "$SHARE.t.DELIVER.>";

    /** The gateway ports of the east and the west, then their leaf ports. */
    private final List<Integer> ports = FreePorts.take(4);

    @TempDir
    Path directory;

    private TestingIdentities identities;
    private TestingSites sites;
    private TestingNodeProcess westNode;
    private TestingClient east;
    private TestingClient west;
    private TestingClient application;
    private int published;
    private String birth;

    private record Backup(TestingClient region, ObjectNode request, byte[] archive) {
        String name() {
            return request.at("/config/name").asText();
        }
    }

    @Test
    void aFormerNameHoldsForSharesEdgeSitesAndRestores() throws Exception {
        identities = new TestingIdentities(directory);
        try (TestingSites opened = new TestingSites(directory)) {
            sites = opened;
            start();
            aShareAndAnEdgeSiteFollowTheName();
            theOriginIsRestoredAsSuperseded();
            aRestoredCopyTakesNoName();
            aFailbackIsRestoredAtEachStage();
            aNewMirrorReplacesARestoredOne();
            aPromotedQueueIsRestoredWithoutItsMirrorsReader();
            aWatcherSeesEachValueOnceAcrossAPromotion();
            aStreamWithoutItsSuccessorHasNoResponders();
        }
    }

    private void start() throws Exception {
        AccountLimits limits =
                AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false));
        String owner = identities.account();
        String guest = identities.addAccount("guest");
        String ownerJwt = identities.signed(AccountClaims.builder(owner, "A")
                .limits(limits)
                .signingKeys(List.of(identities.addManagement()))
                .exports(List.of(
                        Export.of("api", SHARED, ShareKind.SERVICE), Export.of("out", DELIVERED, ShareKind.STREAM)))
                .build());
        String guestJwt = identities.signed(AccountClaims.builder(guest, "B")
                .limits(limits)
                .imports(List.of(
                        new Import(
                                "api",
                                SHARED,
                                owner,
                                "",
                                "",
                                "$JS.SHARE.t.API.CONSUMER.>",
                                ShareKind.SERVICE,
                                false,
                                false),
                        Import.of("out", DELIVERED, owner, ShareKind.STREAM)))
                .build());
        String accounts = owner + ": " + ownerJwt + ", " + guest + ": " + guestJwt + ", ";
        TestingNodeProcess eastNode = startRegion("east", 0, accounts);
        westNode = startRegion("west", 1, accounts);
        east = connect(eastNode, "management");
        west = connect(westNode, "management");
        application = connect(westNode, "a");
        TestingSites.settle(application.nats(), connect(eastNode, "a").nats());
        for (TestingClient client : List.of(east, west)) {
            await("both regions", () -> {
                JsonNode info = client.attempt("INFO");
                return info.has("streams") && !info.has("missing_regions");
            });
        }
    }

    private TestingNodeProcess startRegion(String name, int index, String accounts) throws Exception {
        String preload = "resolver_preload { ";
        String operator =
                identities.configuration(directory.resolve(name + "-jwt")).replace(preload, preload + accounts);
        TestingNodeProcess node = sites.start(
                TestingProgram.OURS,
                name,
                operator + """
                authorization { timeout: 10 }
                jetstream { store_dir: "@STORE@", domain: all }
                leafnodes { listen: "127.0.0.1:%d", authorization { timeout: 5 } }
                gateway { name: %s, listen: "127.0.0.1:%d", authorization { timeout: 5 }
                          gateways: [{ name: east, url: "nats://127.0.0.1:%d" }, { name: west, url: "nats://127.0.0.1:%d" }] }
                """.formatted(ports.get(2 + index), name, ports.get(index), ports.get(0), ports.get(1)));
        node.allowError("Error connecting to gateway");
        node.awaitReady();
        return node;
    }

    private TestingClient connect(TestingNodeProcess node, String user) throws IOException, InterruptedException {
        return new TestingClient(sites.connect(
                node,
                Options.builder()
                        .inboxPrefix(user.equals("management") ? Management.INBOX_PREFIX : "_INBOX.")
                        .authHandler(
                                Nats.credentials(identities.credentials(user).toString()))));
    }

    private static String mirrorOf(String origin) {
        return "'mirror':{'name':'" + origin + "'},'metadata':{'penstock.failover':'true'}";
    }

    private void aShareAndAnEdgeSiteFollowTheName() throws Exception {
        identities.addUser("edge", List.of(), List.of("$JS.API.STREAM.PURGE.S"));
        TestingNodeProcess edge = sites.start(
                TestingProgram.REFERENCE, "edge", """
                jetstream { store_dir: "@STORE@", domain: edge }
                leafnodes { remotes: [{ url: "nats-leaf://127.0.0.1:%d", credentials: "%s" }] }
                """.formatted(ports.getLast(), identities.credentials("edge")));
        TestingClient atEdge = new TestingClient(sites.connect(edge, Options.builder()));
        TestingClient guest = connect(westNode, "guest");
        TestingSites.settle(atEdge.nats(), application.nats());
        application.stream("S", "'subjects':['s']");
        birth = birthOf(application, "S");
        application.consumer("S", "c", "'max_deliver':5");
        east.stream("M", mirrorOf("S"));
        east.stream("SECOND", mirrorOf("S"));
        guest.stream("COPY", "'mirror':{'name':'S','external':{'api':'$JS.SHARE.t.API','deliver':'$SHARE.t.DELIVER'}}");
        atEdge.stream("COPY", "'mirror':{'name':'S','external':{'api':'$JS.all.API'}}");
        publishAndWork(atEdge);
        List.of(guest, atEdge).forEach(client -> client.awaitMessages("COPY", 1));

        east.require("STREAM.PROMOTE.M", "");
        application.await("STREAM.INFO.S", "/cluster/name", "east");
        assertThat(birthOf(east, "M")).isEqualTo(birth);
        publishAndWork(atEdge);
        List.of(guest, atEdge).forEach(client -> client.awaitMessages("COPY", 2));

        westNode.allowError("Violation");
        atEdge.nats().publish("$JS.all.API.STREAM.PURGE.M", "_INBOX.purge", new byte[0]);
        TestingSites.settle(atEdge.nats(), application.nats());
        assertThat(application
                        .require("STREAM.INFO.S", "")
                        .at("/state/messages")
                        .asInt())
                .isEqualTo(2);
        edge.close();
    }

    private void theOriginIsRestoredAsSuperseded() throws Exception {
        restoreAll(backUp(east, "M"), backUp(east, "SECOND"), backUp(west, "S"));
        west.await("STREAM.INFO.S", "/superseded_by/stream", "M");
        west.awaitMessages("S", 1);
    }

    private void aRestoredCopyTakesNoName() throws Exception {
        Backup copy = backUp(east, "M");
        copy.request.withObjectProperty("config").put("name", "COPY").remove("subjects");
        assertThat(restore(copy).toString()).doesNotContain("penstock.former_names", "penstock.promotion");

        Backup origin = backUp(west, "S");
        west.require("STREAM.DELETE.S", "");
        assertThat(application
                        .ask("STREAM.RESTORE.S", origin.request.toString())
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10058);
    }

    private void aFailbackIsRestoredAtEachStage() throws Exception {
        west.stream("S", mirrorOf("M"));
        west.awaitMessages("S", published);
        restoreAll(backUp(west, "S"), backUp(east, "M"));
        // A standby that was restored together with its origin stops, and is replaced.
        west.await("STREAM.INFO.S", "/failover/stopped", true);
        west.require("STREAM.DELETE.S", "");
        west.stream("S", mirrorOf("M"));
        west.awaitMessages("S", published);
        west.require("STREAM.PROMOTE.S", "");
        assertThat(birthOf(west, "S")).isEqualTo(birth);
        restoreAll(backUp(west, "S"), backUp(east, "M"));
        east.await("STREAM.INFO.M", "/superseded_by/stream", "S");
    }

    private void aNewMirrorReplacesARestoredOne() throws Exception {
        west.stream("P", "'subjects':['p']");
        west.publish("p", 1, 2);
        east.stream("OLD", mirrorOf("P"));
        east.awaitMessages("OLD", 2);
        restoreAll(backUp(west, "P"), backUp(east, "OLD"));
        await(
                "the advice",
                () -> east.attempt("STREAM.INFO.OLD")
                        .at("/failover/error")
                        .asText()
                        .contains("create a new failover mirror"));
        east.stream("NEW", mirrorOf("P"));
        east.awaitMessages("NEW", 2);
        east.require("STREAM.DELETE.OLD", "");
        east.require("STREAM.PROMOTE.NEW", "{'planned':true}");
    }

    private void aPromotedQueueIsRestoredWithoutItsMirrorsReader() throws Exception {
        west.stream("Q", "'subjects':['q'],'retention':'workqueue'");
        west.consumer("Q", "worker", "'max_deliver':5");
        west.publish("q", 1, 1);
        east.stream("QM", mirrorOf("Q"));
        east.consumer("QM", "reader", "'max_deliver':5");
        east.awaitMessages("QM", 1);
        east.require("STREAM.PROMOTE.QM", "{'planned':true}");
        Backup backup = backUp(east, "QM");
        west.require("STREAM.DELETE.Q", "");
        east.require("STREAM.DELETE.QM", "");
        restore(backup);
        assertThat(east.require("CONSUMER.NAMES.QM", "").get("consumers"))
                .map(JsonNode::asText)
                .containsExactly("worker");
    }

    private void aWatcherSeesEachValueOnceAcrossAPromotion() throws Exception {
        west.stream("KV_b", "'subjects':['$KV.b.>'],'max_msgs_per_subject':5");
        east.stream("KV_m", mirrorOf("KV_b"));
        List<String> seen = new CopyOnWriteArrayList<>();
        KeyValue bucket = application.nats().keyValue("b");
        bucket.watchAll(new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
                seen.add(entry.getKey() + "=" + entry.getValueAsString());
            }

            @Override
            public void endOfData() {}
        });
        bucket.put("k", "before");
        east.awaitMessages("KV_m", 1);
        east.require("STREAM.PROMOTE.KV_m", "{'planned':true}");
        application.await("STREAM.INFO.KV_b", "/cluster/name", "east");
        bucket.put("k", "after");
        await("the new value", () -> seen.contains("k=after"));
        assertThat(seen).containsExactly("k=before", "k=after");
    }

    private void aStreamWithoutItsSuccessorHasNoResponders() throws Exception {
        west.stream("ALONE", "'subjects':['alone']");
        east.stream("GONE", mirrorOf("ALONE"));
        application.publish("alone", 1, 1);
        east.awaitMessages("GONE", 1);
        east.require("STREAM.PROMOTE.GONE", "{'planned':true}");
        await("the deletion", () -> east.attempt("STREAM.DELETE.GONE").has("success"));
        west.await("STREAM.INFO.ALONE", "/superseded_by/missing", "true");

        assertThatThrownBy(() -> application.nats().jetStream().publish("alone", new byte[0]))
                .hasMessageContaining("No Responders");
    }

    private void publishAndWork(TestingClient worker) throws Exception {
        published++;
        application.publish("s", published, published);
        Message job = worker.nats()
                .getConsumerContext(
                        "S",
                        "c",
                        JetStreamOptions.builder()
                                .domain("all")
                                .requestTimeout(PATIENCE)
                                .build())
                .next(PATIENCE);
        assertThat(TestingClient.text(job)).isEqualTo(Integer.toString(published));
        job.ackSync(PATIENCE);
    }

    /** Deletes the streams, restores them in this order, and checks that the application goes on. */
    private void restoreAll(Backup... backups) throws Exception {
        List.of(backups).forEach(backup -> backup.region.require("STREAM.DELETE." + backup.name(), ""));
        for (Backup backup : backups) {
            JsonNode config = restore(backup);
            for (String field :
                    List.of("/subjects", "/metadata/penstock.promotion", "/metadata/penstock.former_names")) {
                assertThat(config.at(field)).isEqualTo(backup.request.at("/config" + field));
            }
        }
        // A list waits until this region has read the other's streams.
        application.require("STREAM.NAMES", "");
        publishAndWork(application);
        assertThat(birthOf(application, "S")).isEqualTo(birth);
    }

    /** What a share knows the stream by. */
    private static String birthOf(TestingClient client, String stream) throws Exception {
        JsonNode info = client.require("STREAM.INFO." + stream, "");
        Map<String, String> metadata = new HashMap<>();
        info.at("/config/metadata")
                .properties()
                .forEach(note -> metadata.put(note.getKey(), note.getValue().asText()));
        return StreamBirth.of(
                metadata, GoTime.nanos(Instant.parse(info.get("created").asText())));
    }

    private static Backup backUp(TestingClient region, String name) throws Exception {
        Subscription chunks = region.nats().subscribe(region.nats().createInbox());
        JsonNode answer =
                region.require("STREAM.SNAPSHOT." + name, "{'deliver_subject':'" + chunks.getSubject() + "'}");
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        for (Message chunk = chunks.nextMessage(PATIENCE);
                chunk.getData().length > 0;
                chunk = chunks.nextMessage(PATIENCE)) {
            archive.writeBytes(chunk.getData());
            region.nats().publish(chunk.getReplyTo(), new byte[0]);
        }
        // As penstock-admin does.
        answer.withObjectProperty("config").withObjectProperty("metadata").put(StreamBirth.KEY, birthOf(region, name));
        return new Backup(region, ((ObjectNode) answer).retain("config", "state"), archive.toByteArray());
    }

    /** Returns the restored configuration. */
    private static JsonNode restore(Backup backup) throws Exception {
        String subject = backup.region
                .require("STREAM.RESTORE." + backup.name(), backup.request.toString())
                .get("deliver_subject")
                .asText();
        backup.region.nats().request(subject, backup.archive, PATIENCE);
        JsonNode restored = backup.region.request(subject, null, "", PATIENCE);
        assertThat(restored.has("config")).as("%s", restored).isTrue();
        return restored.get("config");
    }
}
