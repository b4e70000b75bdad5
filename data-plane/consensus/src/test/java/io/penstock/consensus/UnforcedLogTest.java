package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.storage.journal.SyncPolicy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas that acknowledge before they force, and lose the end of their logs. */
class UnforcedLogTest {
    /** The engine's requests for votes begin with this byte on the link. */
    private static final byte VOTE = 3;

    private final AtomicInteger votesAsked = new AtomicInteger();

    @AutoClose
    private final RaftRig rig = new RaftRig(links -> new LossyLinks(links, this::countVotes), SyncPolicy.INTERVAL);

    private String leader;
    private String helper;
    private String behind;

    private boolean countVotes(String from, String to, byte[] payload) {
        if (payload[0] == VOTE) {
            votesAsked.incrementAndGet();
        }
        return false;
    }

    @BeforeEach
    void commitWithoutOneReplica() {
        rig.commit(1);
        rig.untilAllHave(1);
        behind = otherThan(rig.leader());
        rig.stop(behind);
        rig.commit(2);
        leader = rig.leader();
        helper = otherThan(leader);
    }

    private String otherThan(String node) {
        return rig.up().stream().filter(each -> !each.equals(node)).findFirst().orElseThrow();
    }

    private void goesOnWithEverything() {
        rig.commit(3);
        rig.untilAllHave(3);
        rig.up().forEach(node -> assertThat(rig.numbers(node)).containsExactly(1L, 2L, 3L));
    }

    private void electsNobody() {
        votesAsked.set(0);
        rig.until("several attempts at an election", () -> votesAsked.get() >= 6 || rig.leaderNow() != null);
        assertThat(rig.leaderNow()).isNull();
    }

    @Test
    void whoLostWhatItAcknowledgedElectsNobodyWhoLacksIt() {
        rig.cutPower(helper);
        rig.stop(leader);
        rig.revive(helper);
        rig.revive(behind);
        electsNobody();

        rig.revive(leader);
        goesOnWithEverything();
    }

    @Test
    void goesOnOnceANodeThatIsGoneComesBackEmpty() {
        rig.kill(helper);
        rig.kill(leader);
        rig.wipe(leader);

        List.of(helper, behind, leader).forEach(rig::revive);
        rig.commit(3);

        assertThat(rig.numbers(rig.leader())).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aCleanStopDoesNotEndTheDoubt() {
        rig.cutPower(helper);
        rig.stop(leader);
        rig.revive(helper);
        rig.stop(helper);
        rig.revive(helper);
        rig.revive(behind);
        electsNobody();
    }

    @Test
    void whenAllAreUnsureTheLongestLogLeads() {
        rig.cutPower(helper);
        rig.kill(leader);
        rig.revive(behind);
        rig.cutPower(behind);

        List.of(helper, behind, leader).forEach(rig::revive);
        goesOnWithEverything();
    }

    @Test
    void whoWasStoppedCleanlyVotesAtOnce() {
        rig.stop(helper);
        rig.kill(leader);
        rig.revive(helper);
        rig.revive(behind);
        goesOnWithEverything();
    }

    @Test
    void votesAgainOnceItHasCaughtUp() {
        rig.cutPower(helper);
        rig.revive(behind);
        rig.revive(helper);
        rig.until("the end of the doubt", () -> rig.node(helper).group.ballot().sure());
        rig.kill(leader);
        goesOnWithEverything();
    }
}
