package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group of three whose disks are at their reserve, with nothing of it left. */
class FullReplicaTest {
    private final RaftRig rig = new RaftRig();
    private final Set<String> full = ConcurrentHashMap.newKeySet();
    private final Map<String, BooleanSupplier> refusesMessages = new HashMap<>();
    private String leader;
    private List<String> followers;

    private record Reserve(BooleanSupplier reached) implements DiskReserve {
        @Override
        public long reserve() {
            return 1 << 20;
        }

        @Override
        public long freeNow() {
            return full() ? 0 : Long.MAX_VALUE;
        }

        @Override
        public boolean full() {
            return reached.getAsBoolean();
        }
    }

    @BeforeEach
    void elect() {
        for (String node : rig.nodes()) {
            refusesMessages.put(node, rig.node(node).group.keepReserve(new Reserve(() -> full.contains(node))));
        }
        rig.commit(1);
        rig.untilAllHave(1);
        leader = rig.leaderWithLease();
        followers = rig.nodes().stream().filter(node -> !node.equals(leader)).toList();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private void report() {
        Fitness fitness = new Fitness("", false, Set.of(), Set.of(), Map.of(), Set.copyOf(full));
        rig.nodes().forEach(node -> rig.node(node).engine.heed(fitness));
    }

    @Test
    void aFullFollowerFallsBehindAndReturnsWhenItHasRoom() {
        full.add(followers.getFirst());
        report();
        for (long number = 2; number <= 20; number++) {
            rig.commit(number);
        }

        assertThat(refusesMessages.get(leader).getAsBoolean()).isFalse();
        assertThat(rig.numbers(followers.getFirst())).doesNotContain(20L);

        full.clear();
        rig.untilAllHave(20);
    }

    @Test
    void twoFullFollowersStopMessagesButNotCommits() {
        full.addAll(followers);
        report();

        assertThat(refusesMessages.get(leader).getAsBoolean()).isTrue();
        rig.commit(2);
        assertThat(rig.numbers(leader)).contains(2L);
    }

    @Test
    void aFullLeaderTransfersTheGroup() {
        full.add(leader);

        rig.until("another leader", () -> {
            report();
            return followers.contains(String.valueOf(rig.leaderNow()));
        });
    }
}
