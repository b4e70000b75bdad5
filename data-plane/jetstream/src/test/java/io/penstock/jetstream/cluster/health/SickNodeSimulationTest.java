package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Answers;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.storage.disk.WatchedDisk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes in virtual time whose measurements are given. They exchange real reports and act on them, except that the simulated
 * engine does not resign; {@code SickLeaderTest} and {@code SickNodeWireTest} cover that.
 */
@Tag("generated")
class SickNodeSimulationTest {
    private static final long MILLI = 1_000_000;
    private static final int SEEDS = 20;

    /** A node's disk. While it hangs, the wait begins with the first call, which on an idle node is a probe. */
    private static final class TestingVitals {
        private long probeMillis = 2;
        private long bytesPerStep;
        private boolean hangs;
        private boolean called;
        private long waited;
        private long work;
        private long now;

        void step(NodeHealth health) {
            now += NodeHealth.STEP_MILLIS;
            waited = hangs && called ? waited + NodeHealth.STEP_MILLIS : 0;
            work += hangs ? 0 : bytesPerStep;
            boolean probes = health.step(now, new Vitals(new WatchedDisk.Sample(waited, 0, work), 0, probeMillis, 0));
            called = probes || waited > 0 || bytesPerStep > 0;
        }
    }

    private static final class Run {
        private final TestingMembers cluster;
        private final Random random;
        private final Map<String, TestingVitals> disks = new TreeMap<>();
        private final Set<String> everAvoided = new HashSet<>();
        private final String leader;

        Run(int seed) {
            cluster = new TestingMembers(seed, 3, 3, "").withSoloStreams();
            random = cluster.nodes.random();
            cluster.awaitGroups(3);
            leader = cluster.metaLeader().name;
            cluster.members.forEach((name, member) -> {
                disks.put(name, new TestingVitals());
                cluster.nodes.loop(name).schedule(random.nextLong(1_000) * MILLI, () -> watch(member));
            });
            disks.get(leader).bytesPerStep = 1_000;
            pass(3_000 + random.nextLong(1_000));
        }

        private void watch(TestingMembers.Member member) {
            disks.get(member.name).step(member.cluster.health());
            everAvoided.addAll(member.cluster.health().avoided().keySet());
            cluster.nodes.loop(member.name).schedule(NodeHealth.STEP_MILLIS * MILLI, () -> watch(member));
        }

        void pass(long millis) {
            cluster.nodes.run(millis * MILLI);
        }

        boolean leadsAnything() {
            return cluster.metaLeader().name.equals(leader)
                    || cluster.members.get(leader).host.groups().stream()
                            .anyMatch(group -> group.replicated() && group.leading());
        }

        void assertLeadsNothingFor(int seconds) {
            for (int i = 0; i < seconds * 10; i++) {
                assertThat(leadsAnything()).isFalse();
                pass(100);
            }
        }
    }

    @Test
    void aStepDownSucceedsWhenBothOtherNodesWereSickLately() {
        Seeds.play("both sick lately", SEEDS, seed -> {
            Run run = new Run(seed);
            run.cluster.create("S", 3, "");
            String leader = run.cluster.leader("S");
            run.disks.get(run.leader).bytesPerStep = 0;
            run.disks.forEach((name, disk) -> {
                if (!name.equals(leader)) {
                    disk.probeMillis = 200;
                    run.pass(8_000);
                    disk.probeMillis = 2;
                    run.pass(2_000);
                }
            });
            assertThat(run.cluster.members.get(leader).cluster.health().avoided())
                    .hasSize(2);

            assertThat(Answers.error(run.cluster.api("STREAM.LEADER.STEPDOWN.S", "")))
                    .isZero();
        });
    }

    @Test
    void aSlowNodeGetsNoLeadersOrStreamsUntilItHasBeenWellForAWhile() {
        Seeds.play("slow node", SEEDS, seed -> {
            Run run = new Run(seed);
            run.disks.get(run.leader).probeMillis = 100 + run.random.nextLong(500);
            run.pass(8_000);
            for (int i = 0; i < 3; i++) {
                assertThat(run.cluster
                                .create("S" + i, 1, "")
                                .at("/cluster/leader")
                                .asText())
                        .isNotIn("", run.leader);
            }
            assertThat(Answers.error(run.cluster.create("All", 3, ""))).isZero();

            run.disks.get(run.leader).probeMillis = 2;
            run.assertLeadsNothingFor(29);
            run.pass(10_000);
            assertThat(run.leadsAnything()).isTrue();
            assertThat(run.everAvoided).containsExactly(run.leader);
        });
    }

