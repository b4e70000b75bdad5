package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Large entries in a group that has a loop of its own, beside a group of small ones on the same engine and journal. */
class LargeEntriesTest {
    private static final int[] LENGTHS = {4_096, 200_000, 256 << 10, (1 << 20) + 3};
    private static final int ENTRIES = 24;

    /** A node's replica of the group; it keeps the checksum of each entry. */
    private static final class Checksums implements ReplicatedLog.StateMachine {
        private final ThreadedGroupLoop loop = new ThreadedGroupLoop("large", Clock.systemUTC());
        private final List<Long> applied = new CopyOnWriteArrayList<>();
        private final RaftGroup group;

        Checksums(RaftRig rig, String node) {
            group = rig.node(node)
                    .engine
                    .open("large", loop, rig.nodes(), new TestingMachine(new TestingMachine.Saved()));
            loop.execute(() -> group.start(this, 0));
        }

        @Override
        public void apply(long index, long timestampNanos, byte[] entry, int length, Object attachment) {
            applied.add(checksum(entry, length));
        }

        @Override
        public void applied(long index) {}

        @Override
        public void failed(Object attachment, Throwable cause) {}

        @Override
        public void roleChanged(ReplicatedLog.Role role, String leader, long term) {}
    }

    private static long checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return crc.getValue();
    }

    @Test
    void arriveUnchangedAtAFollowerThatKeepsUpAndAtOneThatCatchesUpFromTheJournal() {
        List<Checksums> replicas = new ArrayList<>();
        // A long election timeout: a change of leader would lose proposals.
        try (RaftRig rig = new RaftRig(UnaryOperator.identity(), 5_000, 200)) {
            rig.nodes().subList(0, 2).forEach(node -> replicas.add(new Checksums(rig, node)));
            Await.until("a leader", () -> replicas.stream().anyMatch(replica -> replica.group.holdsLease()));
            Checksums leader = replicas.stream()
                    .filter(replica -> replica.group.role() == ReplicatedLog.Role.LEADER)
                    .findFirst()
                    .orElseThrow();

            List<Long> proposed = new ArrayList<>();
            Random random = new Random(1);
            for (int i = 0; i < ENTRIES; i++) {
                int length = LENGTHS[i % LENGTHS.length];
                byte[] entry = new byte[length + i % 3 * ReplicatedLog.SPARE_BYTES];
                random.nextBytes(entry);
                proposed.add(checksum(entry, length));
                leader.loop.execute(() -> leader.group.propose(0, entry, length, null));
            }
            rig.commit(1);
            Await.until("the entries at the leader", () -> leader.applied.size() == ENTRIES);
            replicas.add(new Checksums(rig, rig.nodes().getLast()));

            for (Checksums replica : replicas) {
                Await.until("the entries everywhere", () -> replica.applied.size() == ENTRIES);
                assertThat(replica.applied).isEqualTo(proposed);
            }
            rig.untilAllHave(1);
        } finally {
            replicas.forEach(replica -> replica.loop.close());
        }
    }
}
