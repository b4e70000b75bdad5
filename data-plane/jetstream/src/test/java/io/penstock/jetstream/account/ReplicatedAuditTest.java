package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static io.penstock.jetstream.account.UnconfirmedEvents.FIRST_PAUSE_NANOS;
import static io.penstock.jetstream.account.UnconfirmedEvents.LOOK_NANOS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.OptionalStateTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit events of changes that three nodes apply. */
class ReplicatedAuditTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final TestingMembers c = new TestingMembers(3, 3, 3, "").withSoloStreams();

    /** The node of each write of a spool. */
    private final List<String> writes = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path staging) {
        c.staging = staging;
        c.limitsAtStart = TestingSimNode.UNLIMITED.withPolicy(1, true);
        NODES.forEach(this::restart);
        c.awaitGroups(3);
        c.nodes.run(6 * SECOND);
        c.create("S", 3, "");
        c.create("DEAD", 3, "");
        c.publish("S.1", "x", "1");
        change(
                "CONSUMER.CREATE.S.d",
                "{'stream_name':'S','config':{'durable_name':'d','ack_policy':'explicit',"
                        + "'metadata':{'penstock.dead_letter_subject':'DEAD.d'}}}");
        c.nodes.run(SECOND);
        c.router.confirmAuditEvents();
        c.nodes.run(SECOND);
        c.router.systemEvents.clear();
        writes.clear();
    }

    private void restart(String node) {
        c.crash(node, true);
        c.restart(node);
        accounts(node).keepAuditEvents(new AuditFile(c.disks.get(node), Path.of("/")), write -> {
            writes.add(node);
            c.nodes.loop(node).execute(write);
        });
    }

    private void change(String subject, String body) {
        assertThat(c.api(subject, body.replace('\'', '"')).get("error")).isNull();
    }

    private Accounts accounts(String node) {
        return c.members.get(node).host.hosts().accounts();
    }

    /** After checkpoints, all nodes lose power and one its disk. Then account-service returns. */
    private void loseDiskOf(String lost) {
        c.runWithCheckpoints(3);
        c.crash(lost, true);
        c.wipe(lost);
        NODES.stream().filter(node -> !node.equals(lost)).forEach(this::restart);
        c.nodes.run(5 * SECOND);
        c.router.hearsSystemEvents = _ -> true;
        c.nodes.run(5 * SECOND);
    }

    /** What the audit log shows, which takes each id once. */
    private List<String> audited() {
        return c.router.systemEvents.stream()
                .map(TestingSimNode::json)
                .map(e -> List.of(
                        e.path("id").asText(),
                        e.path("action").asText() + " " + e.path("stream").asText()
                                + e.path("consumer").asText() + " by "
                                + e.at("/client/user").asText()))
                .distinct()
                .map(List::getLast)
                .toList();
    }

    @Test
    void theEventsOfAStreamsLogOutlastItsLeadersDiskWhileAccountServiceIsAway() {
        c.router.hearsSystemEvents = _ -> false;
        change("STREAM.MSG.DELETE.S", "{'seq':1}");
        change("STREAM.PURGE.S", "");
        change("CONSUMER.CREATE.S.e", "{'stream_name':'S','config':{'durable_name':'e'}}");
        change("CONSUMER.PAUSE.S.e", "{'pause_until':'2100-01-01T00:00:00Z'}");
        change("CONSUMER.RESET.S.e", "");
        change("CONSUMER.DELETE.S.e", "");
        change("CONSUMER.REDRIVE.S.d", "{'all':true}");

        loseDiskOf(c.leader("S"));

        assertThat(audited())
                .containsExactly(
                        "stream.message_delete S by u",
                        "stream.purge S by u",
                        "consumer.create Se by u",
                        "consumer.update Se by u",
                        "consumer.update Se by u",
                        "consumer.delete Se by u",
                        "consumer.update Sd by u");
    }

    @Test
    void theEventsOfTheMetadataOutlastItsLeadersDiskWhileAccountServiceIsAway() {
        c.router.hearsSystemEvents = _ -> false;
        change("STREAM.CREATE.T", "{'name':'T','num_replicas':1}");
        change("STREAM.UPDATE.S", "{'name':'S','num_replicas':3}");
        change("STREAM.DELETE.S", "");

        loseDiskOf(c.metaLeader().name);

        assertThat(audited()).containsExactly("stream.create T by u", "stream.update S by u", "stream.delete S by u");
    }

    @Test
    void theEventOfARestoreOutlastsTheLeadersDisk() throws InterruptedException {
        TestingSimNode original = new TestingSimNode().start();
        original.createStream("R", "");
        byte[] backup = OptionalStateTest.backUp(original, "R");
        BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
        BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
        c.members.values().forEach(member -> member.loops.fromOtherThreads = steps::add);
        c.client.subscribe("restoring", answer -> answers.add(Message.of(answer)));
        c.router.hearsSystemEvents = _ -> false;

        String config = "{\"config\":{\"name\":\"R\",\"num_replicas\":3},\"state\":{}}";
        c.client.publish("$JS.API.STREAM.RESTORE.R", "restoring", Headers.NONE, config.getBytes(UTF_8));
        String chunks = answer(answers, steps).path("deliver_subject").asText();
        c.client.publish(chunks, "restoring", Headers.NONE, backup);
        // The restore's thread confirms through the router, so the cluster must rest.
        assertThat(answers.poll(1, TimeUnit.MINUTES)).isNotNull();
        c.client.publish(chunks, "restoring", Headers.NONE, new byte[0]);
        assertThat(error(answer(answers, steps))).isZero();
        loseDiskOf(c.metaLeader().name);

        assertThat(audited()).containsExactly("stream.restore R by u");
    }

    private JsonNode answer(BlockingQueue<Message> answers, BlockingQueue<Runnable> steps) throws InterruptedException {
        for (int i = 0; i < 60_000 && answers.isEmpty(); i++) {
            Runnable step = steps.poll(1, TimeUnit.MILLISECONDS);
            if (step != null) {
                step.run();
            }
            c.nodes.run(SECOND / 1000);
        }
        return TestingSimNode.json(answers.remove());
    }

    @Test
    void anEventThatWasHeardAndNeverStoredOutlastsTheLeadersDisk() {
        String leader = c.leader("S");
        c.api("STREAM.PURGE.S", "");
        c.nodes.run(LOOK_NANOS + SECOND);
        c.router.systemEvents.clear();

        loseDiskOf(leader);

        assertThat(audited()).containsExactly("stream.purge S by u");
    }

    @Test
    void followersThatKeepRunningRepeatALostLeadersEventUntilItIsConfirmed() {
        String leader = c.leader("S");
        c.router.hearsSystemEvents = node -> !node.equals(leader);
        c.api("STREAM.PURGE.S", "");
        c.crash(leader, true);
        c.wipe(leader);
        c.nodes.run(4 * FIRST_PAUSE_NANOS);

        assertThat(audited()).containsExactly("stream.purge S by u");
        assertThat(c.router.systemEvents).hasSize(2);
    }

    @Test
    void followersNeitherSendNorWriteAnEventThatIsConfirmedInTime() {
        c.nodes.run(LOOK_NANOS);
        String leader = c.leader("S");
        c.api("STREAM.PURGE.S", "");
        c.nodes.run(SECOND);
        c.router.confirmAuditEvents();
        c.nodes.run(2 * FIRST_PAUSE_NANOS);

        assertThat(c.router.systemEvents).hasSize(1);
        assertThat(writes).containsOnly(leader);
    }

    @Test
    void afterAnAbsenceOnlyTheLeaderSendsWhatHasWaited() {
        c.router.hearsSystemEvents = _ -> false;
        c.api("STREAM.PURGE.S", "");
        c.nodes.run(2 * FIRST_PAUSE_NANOS);
        c.router.hearsSystemEvents = _ -> true;
        c.nodes.run(LOOK_NANOS + SECOND);
        c.router.confirmAuditEvents();
        c.nodes.run(2 * FIRST_PAUSE_NANOS);

        assertThat(c.router.systemEvents).hasSize(1);
        assertThat(c.disks.values()).noneMatch(disk -> disk.files().contains(Path.of("/audit-events")));
    }

    @Test
    void aFollowerKeepsABoundedNumberOfEachKind() {
        String leader = c.leader("S");
        c.router.hearsSystemEvents = _ -> false;
        for (int i = 0; i <= AuditOutbox.MAX_EVENTS_OF_A_KIND; i++) {
            c.api("CONSUMER.PAUSE.S.d", "");
        }
        c.api("STREAM.PURGE.S", "");

        loseDiskOf(leader);

        assertThat(audited()).hasSize(AuditOutbox.MAX_EVENTS_OF_A_KIND + 1).endsWith("stream.purge S by u");
    }

    @Test
    void theFollowersOfAnAccountThatIsNotManagedKeepNothing() {
        c.limitsAtStart = TestingSimNode.UNLIMITED;
        c.limit(TestingSimNode.UNLIMITED);
        c.api("STREAM.PURGE.S", "");
        String leader = c.leader("S");
        restart(NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow());
        c.nodes.run(2 * FIRST_PAUSE_NANOS);

        assertThat(c.router.systemEvents).hasSize(1);
        assertThat(writes).isEmpty();
    }
}
