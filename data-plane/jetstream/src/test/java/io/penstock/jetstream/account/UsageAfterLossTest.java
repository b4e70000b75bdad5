package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingMembers;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an account uses counts once, whoever led its streams before and whatever became of that node. */
class UsageAfterLossTest {
    private static final long LIMIT = 30_000;

    private final TestingMembers cluster = new TestingMembers(41, 3, 3, "").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.limit(new JetStreamLimits(-1, LIMIT, -1, -1, -1, -1, -1, false, Map.of()));
    }

    /** Makes a stream that takes more than half of the limit; its leader. */
    private String overHalf(String name, int replicas, String more) {
        cluster.create(name, replicas, more);
        while (bytes(name) * replicas < LIMIT * 6 / 10) {
            assertThat(cluster.store(name + ".a")).isZero();
        }
        cluster.nodes.run(2 * SECOND);
        return cluster.info(name).at("/cluster/leader").asText();
    }

    private long bytes(String stream) {
        return cluster.info(stream).at("/state/bytes").asLong();
    }

    private void lose(String node) {
        cluster.crash(node, false);
        cluster.nodes.run(5 * SECOND);
    }

    private void remove(String node) {
        assertThat(error(cluster.system("SERVER.REMOVE", "{\"peer\":\"" + node + "\",\"abandon_streams\":true}")))
                .isZero();
        cluster.nodes.run(5 * SECOND);
    }

    private void fillsUpToTheLimit(String stream, long besides) {
        cluster.fill(stream + ".a", 10002);
        assertThat(bytes(stream) * 3 + besides).isBetween(LIMIT - 1_000, LIMIT);
        assertThat(cluster.api("INFO", "").at("/storage").asLong()).isEqualTo(bytes(stream) * 3 + besides);
    }

    @Test
    void aStreamCountsOnceWhenItsLeaderIsLost() {
        lose(overHalf("S", 3, ""));
        fillsUpToTheLimit("S", 0);
    }

    @Test
    void aStreamCountsOnceWhenItsLeaderIsRemoved() {
        String leader = overHalf("S", 3, "");
        lose(leader);
        remove(leader);
        fillsUpToTheLimit("S", 0);
    }

    @Test
    void aStreamCountsOnceRightAfterItsLeaderSteppedDown() {
        overHalf("S", 3, "");
        for (int i = 0; i < 4; i++) {
            assertThat(error(cluster.api("STREAM.LEADER.STEPDOWN.S", ""))).isZero();
            cluster.nodes.run(SECOND / 10);
            assertThat(cluster.store("S.a")).isZero();
            cluster.nodes.run(2_300 * SECOND / 1000);
        }
        fillsUpToTheLimit("S", 0);
    }

    @Test
    void theStreamsThatAnOfflineNodeAloneHasCountUntilItIsRemoved() {
        cluster.create("S", 3, "");
        String node = overHalf("One", 1, "");
        long one = bytes("One");
        lose(node);
        fillsUpToTheLimit("S", one);
        remove(node);
        fillsUpToTheLimit("S", 0);
    }

    @Test
    void deletingWhatAnOfflineNodeAloneHasMakesRoom() {
        cluster.create("S", 3, "");
        lose(overHalf("One", 1, ""));
        assertThat(error(cluster.api("STREAM.DELETE.One", ""))).isZero();
        cluster.nodes.run(3 * SECOND);
        fillsUpToTheLimit("S", 0);
    }
}
