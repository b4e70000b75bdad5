package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Groups on the Raft engine with parts that stand still. */
class RaftStallTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final AtomicInteger lost = new AtomicInteger();
    private volatile LossyLinks.Loss loss = (from, to, payload) -> false;
    private final RaftRig rig = new RaftRig(
            links -> new LossyLinks(links, (from, to, payload) -> loss.lost(from, to, payload)), 2_400, 200);
    private final RaftRig.Node leader = settledLeader();
    private final List<String> followers =
            rig.nodes().stream().filter(node -> !node.equals(leader.name)).toList();

    private RaftRig.Node settledLeader() {
        rig.commit(1);
        rig.untilAllHave(1);
        return rig.node(rig.leaderWithLease());
    }

    @AfterEach
    void close() {
        resumed.complete(null);
        rig.close();
    }

    /** Loses the leader's heartbeats to these nodes, and all their requests, for about two election timeouts. */
    private void stall(List<String> nodes) {
        loss = (from, to, payload) -> {
            if (from.equals(leader.name) && to.equals(nodes.getFirst())) {
                lost.incrementAndGet();
            }
            return nodes.contains(from) || nodes.contains(to);
        };
        rig.until("four lost heartbeats", () -> lost.get() >= 4 || leader.group.role() != ReplicatedLog.Role.LEADER);
    }

    /** Only a group without a leader is recovered. */
    @Test
    void aLeaderDoesNotWaitForAVoterThatHasLostItsStore() {
        followers.forEach(rig::kill);
        rig.wipe(followers.getFirst());
        rig.revive(followers.getFirst());
        rig.propose(leader.name, 2);

        rig.until("the step-down", () -> leader.group.role() != ReplicatedLog.Role.LEADER);
        assertThat(rig.machine(leader.name).numbers()).containsExactly(1L);
    }

    @Test
    void aLeaderLosesItsLeaseLongBeforeItsRole() {
        long term = leader.group.term();
        stall(followers);
        rig.until("no lease", () -> !leader.group.holdsLease());

        loss = (from, to, payload) -> !from.equals(leader.name);

        assertThat(leader.group.role()).isEqualTo(ReplicatedLog.Role.LEADER);
        rig.until("a lease", leader.group::holdsLease);
        assertThat(leader.group.term()).isEqualTo(term);
    }

    @Test
    void aLeaderRefusesThePreVoteOfAFollowerThatStalled() throws Exception {
        String stalled = followers.getFirst();
        stall(List.of(stalled));
        RequestVoteRequest preVote = RequestVoteRequest.newBuilder()
                .setGroupId("gg")
                .setServerId(PeerNames.peer(stalled).toString())
                .setPeerId(PeerNames.peer(leader.name).toString())
                .setTerm(leader.group.term() + 1)
                .setLastLogIndex(leader.group.lastIndex())
                .setLastLogTerm(leader.group.term())
                .setPreVote(true)
                .build();

        byte[] answer = rig.node(stalled)
                .links
                .request(leader.name, Rpc.CHANNEL, Rpc.encode(preVote), PATIENCE)
                .toCompletableFuture()
                .get();

        assertThat(((RequestVoteResponse) Rpc.decode(answer)).getGranted()).isFalse();
    }

    @Test
    void aVoteThatWaitsForTheDiskDoesNotHoldUpTheLinks() throws Exception {
        RaftRig.Node next = rig.node(followers.getFirst());
        RaftRig.Node hung = rig.node(followers.getLast());
        hung.links.serve("echo", request -> request.reply(request.payload()));
        hung.disk.failWith((operation, path) -> resumed.join());

        rig.on(leader.name, () -> {
            var _ = leader.group.transferLeadership(next.name);
        });
        rig.until("the next leader", next.group::holdsLease);

        // The first answer may overtake the appends that wait for the check of the new leader.
        for (int i = 0; i < 20; i++) {
            assertThat(next.links
                            .request(hung.name, "echo", new byte[1], PATIENCE)
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS))
                    .hasSize(1);
        }
    }
}
