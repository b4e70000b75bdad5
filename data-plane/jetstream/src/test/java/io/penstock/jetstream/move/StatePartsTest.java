package io.penstock.jetstream.move;

import static io.penstock.jetstream.TestingSimCluster.OTHER;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.group.LargeAnswers;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.state.part.ReceivedParts;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.protocol.binary.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of a stream whose message ids fill four parts, in virtual time. */
class StatePartsTest {
    private static final String ID = "x".repeat(60_000);
    private static final int IDS = 60;

    private final TestingSimCluster nodes = new TestingSimCluster(11);

    /** The number of each part that was asked for. */
    private final List<Long> asked = new ArrayList<>();

    private CompletableFuture<Void> thirdPart = CompletableFuture.completedFuture(null);

    @BeforeEach
    void fill() {
        nodes.create("S", "\"subjects\":[\"s\"],\"max_msgs\":1,\"max_age\":0,\"duplicate_window\":3600000000000");
        for (int i = 1; i <= IDS; i++) {
            nodes.publish("s", "x", i + ID);
        }
        nodes.moveLeader("n1");
        nodes.moveOther("n2");
        nodes.nodes.forEach((name, node) -> node.hosts.groups().reach((peer, request) -> ask(name, peer, request)));
    }

    private CompletionStage<byte[]> ask(String from, String peer, byte[] request) {
        PeerQuestion question = PeerQuestion.decode(request);
        if (question.kind() == PeerQuestion.Kind.REST_PART) {
            asked.add(question.number() / StatePart.MAX_BYTES);
            if (asked.getLast() == 2) {
                return thirdPart.thenCompose(_ -> nodes.questions.ask(from, peer, request));
            }
        }
        return nodes.questions.ask(from, peer, request);
    }

    private void moveHalfway() {
        thirdPart = new CompletableFuture<>();
        nodes.move("S", OTHER);
        nodes.cluster.runUntil(() -> asked.contains(2L), 10 * SECOND);
        assertThat(asked).containsExactly(0L, 1L, 2L);
    }

    private void assertArrives(int ids) {
        thirdPart.complete(null);
        nodes.cluster.run(15 * SECOND);
        assertThat(nodes.group("S")).isEqualTo(OTHER);
        for (String leader : List.of("n1", "n2", "n3")) {
            nodes.moveOther(leader);
            nodes.cluster.run(SECOND);
            assertThat(nodes.stream("S").group().options().serverName()).isEqualTo(leader);
            for (int i : List.of(1, ids / 2, ids)) {
                assertThat(nodes.publish("s", "x", i + ID).path("seq").asInt()).isEqualTo(i);
            }
        }
    }

    @Test
    void aFollowerRecoversItsPartsFromACheckpoint() {
        moveHalfway();
        nodes.runWithCheckpoints(2);
        nodes.crash("n3", true);
        nodes.restart("n3");

        assertArrives(IDS);
        assertThat(asked).containsExactly(0L, 1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void survivesACrashOfEitherLeader(String leader) {
        moveHalfway();
        nodes.crash(leader, true);
        nodes.restart(leader);

        assertArrives(IDS);
    }

    @Test
    void aSecondMoveDoesNotUseTheStateOfACancelledOne() {
        moveHalfway();
        nodes.move("S", "");
        nodes.cluster.run(SECOND);
        assertThat(nodes.publish("s", "x", (IDS + 1) + ID).path("seq").asInt()).isEqualTo(IDS + 1);
        thirdPart = CompletableFuture.completedFuture(null);
        nodes.move("S", OTHER);

        assertArrives(IDS + 1);
    }

    @Test
    void aSlowStateIsEncodedOnceAndNeverJoinedWithAnother() {
        LargeAnswers answers = new LargeAnswers(nodes.cluster.loop("n1"));
        CompletableFuture<byte[]> slow = new CompletableFuture<>();
        byte[] changed = new byte[StatePart.MAX_BYTES + 1];
        changed[0] = 1;
        CompletableFuture<byte[]> other = CompletableFuture.completedFuture(changed);
        assertThat(fetch(answers, 0, slow)).isEmpty();
        slow.complete(new byte[changed.length]);
        ReceivedParts received = new ReceivedParts();
        received.add(StatePart.decode(new ByteReader(fetch(answers, 0, other))));

        nodes.cluster.run(10 * SECOND);

        assertThat(received.accepts(StatePart.decode(new ByteReader(fetch(answers, received.length(), other)))))
                .isFalse();
    }

    private byte[] fetch(LargeAnswers answers, int offset, CompletionStage<byte[]> state) {
        CompletableFuture<byte[]> answer = CompletableFuture.supplyAsync(
                        () -> answers.part("k", offset, () -> state), nodes.cluster.loop("n1"))
                .thenCompose(part -> part);
        nodes.cluster.run(3 * SECOND);
        return answer.resultNow();
    }
}
