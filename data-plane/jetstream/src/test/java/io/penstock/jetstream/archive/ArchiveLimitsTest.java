package io.penstock.jetstream.archive;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JsException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which streams may archive, and how their bytes count towards limits. In virtual time. */
class ArchiveLimitsTest {
    /** A message on the subject S then counts for 1,000 bytes. */
    private static final String PAYLOAD = "x".repeat(969);

    private static final String TEN_MESSAGES = "\"metadata\":{\"penstock.local_bytes\":\"10kB\"}";

    private final TestingSimNode node = new TestingSimNode().withArchive();

    private static JetStreamLimits plan(long storage, long archive) {
        return new JetStreamLimits(-1, storage, -1, -1, -1, -1, -1, false, Map.of())
                .withPlan(true, Restriction.NONE)
                .withArchive(archive);
    }

    private void start(JetStreamLimits limits, String stream) {
        node.limits = limits;
        assertThat(error(node.start().createStream("S", stream))).isZero();
    }

    private JsonNode update(String settings) {
        return node.api("STREAM.UPDATE.S", "{\"name\":\"S\"," + settings + "}");
    }

    /** Publishes one message after the other, and returns the first refusal or the last acknowledgement. */
    private JsonNode publish(int count) {
        JsonNode answer = null;
        for (int i = 0; i < count && (answer == null || error(answer) == 0); i++) {
            TestingSimNode.Inbox inbox = send(1);
            for (int step = 0; step < 50 && inbox.messages.isEmpty(); step++) {
                node.loop.advance(SECOND / 10);
            }
            answer = TestingSimNode.json(inbox.messages.getFirst());
        }
        return answer;
    }

    private TestingSimNode.Inbox send(int count) {
        TestingSimNode.Inbox inbox = node.inbox();
        for (int i = 0; i < count; i++) {
            node.send("S", inbox.subject, PAYLOAD);
        }
        node.loop.runAll();
        return inbox;
    }

    private long state(String field) {
        return node.api("STREAM.INFO.S", "").requiredAt("/state/" + field).asLong();
    }

    private static void refused(JsonNode answer, int code, String text) {
        assertThat(answer.at("/error/description").asText()).contains(text);
        assertThat(error(answer)).isEqualTo(code);
    }

    @Test
    void settingsThatCannotWorkAreRefusedByName() {
        start(plan(-1, 0), "");
        refused(update("\"metadata\":{\"penstock.archive_after\":\"soon\"}"), 10052, "penstock.archive_after must");
        refused(update(TEN_MESSAGES), 10052, "archive_bytes limit is 0");
        refused(node.createStream("T", TEN_MESSAGES + ",\"storage\":\"memory\""), 10052, "memory storage");
        for (String setting : List.of("allow_msg_counter", "allow_msg_schedules")) {
            refused(node.createStream("T", TEN_MESSAGES + ",\"" + setting + "\":true"), 10052, setting);
        }
        refused(new TestingSimNode().start().createStream("T", TEN_MESSAGES), 10052, "jetstream.archive");
        assertThat(node.api("STREAM.INFO.S", "").toString() + node.api("INFO", ""))
                .doesNotContain("archived_bytes", "local_bytes");
    }

    @Test
    void aStreamThatArchivesCanBeCreatedAgainAndEditedAfterItsAccountLostTheArchive() {
        start(plan(-1, -1), TEN_MESSAGES);
        node.hosts.enable("A", node.client, plan(-1, 0));
        assertThat(node.createStream("S", "").at("/config/metadata").toString()).contains("10kB");
        assertThat(error(update(TEN_MESSAGES + ",\"max_msgs\":5"))).isZero();
    }

    @Test
    void deleteMarkersPassAFullArchive() {
        node.limits = plan(-1, 5000);
        node.start();
        String settings = TEN_MESSAGES + ",\"allow_rollup_hdrs\":true,\"max_msgs_per_subject\":5,\"subjects\":";
        node.createStream("OBJ_b", settings + "[\"o.*\"]");
        node.createStream("KV_b", settings + "[\"k.*\"]");
        for (String prefix : List.of("o.", "k.")) {
            for (int i = 0; i < 40; i++) {
                node.publish(prefix + i, PAYLOAD);
            }
            refused(node.publish(prefix + 1, "more"), 10047, "archive_bytes limit is reached");
        }

        assertThat(error(node.publish("k.1", "", "KV-Operation", "DEL"))).isZero();
        refused(node.publish("k.new", "", "KV-Operation", "DEL"), 10047, "archive_bytes limit is reached");
        assertThat(error(node.publish("o.1", "{\"deleted\":true}", "Nats-Rollup", "sub")))
                .isZero();
    }

    @Test
    void aSlowUploadDelaysPublishesAndRefusesNone() {
        start(plan(-1, -1), TEN_MESSAGES);
        node.loops.remote = task -> {
            var _ = node.loop.schedule(5 * SECOND, task);
        };
        publish(20);
        TestingSimNode.Inbox waiting = send(4);
        assertThat(waiting.messages).isEmpty();
        node.loop.advance(20 * SECOND);

        assertThat(waiting.messages).hasSize(4);
        assertThat(state("messages")).isEqualTo(24);
    }

