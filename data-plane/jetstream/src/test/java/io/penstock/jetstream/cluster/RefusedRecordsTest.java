package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.group.GroupApplier;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.metrics.RecoveryCheck;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group does what the metadata says although its log refused the first record; in virtual time. */
class RefusedRecordsTest {
    private final TestingMembers cluster = new TestingMembers(86, 3, 3, "az:").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.nodes.run(5 * SECOND);
    }

    private List<HostedGroup> soloGroups() {
        return cluster.members.values().stream()
                .flatMap(member -> member.host.groups().stream())
                .filter(group -> !group.replicated())
                .toList();
    }

    private List<StreamMachine> soloStreams() {
        return soloGroups().stream()
                .flatMap(group -> group.streams().all().stream())
                .toList();
    }

    /** A solo log announces these roles when its disk fills up and when it has room again. */
    private void diskFull(boolean full) {
        for (HostedGroup group : soloGroups()) {
            GroupApplier applier = (GroupApplier) group.context();
            applier.loop()
                    .execute(() -> applier.roleChanged(
                            full ? Role.CANDIDATE : Role.LEADER, group.log().leader(), 1));
        }
        cluster.nodes.run(SECOND / 1000);
    }

    @Test
    void aDeletedStreamIsRemoved() {
        cluster.create("S", 1, "");
        diskFull(true);
        cluster.api("STREAM.DELETE.S", "");
        cluster.nodes.run(10 * SECOND);
        assertThat(soloStreams()).hasSize(1);

        diskFull(false);

        cluster.nodes.pollUntil(() -> soloStreams().isEmpty(), 30 * SECOND);
    }

    @Test
    void anAssignedStreamIsCreated() {
        diskFull(true);
        cluster.create("S", 1, "");
        assertThat(soloStreams()).isEmpty();

        diskFull(false);

        cluster.nodes.pollUntil(() -> soloStreams().size() == 1, 30 * SECOND);
    }

    @Test
    void anUpdateIsApplied() {
        cluster.create("S", 1, "");
        diskFull(true);
        cluster.update("S", 1, "other", "");
        assertThat(soloStreams().getFirst().config().subjects()).containsExactly("S.>");

        diskFull(false);

        cluster.nodes.pollUntil(
                () -> soloStreams().getFirst().config().subjects().contains("other"), 30 * SECOND);
    }

    @Test
    void aMoveReachesItsTarget() {
        cluster.create("S", 3, "");
        assertThat(cluster.store("S.a")).isZero();
        diskFull(true);
        cluster.update("S", 1, "S.>", "");
        cluster.nodes.run(SECOND);
        assertThat(soloStreams()).isEmpty();

        diskFull(false);

        cluster.nodes.pollUntil(() -> replicas() == 1, 30 * SECOND);
        assertThat(cluster.info("S").at("/state/messages").asInt()).isOne();
    }

    @Test
    void aStreamThatHasMovedLeavesItsSource() {
        cluster.create("S", 1, "");
        cluster.client.publish(
                "$JS.API.STREAM.UPDATE.S",
                "_INBOX.unheard",
                new byte[0],
                "{\"name\":\"S\",\"subjects\":[\"S.>\"],\"num_replicas\":3}".getBytes(StandardCharsets.UTF_8));
        cluster.nodes.runUntil(() -> replicas() == 3, 30 * SECOND);
        diskFull(true);
        cluster.nodes.run(10 * SECOND);
        assertThat(soloStreams()).hasSize(1);

        diskFull(false);

        cluster.nodes.pollUntil(() -> soloStreams().isEmpty(), 30 * SECOND);
    }

    @Test
    void changesThatSucceedCountAsNoFinding() {
        long before = RecoveryCheck.MOVE.found();

        cluster.create("S", 1, "");
        for (int replicas : new int[] {3, 1}) {
            cluster.update("S", replicas, "S.>", "");
            cluster.nodes.run(10 * SECOND);
        }
        cluster.api("STREAM.DELETE.S", "");
        cluster.nodes.run(10 * SECOND);

        assertThat(RecoveryCheck.MOVE.found()).isEqualTo(before);
    }

    private int replicas() {
        return cluster.members.get("n1").cluster.reports().replicas("A", "S").size();
    }
}
