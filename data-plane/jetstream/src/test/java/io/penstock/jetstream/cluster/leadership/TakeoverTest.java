package io.penstock.jetstream.cluster.leadership;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.host.HostedGroup;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new leader starts the streams of its group over several turns. In virtual time. */
class TakeoverTest {
    private static final int STREAMS = 330;

    private final TestingMembers cluster = new TestingMembers(1, 3, 3, "");
    private String group;
    private int inGroup;

    @BeforeEach
    void crashALeader() {
        cluster.awaitGroups(3);
        for (int i = 0; i < STREAMS; i++) {
            assertThat(error(cluster.create("S" + i, 3, ""))).isZero();
        }
        group = cluster.info("S0").at("/cluster/raft_group").asText();
        inGroup = led();
        assertThat(inGroup).isGreaterThan(100);
        cluster.crash(cluster.nodes.leader(group), false);
    }

    private List<HostedGroup> replicas() {
        return cluster.members.values().stream()
                .map(member -> member.host.hosts().groups().replica(group))
                .toList();
    }

    private int led() {
        return replicas().stream()
                .mapToInt(replica -> replica.leaders().led().size())
                .sum();
    }

    private boolean reportedAsLed() {
        return cluster.members.values().stream()
                .anyMatch(member -> member.host.hosts().groups().leads(group));
    }

    @Test
    void eachTurnStartsFewStreamsAndTheGroupCountsAsLedOnlyAfterTheLast() {
        List<Integer> counts = new ArrayList<>(List.of(0));
        cluster.nodes.runUntil(
                () -> {
                    counts.add(led());
                    return reportedAsLed();
                },
                60 * SECOND);

        assertThat(counts.getLast()).isEqualTo(inGroup);
        for (int i = 1; i < counts.size(); i++) {
            assertThat(counts.get(i) - counts.get(i - 1)).isBetween(0, 32);
        }
        assertThat(cluster.store("S0.a")).isZero();
    }

    @Test
    void aLeaderThatIsDeposedHalfwayKeepsNoStreamAndTheNextStartsThemAll() {
        String crashed = List.of("n1", "n2", "n3").stream()
                .filter(name -> !cluster.members.containsKey(name))
                .findFirst()
                .orElseThrow();
        cluster.nodes.runUntil(() -> led() > 0, 60 * SECOND);
        assertThat(led()).isLessThan(inGroup);
        String leader = cluster.nodes.leader(group);
        TestingMembers.Member deposed = cluster.members.get(leader);
        HostedGroup replica = deposed.host.hosts().groups().replica(group);
        deposed.loops.stall(replica.context().loopContext().index(), 20 * SECOND);
        cluster.isolate(leader);
        cluster.restart(crashed);

        cluster.nodes.run(40 * SECOND);

        assertThat(replica.leaders().led()).isEmpty();
        assertThat(led()).isEqualTo(inGroup);
        assertThat(cluster.store("S0.a")).isZero();
    }
}
