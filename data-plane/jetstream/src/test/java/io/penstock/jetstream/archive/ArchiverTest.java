package io.penstock.jetstream.archive;

import static io.penstock.jetstream.ArchiveContents.inObjects;
import static io.penstock.jetstream.ArchiveContents.objectNames;
import static io.penstock.jetstream.ArchiveContents.payload;
import static io.penstock.jetstream.ArchiveContents.readable;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.ArchiveContents;
import io.penstock.jetstream.TestingInternalClient;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.archive.TestingObjects.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node alone uploads, rewrites and deletes objects without losing a message or leaving an object behind. */
class ArchiverTest {
    private static final String BY_AGE = "'metadata':{'penstock.archive_after':'1s'}";

    private TestingSimNode node = new TestingSimNode().withArchive().start();
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();

    private void create(String settings, int messages) {
        assertThat(node.createStream("S", json("'subjects':['s.*']," + settings))
                        .get("error"))
                .isNull();
        publish(messages);
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            long sequence = stream().store().state().lastSequence() + 1;
            assertThat(node.publish(sequence % 4 == 1 ? "s.rare" : "s.common", payload(sequence))
                            .path("seq")
                            .asLong())
                    .isEqualTo(sequence);
        }
    }

    private void archiveTwenty() {
        create(BY_AGE, 20);
        node.runWithCheckpoints(5);
        assertThat(stream().archive().lastSequence()).isEqualTo(20);
    }

    private StreamMachine stream() {
        return node.stream("S").machine();
    }

    private void request(String action, String body) {
        assertThat(node.api("STREAM." + action + ".S", json(body)).get("error")).isNull();
    }

    /** Lets a job freeze its messages, and keeps it from the store until {@link #resumeJobs}. */
    private void delayNextJob() {
        node.loops.remote = delayed::add;
        node.loop.advance(3 * SECOND);
        node.loops.remote = node.loop;
        assertThat(delayed).isNotEmpty();
    }

    private void resumeJobs() {
        delayed.forEach(Runnable::run);
        delayed.clear();
        node.loop.runAll();
    }

    private void assertSettlesWith(int messages) throws IOException {
        node.runWithCheckpoints(80);
        assertThat(node.objects.names()).containsExactlyInAnyOrderElementsOf(objectNames(stream()));
        assertThat(readable(stream())).hasSize(messages);
    }

    private void assertNothingRemains() {
        node.runWithCheckpoints(80);
        assertThat(node.objects.names()).isEmpty();
        assertThat(node.groups())
                .allSatisfy(group -> assertThat(group.streams().all()).isEmpty());
    }

    private ArchiverFigures figures() {
        return node.hosts.archiveJobs().figures();
    }

    @Test
    void aStreamThatFallsSilentOffloadsItsLastSegment() throws IOException {
        archiveTwenty();
        assertThat(node.disk.files()).noneMatch(file -> file.toString().endsWith(".seg"));
        assertThat(stream().archivedBytes()).isEqualTo(stream().store().bytes());
        node.crash();
        assertSettlesWith(20);
    }

    @Test
    void uploadsOnlyOldMessagesAndOnlyWhileTheStreamAsks() throws IOException {
        create("'description':'local'", 5);
        node.runWithCheckpoints(20);
        assertThat(stream().archive().exists()).isFalse();
        publish(5);
        request("UPDATE", "{'name':'S','subjects':['s.*'],'metadata':{'penstock.archive_after':'10s'}}");
        node.runWithCheckpoints(3);
        request("UPDATE", "{'name':'S','subjects':['s.*']}");
        assertSettlesWith(10);
        assertThat(stream().archive().lastSequence()).isEqualTo(5);
    }

    @Test
    void uploadsBySizeNeedNoTimerAndSmallObjectsAreMerged() throws IOException {
        create("'metadata':{'penstock.local_bytes':'1024'}", 300);
        assertThat(stream().store().bytes() - stream().archivedBytes()).isBetween(1L, 1024L);
        assertSettlesWith(300);
        assertThat(node.objects.names()).hasSizeLessThan(20);
    }

    @Test
    void aBacklogIsUploadedInLargeObjectsHoweverSmallTheAllowance() {
        create("'description':'local'", 100);

        request("UPDATE", "{'name':'S','subjects':['s.*'],'metadata':{'penstock.local_bytes':'1024'}}");

        assertThat(stream().store().bytes() - stream().archivedBytes()).isBetween(1L, 1024L);
        assertThat(node.objects.requests(Operation.PUT)).isOne();
    }

    @Test
    void aSlowStreamMakesFewUploads() {
        create(BY_AGE, 0);
        for (int i = 0; i < 400; i++) {
            publish(1);
            node.loop.advance(2 * SECOND);
        }
        assertThat(node.objects.requests(Operation.PUT)).isLessThan(50);
        assertThat(stream().archive().lastSequence()).isGreaterThan(340);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anObjectWhoseCommitGetsNoAnswerSurvivesOnlyIfCommitted(boolean committed) throws IOException {
        create(BY_AGE, 20);
        delayNextJob();
        node.log.hold();
        resumeJobs();
        String uploaded = node.objects.names().getFirst();
        node.log.failPending(new IOException("no answer"), committed);
        node.log.release();
        assertSettlesWith(20);
        assertThat(node.objects.names().contains(uploaded)).isEqualTo(committed);
    }

    @Test
    void objectsOfFailedUploadsAreSwept() throws IOException {
        node.objects.loseAnswers();
        node.objects.fail(Operation.DELETE);
        create(BY_AGE, 20);
        node.runWithCheckpoints(40);
        assertThat(figures().failingStreams()).isOne();
        assertThat(node.objects.names()).hasSizeBetween(2, 20);
        node.objects.heal();
        assertSettlesWith(20);
        assertThat(stream().archive().lastSequence()).isEqualTo(20);
        assertThat(figures().failingStreams()).isZero();
    }

    @Test
    void aSweepSparesAnUploadThatWaitsForAnEarlierOne() throws IOException {
        create("'metadata':{'penstock.local_bytes':'4096'}", 20);
        node.loops.remote = delayed::add;
        while (delayed.isEmpty()) {
            publish(1);
        }
        node.loops.remote = node.loop;
        publish(9);
        long archived = stream().archive().lastSequence();
        request("PURGE", "{'seq':" + (archived + 1) + "}");
        node.runWithCheckpoints(80);
        assertThat(node.objects.names()).hasSize(1);
        assertThat(objectNames(stream())).isEmpty();
        resumeJobs();
        assertSettlesWith((int) stream().store().state().messages());
        assertThat(node.objects.names()).hasSize(2);
    }

    @Test
    void aStreamDeletedDuringARewriteLeavesNothing() {
        archiveTwenty();
        request("MSG.DELETE", "{'seq':3}");
        delayNextJob();
        request("DELETE", "");
        assertNothingRemains();
        resumeJobs();
        assertThat(node.objects.names()).isEmpty();
    }

    @Test
    void aDeletionOutlastsAnOutageAndRestartsWhileTheNameIsReused() throws IOException {
        archiveTwenty();
        node.objects.fail();
        request("DELETE", "");
        node.crash();
        create(BY_AGE, 7);
        node.runWithCheckpoints(70);
        node.crash();
        assertThat(node.api("INFO", "").get("streams").asInt()).isOne();
        node.objects.heal();
        assertSettlesWith(7);
    }

    @Test
    void purgingAnAccountTwiceLeavesNothing() {
        archiveTwenty();
        system("ACCOUNT.PURGE.A", "");
        system("ACCOUNT.PURGE.A", "");
        assertNothingRemains();
    }

    @Test
    void aRangeThatIsRemovedDuringItsUploadStaysRemoved() throws IOException {
        create(BY_AGE + ",'max_msgs':20", 20);
        delayNextJob();
        publish(25);
        resumeJobs();
        assertSettlesWith(20);
        assertThat(inObjects(stream(), node.objects)).isEqualTo(readable(stream()));
    }

    @Test
    void anUploadWhoseOnlyMessageIsErasedLeavesNoObject() throws IOException {
        create(BY_AGE, 1);
        delayNextJob();
        request("MSG.DELETE", "{'seq':1}");
        resumeJobs();
        assertSettlesWith(0);
        assertThat(node.objects.names()).isEmpty();
        assertThat(figures().failures()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"GET", "PUT"})
    void aRewriteThatFailsCommitsNothing(Operation refused) throws IOException {
        archiveTwenty();
        List<String> before = objectNames(stream());
        node.objects.fail(refused);
        request("MSG.DELETE", "{'seq':3}");
        node.runWithCheckpoints(70);
        assertThat(objectNames(stream())).isEqualTo(before);
        assertThat(figures().oldestEraseSeconds()).isGreaterThan(60);
        node.crash();
        node.objects.heal();
        assertSettlesWith(19);
        assertThat(inObjects(stream(), node.objects)).doesNotContain(3L);
        assertThat(figures().oldestEraseSeconds()).isZero();
    }

    @Test
    void anEraseBetweenUploadAndCommitStillReachesTheObject() throws IOException {
        create(BY_AGE, 20);
        delayNextJob();
        node.log.hold();
        node.api("STREAM.MSG.DELETE.S", json("{'seq':3}"));
        resumeJobs();
        node.log.release();
        assertSettlesWith(19);
        assertThat(figures().rewrites()).isOne();
        assertThat(inObjects(stream(), node.objects)).doesNotContain(3L);
    }

    @Test
    void aMostlyDeletedObjectIsRewritten() throws IOException {
        archiveTwenty();
        request("PURGE", "{'filter':'s.common'}");
        assertSettlesWith(5);
        assertThat(inObjects(stream(), node.objects)).hasSize(5);
    }

    @Test
    void garbageWaitsForACheckpoint() throws IOException {
        archiveTwenty();
        request("PURGE", "");
        node.loop.advance(100 * SECOND);
        assertThat(node.objects.requests(Operation.DELETE)).isZero();
        assertSettlesWith(0);
        assertThat(node.objects.names()).isEmpty();
    }

    @Test
    void garbageWaitsForABackup() throws IOException {
        archiveTwenty();
        try (FrozenMessages backup = stream().store().freeze()) {
            request("PURGE", "");
            node.runWithCheckpoints(80);
            assertThat(ArchiveContents.verified(backup::next)).hasSize(20);
        }
        assertSettlesWith(0);
    }

    @Test
    void withoutSyncNothingIsUploadedBeforeTheEpochIsDurable() {
        node = new TestingSimNode().withArchive();
        node.options = node.options.toBuilder().syncAlways(false).build();
        node.start();
        create(BY_AGE, 5);
        node.loop.advance(5 * SECOND);
        assertThat(node.objects.names()).isEmpty();
        node.runWithCheckpoints(3);
        assertThat(stream().archive().lastSequence()).isEqualTo(5);
    }

    @Test
    void powerFailsAtEachStep() throws IOException {
        List<Runnable> steps = List.of(
                this::delayNextJob,
                () -> node.log.hold(),
                this::resumeJobs,
                () -> node.log.release(),
                () -> node.checkpoint(),
                () -> node.checkpoint(),
                () -> request("MSG.DELETE", "{'seq':3}"),
                this::delayNextJob,
                () -> node.log.hold(),
                this::resumeJobs,
                () -> node.log.release(),
                () -> node.checkpoint(),
                () -> node.loop.advance(40 * SECOND));
        for (int done = 1; done <= steps.size(); done++) {
            node = new TestingSimNode().withArchive().start();
            create(BY_AGE, 20);
            for (Runnable step : steps.subList(0, done)) {
                step.run();
                node.loop.runAll();
            }
            int messages = (int) stream().store().state().messages();
            delayed.clear();
            node.crash();
            assertSettlesWith(messages);
            assertThat(inObjects(stream(), node.objects))
                    .as("after step %d", done)
                    .hasSize(messages);
        }
    }

    private JsonNode system(String subject, String body) {
        InternalClient client = new TestingInternalClient("$SYS");
        ((StandaloneCatalog) node.hosts.catalog()).serveSystem(client);
        List<JsonNode> replies = new ArrayList<>();
        client.subscribe("reply", message -> replies.add(TestingSimNode.json(TestingSimNode.Message.of(message))));
        client.publish("$JS.API." + subject, "reply", new byte[0], json(body).getBytes(StandardCharsets.UTF_8));
        node.loop.runAll();
        assertThat(replies).hasSize(1);
        return replies.getFirst();
    }

    @Test
    void onlyTheOperatorDeclaresAnObjectLostAndOnlyAMissingOne() throws IOException {
        archiveTwenty();
        publish(5);
        String name = objectNames(stream()).getFirst();
        String body = "{'object':'" + name + "'}";
        assertThat(system("ARCHIVE.LOSE", body).at("/error/description").asText())
                .contains("exists");
        node.objects.contents.remove(name);
        node.objects.fail();
        assertThat(system("ARCHIVE.LOSE", body).at("/error/description").asText())
                .contains("cannot be listed");
        node.objects.heal();
        node.request("$JS.API.ARCHIVE.LOSE", json(body));
        node.runWithCheckpoints(80);
        assertThat(stream().lost().count()).isZero();

        assertThat(system("ARCHIVE.LOSE", body).get("lost").asInt()).isEqualTo(20);
        assertThat(node.api("STREAM.INFO.S", "").at("/state/lost/msgs")).hasSize(20);
        assertSettlesWith(5);
    }

    @Test
    void theFolderOfAStreamThatCannotBeOpenedIsNotReportedAsUnknown() {
        archiveTwenty();
        node.disk.files().stream()
                .filter(file -> file.getFileName().toString().startsWith("manifest"))
                .forEach(file -> node.disk.overwrite(file, new byte[100]));
        node.crash();

        JsonNode list = system("ARCHIVE.LIST", "");

        assertThat(list.get("unknown")).isEmpty();
        assertThat(list.path("incomplete").asBoolean()).isTrue();
    }

    @Test
    void unknownFoldersAreReportedAndKept() {
        archiveTwenty();
        node.objects.contents.put("other/1-0-00000000", new byte[1]);
        JsonNode list = system("ARCHIVE.LIST", "");
        assertThat(list.at("/archives/0/stream").asText()).isEqualTo("S");
        assertThat(list.get("unknown")).hasToString("[\"other/\"]");
        request("DELETE", "");
        node.runWithCheckpoints(80);
        assertThat(node.objects.names()).containsExactly("other/1-0-00000000");
    }
}
