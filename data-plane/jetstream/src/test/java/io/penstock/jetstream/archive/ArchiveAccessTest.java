package io.penstock.jetstream.archive;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.ArchiveContents.payload;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingArchiveFaults;
import io.penstock.jetstream.TestingMembers;
import io.penstock.storage.archive.TestingObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster in which some nodes cannot use the archive. */
class ArchiveAccessTest {
    private final TestingMembers cluster = new TestingMembers(7, 3, 3, "").withSoloStreams();
    private int published;

    private void create(int replicas) {
        cluster.awaitGroups(3);
        assertThat(error(cluster.create("S", replicas, TestingArchiveFaults.BY_SIZE)))
                .isZero();
        // The balancer gives each group its preferred leader.
        cluster.nodes.run(30 * SECOND);
    }

    private void publish(int messages) {
        for (int i = 0; i < messages; i++) {
            published++;
            assertThat(error(cluster.publish("S.a", payload(published), "id" + published)))
                    .isZero();
        }
    }

    private void restartWith(String node, TestingObjects objects) {
        cluster.misdirected.put(node, objects);
        cluster.crash(node, false);
        cluster.restart(node);
    }

    private List<String> leadersDuring(int seconds) {
        List<String> leaders = new ArrayList<>(List.of(cluster.leader("S")));
        for (int i = 0; i < seconds; i += 2) {
            cluster.nodes.run(2 * SECOND);
            String now = cluster.leader("S");
            if (!now.equals(leaders.getLast())) {
                leaders.add(now);
            }
        }
        return leaders;
    }

    @Test
    void aLeaderWithAWrongKeyTransfersItsGroupAndDoesNotGetItBack() {
        create(3);
        String wrong = cluster.leader("S");
        TestingObjects denied = new TestingObjects();
        denied.fail();
        restartWith(wrong, denied);
        cluster.nodes.runUntil(() -> cluster.members.get(wrong).host.stream("S") != null, 120 * SECOND);

        publish(6);
        cluster.nodes.run(10 * SECOND);
        publish(30);
        assertThat(leadersDuring(70)).hasSize(1).doesNotContain(wrong);
    }

    @Test
    void neitherAnOutageOfTheStoreNorOneStreamsMissingObjectsMoveAGroup() {
        create(3);
        publish(20);
        cluster.objects.names().forEach(cluster.objects.contents::remove);
        cluster.api("STREAM.MSG.DELETE.S", "{\"seq\":2}");
        String before = cluster.leader("S");
        assertThat(leadersDuring(16)).containsExactly(before);
        cluster.objects.fail();
        assertThat(leadersDuring(16)).containsExactly(before);
    }

    @Test
    void anEmptiedNodeWithoutItsMountBeginsNoArchiveThere() {
        create(1);
        publish(20);
        String other = cluster.members.keySet().stream()
                .filter(name -> !name.equals(cluster.leader("S")))
                .findFirst()
                .orElseThrow();
        TestingObjects bare = new TestingObjects();
        restartWith(other, bare);
        cluster.nodes.run(5 * SECOND);

        var objects = cluster.members
                .get(other)
                .host
                .hosts()
                .control()
                .options()
                .archive()
                .objects();
        assertThat(objects.isAccepted()).isFalse();
        assertThat(objects.refusal()).contains("is empty, but this cluster has archived messages");
    }

    @ParameterizedTest
    @EnumSource(names = {"GET", "PUT"})
    void aScaleUpThatWaitsForTheArchiveSaysSo(TestingObjects.Operation failing) {
        create(1);
        // More than one page, so that the target pauses between them.
        for (int i = 0; i < 12; i++) {
            assertThat(error(cluster.publish("S.a", "x".repeat(300_000), "id" + i)))
                    .isZero();
        }
        cluster.runWithCheckpoints(3);
        cluster.objects.before((operation, name) -> {
            if (operation == failing && !name.startsWith("stores/")) {
                throw new IOException("denied");
            }
        });
        cluster.update("S", 3, "S.>", TestingArchiveFaults.BY_SIZE);
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.info("S").at("/cluster/desired/status/description").asText())
                .isEqualTo("waiting for the archive");

        cluster.objects.heal();
        cluster.runWithCheckpoints(15);
        assertThat(cluster.info("S").at("/cluster/replicas")).hasSize(2);
        assertThat(cluster.info("S").at("/cluster").has("desired")).isFalse();
    }
}
