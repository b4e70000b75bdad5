package io.penstock.jetstream.archive;

import static io.penstock.jetstream.ArchiveContents.objectNames;
import static io.penstock.jetstream.ArchiveContents.payload;
import static io.penstock.jetstream.ArchiveContents.readable;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.TestingArchiveFaults;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingReports;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.archive.TestingObjects;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Older disks, wrong archives and deletions by mistake cost a node alone no archived message. */
class ArchiveMistakesTest {
    private static final Path IDENTITY = Path.of("/archive-identity");
    private static final int GRACE_SECONDS = 800;

    private final TestingSimNode node = withTenArchived();
    private final TestingObjects objects = node.objects;

    private static TestingSimNode withTenArchived() {
        TestingSimNode node = new TestingSimNode().withArchive().start();
        node.createStream("S", TestingArchiveFaults.BY_AGE);
        archive(node, 10);
        return node;
    }

    private static StreamMachine stream(TestingSimNode on) {
        return on.stream("S").machine();
    }

    private static void archive(TestingSimNode on, int messages) {
        for (int i = 0; i < messages; i++) {
            on.publish("S", payload(stream(on).store().state().lastSequence() + 1));
        }
        on.runWithCheckpoints(6);
    }

    private static void run(TestingSimNode on, int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            on.runWithCheckpoints(1);
            on.loop.advance(9 * SECOND);
        }
    }

    /** A copy of the node as it is now. The same steps give the same store, apart from its identity. */
    private TestingSimNode copy() throws IOException {
        TestingSimNode copy = withTenArchived();
        assertThat(objectNames(stream(copy))).isEqualTo(objectNames(stream(node)));
        copy.disk.writeForced(IDENTITY, node.disk.bytes(IDENTITY));
        copy.objects = objects;
        return copy;
    }

    private static String problem(TestingSimNode on) {
        return TestingReports.failedStream(on.hosts.all().getFirst());
    }

    private static void adopt(TestingSimNode on) {
        String id = problem(on).replaceAll(".*adopt: \"(\\w+)\".*", "$1");
        on.options.archive().objects().adopt(List.of(id));
    }

    private static JsonNode system(TestingSimNode on, String subject, String body) {
        InternalClient client = new TestingInternalClient("$SYS");
        ((StandaloneCatalog) on.hosts.catalog()).serveSystem(client);
        List<JsonNode> replies = new ArrayList<>();
        client.subscribe("reply", message -> replies.add(TestingSimNode.json(TestingSimNode.Message.of(message))));
        client.publish("$JS.API." + subject, "reply", new byte[0], json(body).getBytes(UTF_8));
        on.loop.runAll();
        return replies.getFirst();
    }

    private static String lose(TestingSimNode on, String object) {
        return system(on, "ARCHIVE.LOSE", "{'object':'" + object + "'}").toString();
    }

    private void request(String action, String body) {
        assertThat(node.api("STREAM." + action + ".S", json(body)).get("error")).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void anOlderDiskChangesNothingInTheArchiveWhateverItsClientsDo(int newerMessages) throws IOException {
        TestingSimNode older = copy();
        archive(node, newerMessages);
        run(node, 70);
        Map<String, byte[]> before = new TreeMap<>(objects.contents);

        older.crash();
        run(older, 60);
        assertThat(problem(older)).contains("was written by a newer copy of this store");
        assertThat(older.hosts.archiveJobs().figures().refused()).isTrue();
        assertThat(readable(stream(older))).hasSize(10);
        assertThat(system(older, "ARCHIVE.LIST", "").toString()).contains("newer copy");
        archive(older, 5);
        older.api("STREAM.MSG.DELETE.S", "{\"seq\":3}");
        run(older, 60);
        older.crash();
        system(older, "ACCOUNT.PURGE.A", "");
        run(older, 120);

        assertThat(new TreeMap<>(objects.contents)).isEqualTo(before);
        node.crash();
        archive(node, 5);
        assertThat(problem(node)).isNull();
        assertThat(stream(node).archive().lastSequence()).isEqualTo(15 + newerMessages);
        assertThat(readable(stream(node))).hasSize(15 + newerMessages);
    }

    @Test
    void anOlderDiskReadsItsMergedObjectsAndGoesOnOnceItIsAdopted() throws IOException {
        objects.grace(Duration.ofSeconds(GRACE_SECONDS));
        TestingSimNode older = copy();
        for (int i = 0; i < 8; i++) {
            archive(node, 10);
        }
        run(node, 200);
        assertThat(objectNames(stream(node))).doesNotContainAnyElementsOf(objectNames(stream(older)));

        older.crash();
        archive(older, 5);
        assertThat(readable(stream(older))).hasSize(15);
        adopt(older);
        run(older, 200);
        assertThat(problem(older)).isNull();
        assertThat(stream(older).archive().lastSequence()).isEqualTo(15);

        // Within the grace period even that can be undone.
        node.crash();
        run(node, 10);
        assertThat(problem(node)).contains("newer copy");
        adopt(node);
        run(node, 2 * GRACE_SECONDS);
        assertThat(readable(stream(node))).hasSize(90);
        // The setting that the older disk still has does not accept the archive again.
        run(older, 70);
        assertThat(problem(older)).contains("newer copy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "running", "earlier release"})
    void aMissingMountIsAnOutage(String when) throws IOException {
        Map<String, byte[]> mounted = new TreeMap<>(objects.contents);
        objects.contents.clear();
        if (when.equals("earlier release")) {
            node.disk.delete(IDENTITY);
            node.disk.forceDirectory(IDENTITY.getParent());
            mounted.keySet().removeIf(name -> name.startsWith("stores/"));
        }
        if (!when.equals("running")) {
            node.crash();
        }
        archive(node, 10);
        run(node, 60);

        assertThat(objects.contents).isEmpty();
        assertThat(problem(node)).contains("is not the one that this store uses: it is missing");
        assertThat(lose(node, objectNames(stream(node)).getFirst())).contains("is not the one");
        objects.contents.putAll(mounted);
        run(node, 20);
        assertThat(problem(node)).isNull();
        assertThat(stream(node).archive().lastSequence()).isEqualTo(20);
        assertThat(readable(stream(node))).hasSize(20);
    }

    @Test
    void anUploadDuringWhichTheMountGoesAwayIsNotCommitted() {
        objects.before((operation, name) -> {
            if (operation == TestingObjects.Operation.PUT && !name.startsWith("stores/")) {
                objects.contents.clear();
            }
        });
        archive(node, 10);

        assertThat(stream(node).archive().lastSequence()).isEqualTo(10);
    }

    @Test
    void aCopyOfTheArchiveServesOnlyOnceItIsComplete() throws IOException {
        TestingObjects next = new TestingObjects();
        next.contents.putAll(objects.contents);
        archive(node, 10);
        node.objects = next;
        node.crash();
        run(node, 10);
        assertThat(problem(node)).contains("is an older copy of the one that this store uses");

        next.contents.putAll(objects.contents);
        archive(node, 10);
        assertThat(problem(node)).isNull();
        assertThat(stream(node).archive().lastSequence()).isEqualTo(30);
        assertThat(readable(stream(node))).hasSize(30);
    }

    @Test
    void aStoreWithoutArchivedStreamsMayUseAnotherArchive() {
        request("DELETE", "");
        run(node, 80);
        node.objects = new TestingObjects();
        node.crash();
        node.createStream("S", TestingArchiveFaults.BY_AGE);
        archive(node, 10);

        assertThat(stream(node).archive().lastSequence()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PURGE", "DELETE"})
    void releasedObjectsStayForTheGracePeriodAcrossRestartsAndAreNotCounted(String action) {
        objects.grace(Duration.ofSeconds(GRACE_SECONDS));
        List<String> released = objects.names();
        request(action, "");
        for (int i = 0; i < 4; i++) {
            run(node, GRACE_SECONDS / 4 - 10);
            node.crash();
        }
        assertThat(objects.names()).containsAll(released);
        assertThat(node.api("INFO", "").has("archived_bytes")).isFalse();

        run(node, GRACE_SECONDS / 2);
        assertThat(objects.names()).isEmpty();
    }

    @Test
    void anEraseEndsTheGracePeriodOnlyOfWhatWasReleasedBeforeIt() {
        objects.grace(Duration.ofSeconds(GRACE_SECONDS));
        List<String> withErased = new ArrayList<>(objects.names());
        request("PURGE", "{'keep':4}");
        run(node, 60);
        withErased.addAll(objectNames(stream(node)));
        assertThat(objects.names()).containsAll(withErased).hasSize(3);

        request("MSG.DELETE", "{'seq':9}");
        run(node, 10);
        node.crash();
        run(node, 80);
        assertThat(objects.names()).doesNotContainAnyElementsOf(withErased);

        List<String> later = objectNames(stream(node));
        request("PURGE", "");
        node.crash();
        run(node, 200);
        request("DELETE", "");
        run(node, 200);
        assertThat(objects.names()).containsAll(later);
    }

    @Test
    void aStreamThatIsDeletedRightAfterAnEraseGetsNoGracePeriod() {
        objects.grace(Duration.ofSeconds(GRACE_SECONDS));
        request("MSG.DELETE", "{'seq':9}");
        request("DELETE", "");
        run(node, 10);

        assertThat(objects.names()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPurgedAccountGetsNoGracePeriodEvenAcrossAnOutage(boolean deletedBefore) {
        objects.grace(Duration.ofSeconds(GRACE_SECONDS));
        if (deletedBefore) {
            request("DELETE", "");
            run(node, 100);
        }
        objects.fail();
        system(node, "ACCOUNT.PURGE.A", "");
        node.loop.advance(2 * SECOND);
        node.crash();
        objects.heal();
        run(node, 80);

        assertThat(objects.names()).isEmpty();
        assertThat(node.engine.streams().all()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSweepReportsAMissingObjectUntilItIsBackOrLost(boolean comesBack) {
        String name = objects.names().getFirst();
        byte[] content = objects.contents.remove(name);
        run(node, 3700);

        assertThat(problem(node)).isEqualTo("JetStream stream 'A > S' misses 1 archived objects, such as " + name);
        assertThat(node.hosts.archiveJobs().figures().missingObjects()).isOne();
        assertThat(system(node, "ARCHIVE.LIST", "")
                        .at("/archives/0/missing_objects/0")
                        .asText())
                .isEqualTo(name);
        if (comesBack) {
            objects.contents.put(name, content);
        } else {
            assertThat(lose(node, name)).contains("\"lost\":10");
        }
        run(node, 40);
        assertThat(node.hosts.archiveJobs().problem()).isNull();
    }
}
