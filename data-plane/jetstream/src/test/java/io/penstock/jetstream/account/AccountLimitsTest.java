package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMembers.Member;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an account may have in a cluster: of all replicas, or of a tier; for publishes, and for what is restored. */
class AccountLimitsTest {
    private final TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
    }

    private static JetStreamLimits storage(long bytes, Map<String, JetStreamLimits> tiers) {
        return new JetStreamLimits(-1, bytes, -1, -1, -1, -1, -1, false, tiers);
    }

    private void create(String name, int replicas) {
        JsonNode made = cluster.create(name, replicas, "");
        assertThat(made.path("error").isMissingNode()).as(String.valueOf(made)).isTrue();
    }

    private int fill(String subject) {
        return cluster.fill(subject, 10002);
    }

    @Test
    void withoutTiersEachReplicaCounts() {
        cluster.limit(storage(9_000, Map.of()));
        create("R3", 3);
        create("R2", 2);
        int stored = fill("R3.a");
        long bytes = cluster.api("STREAM.INFO.R3", "").at("/state/bytes").asLong();
        assertThat(bytes * 3).isBetween(8_000L, 9_000L);
        // The other nodes hear of it.
        cluster.nodes.run(5 * SECOND);
        assertThat(cluster.api("INFO", "").at("/storage").asLong()).isEqualTo(bytes * 3);
        assertThat(fill("R2.a")).isLessThan(stored / 2);
    }

    @Test
    void aTierCountsItsOwnStreamsOnce() {
        cluster.limit(storage(-1, Map.of("R2", storage(3_000, Map.of()), "R3", storage(3_000, Map.of()))));
        create("R3", 3);
        create("R2", 2);
        int stored = fill("R3.a");
        cluster.nodes.run(5 * SECOND);
        assertThat(fill("R2.a")).isEqualTo(stored);
    }

    @Test
    void whoNamesNoNumberOfReplicasGetsTheAccountsAndChangesNoStreamThatIsThere() {
        assertThat(replicas("STREAM.CREATE.OLD", "{\"name\":\"OLD\"}")).isEqualTo(1);

        cluster.limit(new JetStreamLimits(-1, -1, -1, -1, -1, -1, -1, false, Map.of(), 3));

        assertThat(replicas("STREAM.CREATE.NEW", "{\"name\":\"NEW\"}")).isEqualTo(3);
        assertThat(replicas("STREAM.UPDATE.NEW", "{\"name\":\"NEW\",\"max_msgs\":5}"))
                .isEqualTo(3);
        assertThat(replicas("STREAM.CREATE.OLD", "{\"name\":\"OLD\"}")).isEqualTo(1);
        assertThat(replicas("STREAM.CREATE.ONE", "{\"name\":\"ONE\",\"num_replicas\":1}"))
                .isEqualTo(1);
    }

    private int replicas(String request, String body) {
        JsonNode answer = cluster.api(request, body);
        assertThat(error(answer)).as(String.valueOf(answer)).isZero();
        return answer.at("/cluster/replicas").size() + 1;
    }

    private static JetStreamLimits counts(int streams, int consumers) {
        return new JetStreamLimits(-1, 3_000, streams, consumers, -1, -1, -1, false, Map.of());
    }

    @Test
    void anAccountWithOneTierHasAllItsConsumersUnderIt() {
        cluster.limit(storage(-1, Map.of("R3", counts(-1, 2))));
        create("S", 3);
        assertThat(error(cluster.createConsumer("S", "a", ""))).isZero();
        assertThat(error(cluster.createConsumer("S", "b", "\"num_replicas\":1")))
                .isZero();
        assertThat(error(cluster.createConsumer("S", "c", ""))).isEqualTo(10026);
    }

    @Test
    void tiersCountTheirConsumersApart() {
        cluster.limit(storage(-1, Map.of("R1", counts(-1, 2), "R3", counts(-1, 3))));
        create("S", 3);
        for (int i = 0; i < 3; i++) {
            assertThat(error(cluster.createConsumer("S", "three" + i, ""))).isZero();
        }
        for (int i = 0; i < 2; i++) {
            assertThat(error(cluster.createConsumer("S", "one" + i, "\"num_replicas\":1")))
                    .isZero();
        }
        assertThat(error(cluster.createConsumer("S", "more", ""))).isEqualTo(10026);
        assertThat(error(cluster.createConsumer("S", "more", "\"num_replicas\":1")))
                .isEqualTo(10026);
    }

    @Test
    void scalingPassesNoLimitOfTheOtherTier() {
        cluster.limit(storage(-1, Map.of("R1", counts(-1, -1), "R3", counts(1, -1))));
        create("S", 1);
        assertThat(error(cluster.update("S", 2, "S.>", ""))).isEqualTo(10120);
        assertThat(error(cluster.update("S", 3, "S.>", "\"max_bytes\":3001"))).isEqualTo(10047);
        create("T", 3);
        assertThat(error(cluster.update("S", 3, "S.>", ""))).isEqualTo(10027);
        assertThat(cluster.info("S").at("/config/num_replicas").asInt()).isOne();
        assertThat(error(cluster.update("T", 3, "other.>", ""))).isZero();
        cluster.api("STREAM.DELETE.T", "");
        assertThat(error(cluster.update("S", 3, "S.>", ""))).isZero();
    }

    private void refuses(StreamConfig config, long bytes, boolean refused) {
        Member leader = cluster.metaLeader();
        HostedAccount account = leader.host.hosts().control().account("A");
        if (refused) {
            assertThatThrownBy(() -> Resources.checkRestore(account.context(), config, bytes))
                    .isInstanceOfSatisfying(
                            JsException.class,
                            e -> assertThat(e.error().errCode()).isEqualTo(10047));
        } else {
            Resources.checkRestore(account.context(), config, bytes);
        }
    }

    @Test
    void whatIsRestoredCountsAsWhatIsPublished() {
        StreamConfig one = StreamConfig.builder().name("S").numReplicas(1).build();
        StreamConfig three = one.toBuilder().numReplicas(3).build();
        cluster.limit(storage(9_000, Map.of()));
        refuses(one, 9_000, false);
        refuses(one, 9_001, true);
        refuses(three, 3_000, false);
        refuses(three, 3_001, true);
        cluster.limit(storage(-1, Map.of("R1", storage(3_000, Map.of()), "R3", storage(5_000, Map.of()))));
        refuses(one, 3_001, true);
        refuses(three, 5_000, false);
        refuses(three, 5_001, true);
        create("R3", 3);
        cluster.store("R3.a");
        cluster.nodes.run(5 * SECOND);
        refuses(one, 3_000, false);
        refuses(three, 5_000, true);
    }

    private int restore(String name, int replicas, String more) {
        Message answer = cluster.request(
                cluster.router,
                5 * SECOND,
                "$JS.API.STREAM.RESTORE." + name,
                "{\"config\":{\"name\":\"" + name + "\",\"subjects\":[\"" + name + ".>\"],\"num_replicas\":" + replicas
                        + more + "},\"state\":{}}");
        JsonNode json = TestingSimNode.json(answer);
        assertThat(json.at("/type").asText()).endsWith("stream_restore_response");
        assertThat(json.at("/deliver_subject").asText("none")).isEmpty();
        return json.at("/error/err_code").asInt();
    }

    @Test
    void aRestoreIsRefusedAtItsBeginningWhereThatIsKnown() {
        create("S", 3);
        assertThat(restore("S", 3, "")).isEqualTo(10130);
        assertThat(restore("T", 5, "")).isEqualTo(10005);
        assertThat(restore("T", 3, ",\"placement\":{\"tags\":[\"none\"]}")).isEqualTo(10005);
        cluster.limit(storage(9_000, Map.of()));
        assertThat(restore("T", 1, ",\"max_bytes\":9001")).isEqualTo(10047);
        assertThat(restore("T", 3, ",\"max_bytes\":3001")).isEqualTo(10047);
        cluster.limit(storage(-1, Map.of("R1", storage(-1, Map.of()))));
        assertThat(restore("T", 3, "")).isEqualTo(10120);
        cluster.limit(new JetStreamLimits(-1, -1, 1, -1, -1, -1, -1, false, Map.of()));
        assertThat(restore("T", 1, "")).isEqualTo(10027);
        assertThat(cluster.api("STREAM.NAMES", "{}").at("/total").asInt()).isEqualTo(1);
    }

    @Test
    void nothingIsRestoredWhileTheMetadataHasNoLeader() {
        String leader = cluster.metaLeader().name;
        // Past the time in which a new node keeps silent.
        cluster.nodes.run(30 * SECOND);
        cluster.members.keySet().stream()
                .filter(name -> !name.equals(leader))
                .toList()
                .forEach(name -> cluster.crash(name, false));
        cluster.nodes.run(30 * SECOND);
        assertThat(restore("T", 1, "")).isEqualTo(10008);
    }
}