    @Test
    void publishesWithoutAReplyAreCountedWhenAHangingUploadRefusesThem() {
        start(plan(-1, -1), TEN_MESSAGES);
        node.loops.remote = task -> {
            var _ = node.loop.schedule(31 * SECOND, task);
        };
        for (int i = 0; i < 30; i++) {
            node.send("S", null, PAYLOAD);
            node.loop.runAll();
        }
        node.loop.advance(40 * SECOND);

        assertThat(state("messages")).isEqualTo(20);
        assertThat(node.api("STREAM.STATUS.S", "").get("refused_without_reply").asInt())
                .isEqualTo(10);
    }

    @Test
    void aStreamOutgrowsItsNodeAndItsAccountsStorage() {
        node.options = node.options.toBuilder().maxStorage(60_000).build();
        start(plan(60_000, 1_000_000), TEN_MESSAGES + ",\"max_bytes\":500000");

        assertThat(publish(150).path("seq").asInt()).isEqualTo(150);
        node.loop.advance(5 * SECOND);

        assertThat(state("bytes")).isEqualTo(150_000);
        JsonNode account = node.api("INFO", "");
        assertThat(account.path("archived_bytes").asLong())
                .isEqualTo(state("archived_bytes"))
                .isGreaterThan(130_000);
        assertThat(account.path("storage").asLong()).isEqualTo(state("local_bytes"));
        assertThat(account.path("max_archived_bytes").asLong()).isEqualTo(1_000_000);
        refused(update("\"max_bytes\":500000"), 10047, "lower max_bytes");
        node.api("STREAM.DELETE.S", "");
        assertThat(node.api("INFO", "").has("archived_bytes")).isFalse();
    }

    @Test
    void maxBytesDoesNotExemptAnArchivedStreamFromThePool() {
        start(plan(5_500, -1), "\"metadata\":{\"penstock.archive_after\":\"7d\"},\"max_bytes\":500000");
        assertThat(error(publish(10))).isEqualTo(10002);
        assertThat(state("messages")).isEqualTo(5);
    }

    @Test
    void anOutageStopsPublishersAtTwiceTheAllowanceUntilUploadsResume() {
        start(plan(-1, -1), TEN_MESSAGES);
        node.objects.fail();

        refused(publish(30), 10047, "uploads to the archive have stalled");
        assertThat(state("bytes")).isEqualTo(20_000);
        assertThat(error(node.publish("S", "refused without waiting"))).isEqualTo(10047);

        node.objects.heal();
        node.runWithCheckpoints(40);
        assertThat(publish(30).path("seq").asInt()).isEqualTo(50);
    }

    @Test
    void waitingPublishesKeepTheirOrderWhenTheAllowanceIsRemoved() {
        start(plan(100_000, -1), TEN_MESSAGES);
        node.objects.fail();
        publish(20);
        TestingSimNode.Inbox early = send(3);
        assertThat(early.messages).isEmpty();

        update("\"metadata\":{}");

        assertThat(publish(1).path("seq").asInt()).isEqualTo(24);
        assertThat(early.messages).hasSize(3);
    }

    @Test
    void aLargeStreamThatOptsInGoesOnTakingMessages() {
        start(plan(-1, -1), "");
        node.objects.fail();
        publish(100);
        update(TEN_MESSAGES);

        assertThat(error(publish(30))).isEqualTo(10047);
        assertThat(state("messages")).isEqualTo(110);
    }

    @Test
    void uploadsStopAtTheAccountsLimitUntilMessagesAreDeleted() {
        start(plan(-1, 30_000), TEN_MESSAGES);

        refused(publish(100), 10047, "archive_bytes limit is reached");
        assertThat(state("archived_bytes")).isBetween(30_000L, 50_000L);

        node.api("STREAM.PURGE.S", "");
        assertThat(error(publish(40))).isZero();
    }

    @Test
    void everyNodeCountsTheArchivedBytesOnce() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(3);
        String settings = "\"max_bytes\":1000000000000000,\"metadata\":{\"penstock.local_bytes\":\"1KiB\"}";
        cluster.limit(plan(100_000, 1_000_000));
        assertThat(error(cluster.create("S", 3, settings))).isZero();
        for (int i = 0; i < 40; i++) {
            assertThat(cluster.store("S.a")).isZero();
        }
        cluster.nodes.run(5 * SECOND);

        long archived = cluster.info("S").at("/state/archived_bytes").asLong();
        assertThat(cluster.api("INFO", "").path("archived_bytes").asLong())
                .isPositive()
                .isEqualTo(archived);
        assertThat(cluster.members.values())
                .map(member -> Resources.archiveRoom(
                        member.host.hosts().control().account("A").context()))
                .containsOnly(1_000_000 - archived);
    }

    @Test
    void archivedBytesCountOverAllRegions() {
        TestingRegions regions = new TestingRegions("east", "west");
        regions.limit(plan(-1, 1_000));
        regions.get(1).a.stream("W", "");
        regions.get(1).hosts.accounts().get("A").ledger().addArchived(700);
        regions.run(5 * SECOND);

        TestingRegions.Region east = regions.get(0);
        assertThat(east.a.ok("INFO", "").path("archived_bytes").asLong()).isEqualTo(700);
        assertThat(Resources.archiveRoom(east.hosts.control().account("A").context()))
                .isEqualTo(300);
    }

    @Test
    void aRestoreNeedsStorageOnlyForWhatTheArchiveCannotTake() {
        start(plan(20_000, 100_000), TEN_MESSAGES);
        StreamLeader stream = node.stream("S");

        Resources.checkRestore(stream.account(), stream.machine().config(), 120_000);
        assertThatThrownBy(() -> Resources.checkRestore(
                        stream.account(), stream.machine().config(), 120_001))
                .isInstanceOf(JsException.class);
    }
}
