package io.penstock.jetstream.repair;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimCluster.Node;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower that is behind and has no free byte gives up segments for a snapshot, and a fault interrupts the copy. */
@Tag("generated")
class FullReplicaSimulationTest {
    private static final Path ROOT = Path.of("/js");

    @Test
    void everyReplicaEndsWithEveryMessage() {
        Seeds.play("full-replica", 20, seed -> new Run(seed).play());
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final Random random;
        private final Map<Long, String> kept = new TreeMap<>();
        private final String leader;
        private final String full;

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            random = nodes.cluster.random();
            nodes.create("S", "\"subjects\":[\"s.>\"]");
            leader = nodes.awaitLeader().name;
            full = nodes.follower();
        }

        void play() {
            publish(200);
            nodes.settle();
            nodes.runWithCheckpoints(2);
            nodes.isolate(full);
            assertThat(nodes.api("STREAM.PURGE.S", "{\"filter\":\"s.gone\"}").has("error"))
                    .isFalse();
            publish(5);
            // The other follower takes no checkpoint, so its log can bring the full one up to date.
            for (int i = 0; i < 30; i++) {
                nodes.nodes.get(leader).checkpoint();
                nodes.cluster.run(SECOND / 10);
            }
            List<Path> segments = fillDiskAndCopyPartly();
            assertThat(segments)
                    .as("segments that were given up")
                    .anyMatch(file -> !nodes.disks.get(full).exists(file));

            nodes.disks.get(full).capacity(1L << 30);
            strike();
            nodes.runWithCheckpoints(20);

            nodes.assertEqualReplicas();
            nodes.nodes.values().forEach(this::assertWhole);
        }

        private void publish(int count) {
            for (int i = 0; i < count; i++) {
                boolean stays = i % 5 == 0;
                String value = count + "-" + i + "x".repeat(400);
                long sequence = nodes.publish(stays || count < 10 ? "s.kept" : "s.gone", value, count + "-" + i)
                        .get("seq")
                        .asLong();
                if (stays || count < 10) {
                    kept.put(sequence, value);
                }
            }
        }

        /** Returns the segments that the follower had before. */
        private List<Path> fillDiskAndCopyPartly() {
            var disk = nodes.disks.get(full);
            List<Path> segments = disk.files().stream()
                    .filter(file -> file.toString().endsWith(".seg"))
                    .toList();
            disk.capacity(disk.totalSpace(ROOT) - disk.usableSpace(ROOT));
            boolean[] failing = {true};
            disk.failWith((operation, file) -> {
                if (failing[0] && operation.equals("write") && file.toString().contains(".incoming")) {
                    throw new IOException("the copy is interrupted");
                }
            });
            nodes.heal();
            nodes.cluster.run(2 * SECOND);
            failing[0] = false;
            return segments;
        }

        private void strike() {
            int fault = random.nextInt(4);
            if (fault % 2 == 1) {
                nodes.crash(leader, random.nextBoolean());
            }
            if (fault >= 2) {
                nodes.crash(full, random.nextBoolean());
                nodes.restart(full);
                nodes.disks.get(full).capacity(1L << 30);
            }
            if (fault % 2 == 1) {
                nodes.cluster.run(random.nextLong(8 * SECOND));
                nodes.restart(leader);
            }
        }

        private void assertWhole(Node node) {
            StreamStore store = node.engine.streams().all().iterator().next().store();
            assertThat(store.state().messages()).isEqualTo(kept.size());
            kept.forEach((sequence, value) ->
                    assertThat(store.load(sequence).payload()).asString().isEqualTo(value));
        }
    }
}
