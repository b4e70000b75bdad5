package io.penstock.jetstream.move;

import static io.penstock.jetstream.TestingSimCluster.OTHER;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.storage.StreamStore;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Moves of many pages, over a link with a round trip of 40 ms in virtual time. */
class LargeMoveTest {
    private static final String FILLER = "x".repeat(20_000);

    private final TestingSimCluster nodes = new TestingSimCluster(11);
    private int pages;
    private int sent;

    private void beginMove() {
        nodes.create("S", "\"subjects\":[\"s\"]");
        while (sent < 250) {
            publish(2);
        }
        nodes.nodes.values().forEach(node -> node.hosts.groups().reach(this::ask));
        nodes.move("S", OTHER);
    }

    private CompletionStage<byte[]> ask(String peer, byte[] request) {
        PeerQuestion question = PeerQuestion.decode(request);
        boolean page = question.kind() == PeerQuestion.Kind.MESSAGES;
        pages += page ? 1 : 0;
        CompletableFuture<byte[]> arrived = new CompletableFuture<>();
        var _ = nodes.cluster.loop(peer).schedule(SECOND / 25, () -> arrived.complete(request));
        return arrived.thenCompose(bytes -> nodes.nodes.get(peer).hosts.groups().answer(bytes));
    }

    private void publish(int pauseMillis) {
        nodes.send("s", null, ++sent + FILLER);
        nodes.cluster.run(pauseMillis * SECOND / 1000);
    }

    private void finishUnderWrites(int pauseMillis, int mostPages) {
        while (nodes.moving("S")) {
            assertThat(pages).as("pages asked for").isLessThanOrEqualTo(mostPages);
            assertThat(sent).isLessThan(2_000);
            publish(pauseMillis);
        }
        nodes.cluster.run(5 * SECOND);
        StreamStore store = nodes.stream("S").machine().store();
        assertThat(store.state().messages()).isEqualTo(sent);
        assertThat(IntStream.rangeClosed(1, sent)
                        .map(sequence ->
                                Integer.parseInt(new String(store.load(sequence).payload(), StandardCharsets.UTF_8)
                                        .replace(FILLER, ""))))
                .doesNotHaveDuplicates();
    }

    @Test
    void finishesInFewPagesUnderTenMegabytesASecond() {
        beginMove();
        finishUnderWrites(2, 8);
    }

    @Test
    void leavesNoGapWhenTheTargetChangesItsLeaderMidway() {
        nodes.moveOther("n1");
        beginMove();
        nodes.cluster.runUntil(() -> pages == 2, 10 * SECOND);
        nodes.moveOther("n2");
        finishUnderWrites(10, 12);
    }
}