    @Test
    void onlyADiskThatHangsAloneIsAvoided() {
        Seeds.play("hung disks", SEEDS, seed -> {
            Run run = new Run(seed);
            run.disks.values().forEach(disk -> disk.hangs = true);
            run.pass(2_000 + run.random.nextLong(8_000));
            for (TestingVitals disk : run.disks.values()) {
                disk.hangs = false;
                disk.probeMillis = 200 + run.random.nextLong(400);
                run.pass(run.random.nextLong(400));
            }
            run.pass(10_000);
            assertThat(run.everAvoided).isEmpty();

            run.disks.get(run.leader).hangs = true;
            run.pass(1_200);
            assertThat(run.everAvoided).containsExactly(run.leader);
        });
    }

    @Test
    void theBalancerKeepsLeadersAwayFromBothEndsOfACutLink() {
        Seeds.play("cut link", SEEDS, seed -> {
            Run run = new Run(seed);
            List<String> ends = run.cluster.members.keySet().stream()
                    .filter(node -> !node.equals(run.leader))
                    .toList();
            List<String> groups = run.cluster.members.get(run.leader).host.groups().stream()
                    .filter(HostedGroup::replicated)
                    .map(HostedGroup::name)
                    .toList();
            run.cluster.nodes.cut(ends.getFirst(), ends.getLast());
            run.pass(1_500);
            assertThat(run.everAvoided).containsExactlyInAnyOrderElementsOf(ends);

            groups.forEach(group -> run.cluster.nodes.moveLeader(group, run.leader));
            run.pass(40_000);
            assertThat(groups).map(run.cluster.nodes::leader).containsOnly(run.leader);

            run.cluster.nodes.heal();
            run.pass(40_000);
            assertThat(groups).map(run.cluster.nodes::leader).containsAll(ends);
        });
    }

    @Test
    void theBalancerGivesNoLeaderToANodeThatHasJustReturned() {
        Seeds.play("returning node", SEEDS, seed -> {
            Run run = new Run(seed);
            // One node can win all first elections, and the balancer then spreads its leaders.
            run.pass(60_000);
            List<String> groups = run.cluster.members.get(run.leader).host.groups().stream()
                    .filter(HostedGroup::replicated)
                    .map(HostedGroup::name)
                    .toList();
            String away = groups.stream()
                    .map(run.cluster.nodes::leader)
                    .filter(node -> !node.equals(run.leader))
                    .findFirst()
                    .orElseThrow();
            run.cluster.nodes.isolate(away);
            run.pass(70_000);

            run.cluster.nodes.heal();
            run.pass(25_000);
            assertThat(groups).map(run.cluster.nodes::leader).doesNotContain(away);
            run.pass(20_000);
            assertThat(groups).map(run.cluster.nodes::leader).contains(away);
        });
    }

    @Test
    void aNodeThatIsCutOffFromAllMakesNobodySick() {
        Seeds.play("isolated node", SEEDS, seed -> {
            Run run = new Run(seed);
            run.cluster.nodes.isolate(run.leader);
            run.pass(1_000 + run.random.nextLong(10_000));
            run.cluster.nodes.heal();
            run.pass(10_000);

            assertThat(run.everAvoided).isEmpty();
        });
    }

    @Test
    void aDiskThatATenantKeepsBusyIsNotSick() {
        Run run = new Run(1);
        TestingVitals disk = run.disks.get(run.leader);
        disk.bytesPerStep = 12 << 20;
        disk.probeMillis = 500;
        run.pass(20_000);
        disk.hangs = true;
        run.pass(2_000);
        assertThat(run.everAvoided).isEmpty();

        run.pass(1_000);
        assertThat(run.everAvoided).containsExactly(run.leader);
    }
}
