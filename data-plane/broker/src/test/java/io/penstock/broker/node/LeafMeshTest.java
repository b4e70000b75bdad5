package io.penstock.broker.node;

import static io.penstock.broker.node.TestingHub.messages;
import static io.penstock.broker.node.TestingHub.sendAndEnd;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.route.RouteSnapshot;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Leaf nodes at several nodes of one cluster. */
class LeafMeshTest {
    @AutoClose
    private TestingHub hub;

    @BeforeEach
    void start() throws Exception {
        hub = new TestingHub(3, UnaryOperator.identity());
    }

    private void awaitRouted(int index, int subscriptions) {
        await(
                subscriptions + " subscriptions of other nodes",
                () -> hub.node(index).routes(false).stream()
                                .mapToInt(RouteSnapshot::subscriptions)
                                .sum()
                        == subscriptions);
    }

    @Test
    void nothingGoesBackToTheClusterItCameFrom() throws Exception {
        RawClient first = hub.leaf(0, "a", "e1", "E", "x", "x q 2");
        RawClient twin = hub.leaf(1, "a", "e2", "E", "x", "x q 3");
        RawClient other = hub.leaf(1, "a", "o", "O", "x");
        awaitRouted(0, 5);
        awaitRouted(1, 3);

        first.send("HMSG x | q 12 12\r\nNATS/1.0\r\n\r\n\r\n");
        sendAndEnd(first, "LMSG x r 0\r\n\r\n");

        assertThat(messages(other)).containsExactly("HMSG x 12 12", "LMSG x r 0");
        sendAndEnd(other, "");
        assertThat(twin.until("LMSG end")).doesNotContain("MSG", " q ");
    }

    @Test
    void aLeafIsToldTheMembersOfAllOtherPlaces() throws Exception {
        RawClient watcher = hub.leaf(0, "a", "w", "W", "x q 100");
        RawClient far = hub.leaf(1, "a", "e", "E");
        far.send("LS+ x q 3\r\n");
        watcher.until("LS+ x q 3\r\n");
        RawClient client = hub.client(2, "a", "x q");
        watcher.until("LS+ x q 4\r\n");
        far.send("LS+ x q 999999999\r\n");
        watcher.until("LS+ x q 1048576\r\n");
        far.close();
        watcher.until("LS+ x q 1\r\n");
        client.close();
        watcher.until("LS- x q\r\n");
    }

    @Test
    void aLeafCannotAnnounceTheTargetOfAMove() throws Exception {
        RawClient watcher = hub.leaf(0, "a", "w", "W");
        RawClient edge = hub.leaf(0, "a", "e", "E");
        edge.send("LS+ x _sys_penstock_move_S 1\r\nLS+ last\r\n");
        assertThat(watcher.until("LS+ last\r\n")).doesNotContain("_sys_penstock_move_");
    }

    /** Nodes would read these names as marks on the messages that they choose the group for. */
    @Test
    void aLeafCannotAnnounceAMarkAsItsQueueGroup() throws Exception {
        RawClient watcher = hub.leaf(0, "a", "w", "W");
        RawClient edge = hub.leaf(0, "a", "e", "E");
        edge.send("LS+ x _sys_penstock_batch=00000001 1\r\nLS+ x _sys_penstock_imported=B 1\r\nLS+ last\r\n");
        assertThat(watcher.until("LS+ last\r\n")).doesNotContain("_sys_penstock_");
    }

    /** LEA-02. The bounds are 12 standard deviations from the mean. */
    @Test
    void queueMembersBehindLeavesShareEvenly() throws Exception {
        List<RawClient> members = List.of(hub.leaf(0, "a", "l1", "l1", "x q 1"), hub.leaf(0, "a", "l2", "l2", "x q 1"));
        RawClient publisher = hub.leaf(2, "a", "l3", "l3");
        awaitRouted(2, 4);

        sendAndEnd(publisher, "LMSG x | q 0\r\n\r\n".repeat(1000));

        int first = messages(members.get(0)).size();
        assertThat(first).isBetween(300, 700);
        assertThat(messages(members.get(1))).hasSize(1000 - first);
    }

    /** LEA-04. */
    @Test
    void aLeafThatMovesBetweenNodesCausesNoCopiesAndLeavesNoInterest() throws Exception {
        RawClient fixed = hub.leaf(0, "a", "fixed", "fixed", "x q 1");
        RawClient client = hub.client(1, "a");
        for (int round = 0; round < 20; round++) {
            try (RawClient moving = hub.leaf(round % 3, "a", "moving", "moving", "x q 1")) {
                awaitRouted(1, round % 3 == 1 ? 2 : 4);
                client.send("PUB x 0\r\n\r\n".repeat(10) + "PUB end 0\r\n\r\n");
                assertThat(messages(fixed).size() + messages(moving).size()).isEqualTo(10);
            }
            await(
                    "the link to end",
                    () -> IntStream.range(0, 3)
                                    .map(i -> hub.node(i).leaves().links().size())
                                    .sum()
                            == 1);
            awaitRouted(1, 2);
        }
        assertThat(hub.node(0).stats().routes().traffic().outMessages()
                        + hub.node(2).stats().routes().traffic().outMessages())
                .isZero();
    }

    @Test
    void aLinkThatAnnouncesOurLoopSubjectIsClosed() throws Exception {
        RawClient leaf = hub.dial(0);
        leaf.send(TestingHub.connect("a", "e", "E"));
        leaf.until("LS+ ");
        leaf.send("LS+ " + leaf.line() + "\r\n");

        assertThat(leaf.untilClosed()).contains("Loop detected for leafnode account=\"A\"");
    }
}
