package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.Rpc;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A group recovers without an election when the event that should have made it recover never comes. */
class RaftRecoveryTest {
    /** The first bytes of the engine's requests on a link. */
    private static final byte APPEND = 1;

    private static final byte VOTE = 3;
    private static final byte INSTALL = 5;
    private static final byte TIMEOUT_NOW = 7;

    private static final LossyLinks.Loss NONE = (from, to, payload) -> false;

    /** Requests that time out. */
    private volatile LossyLinks.Loss lost = NONE;
    /** Requests whose callback never runs. */
    private volatile LossyLinks.Loss swallowed = NONE;

    private volatile boolean tellsOfNewLinks = true;

    @AutoClose
    private final RaftRig rig = new RaftRig(
            links -> unreliable(new LossyLinks(links, (from, to, payload) -> lost.lost(from, to, payload))), 600, 200);

    private PeerLinks unreliable(PeerLinks links) {
        return proxy(PeerLinks.class, (proxy, method, arguments) -> {
            if (method.getName().startsWith("request")
                    && swallowed.lost(links.self(), (String) arguments[0], payload(arguments))) {
                return new CompletableFuture<byte[]>();
            }
            if (method.getName().equals("addListener")) {
                Object listener = arguments[0];
                arguments[0] = proxy(
                        PeerLinks.Listener.class,
                        (_, event, peer) ->
                                event.getName().equals("up") && !tellsOfNewLinks ? null : event.invoke(listener, peer));
            }
            try {
                return method.invoke(links, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** An append with entries comes in two parts. */
    private static byte[] payload(Object[] request) {
        byte[] head = (byte[]) request[2];
        return request[3] instanceof ByteBuffer body
                ? ByteBuffer.allocate(head.length + body.remaining())
                        .put(head)
                        .put(body.duplicate())
                        .array()
                : head;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private String settledLeader() {
        rig.commit(1);
        rig.untilAllHave(1);
        return rig.leaderWithLease();
    }

    private String follower(String leader) {
        return rig.up().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<Void> ask(String name, Function<RaftGroup, CompletionStage<Void>> request) {
        RaftRig.Node node = rig.node(name);
        return CompletableFuture.supplyAsync(() -> request.apply(node.group), node.loop)
                .thenCompose(answer -> answer);
    }

    /** Returns the node that led first and is now down. */
    private String killTheLeaderAndFailATransfer() {
        String killed = settledLeader();
        rig.kill(killed);
        rig.commit(2);
        String leader = rig.leaderWithLease();
        lost = (from, to, payload) -> payload[0] == TIMEOUT_NOW;
        rig.until("a failed transfer", ask(leader, group -> group.transferLeadership(follower(leader)))::isDone);
        lost = NONE;
        return killed;
    }

    /** Makes the running nodes drop the log up to number 2 at least. */
    private void compact() {
        for (long number = 2; number <= 4; number++) {
            rig.commit(number);
            rig.untilAllHave(number);
            for (String node : rig.up()) {
                long applied = rig.log(node).appliedIndex();
                rig.checkpointUpTo(node, applied);
            }
        }
    }

    private void remove(String node) {
        rig.until("the removal of " + node, () -> {
            String leader = rig.leader();
            CompletableFuture<Void> removal = ask(leader, group -> group.removeReplica(node));
            rig.until("an answer", removal::isDone);
            return rig.node(leader).group.replicas().size() == 2;
        });
    }

    @Test
    void aNodeThatReturnsAfterAFailedTransferCatchesUp() {
        String killed = killTheLeaderAndFailATransfer();

        rig.revive(killed);

        rig.untilAllHave(2);
    }

    @Test
    void aLeaderReplicatesToAMemberWhoseLinkCameUpUnnoticed() {
        String killed = killTheLeaderAndFailATransfer();
        tellsOfNewLinks = false;

        rig.revive(killed);

        rig.untilAllHave(2);
    }

    @Test
    void aLeaderRestartsAReplicatorWhoseAppendNeverEnds() {
        String follower = follower(settledLeader());
        AtomicBoolean once = new AtomicBoolean(true);
        swallowed = (from, to, payload) ->
                to.equals(follower) && RaftNodeFaultTest.carriesEntries(payload) && once.getAndSet(false);

        rig.commit(2);

        rig.untilAllHave(2);
    }

    @Test
    void aLeaderRestartsAReplicatorWhoseHeartbeatsStopped() {
        String follower = follower(settledLeader());
        swallowed = (from, to, payload) -> to.equals(follower) && payload[0] == APPEND;
        rig.until(
                "a follower without a leader", () -> rig.log(follower).leader().isEmpty());

        swallowed = NONE;

        rig.until("a leader for it", () -> !rig.log(follower).leader().isEmpty());
    }

    @Test
    void aLeaderAsksAgainForASnapshotThatIsNotFetched() {
        String away = follower(settledLeader());
        rig.kill(away);
        compact();
        AtomicBoolean once = new AtomicBoolean(true);
        swallowed = (from, to, payload) -> payload[0] == INSTALL && once.getAndSet(false);

        rig.revive(away);

        rig.untilAllHave(4);
    }

    /** A leader sends such a snapshot when it has compacted its log while the follower's answers were lost. */
    @Test
    void aFollowerAcceptsASnapshotOfEntriesThatItHasCommitted() throws Exception {
        RaftRig.Node leader = rig.node(settledLeader());
        String follower = follower(leader.name);
        rig.on(leader.name, () -> leader.machine.checkpoint(leader.group));
        rig.until("a checkpoint", () -> leader.machine.checkpointed() > 0);
        rig.commit(2);
        rig.untilAllHave(2);
        SnapshotMeta mark = SnapshotMeta.newBuilder()
                .setLastIncludedIndex(leader.machine.checkpointed())
                .setLastIncludedTerm(leader.group.term())
                .build();
        InstallSnapshotRequest install = InstallSnapshotRequest.newBuilder()
                .setGroupId("gg")
                .setServerId(PeerNames.peer(leader.name).toString())
                .setPeerId(PeerNames.peer(follower).toString())
                .setTerm(rig.log(follower).term())
                .setMeta(mark)
                .setUri(PeerNames.encode(leader.name) + " "
                        + Base64.getEncoder().encodeToString(mark.toByteArray()))
                .build();

        byte[] answer = leader.links
                .request(follower, Rpc.CHANNEL, Rpc.encode(install), Duration.ofSeconds(60))
                .toCompletableFuture()
                .get();

        assertThat(Rpc.decode(answer))
                .isInstanceOfSatisfying(
                        InstallSnapshotResponse.class,
                        response -> assertThat(response.getSuccess()).isTrue());
    }

    @Test
    void aLearnerIsNotCurrentByWhatItAnsweredBeforeItWasAdded() {
        String returning = follower(settledLeader());
        remove(returning);
        rig.kill(returning);
        rig.wipe(returning);
        lost = (from, to, payload) -> to.equals(returning);
        rig.revive(returning);
        String leader = rig.leaderWithLease();
        rig.until("a link", () -> rig.node(leader).links.up(returning));

        rig.until("the learner", ask(leader, group -> group.addLearner(returning))::isDone);

        assertThat(rig.node(leader).group.replicas())
                .noneMatch(replica -> replica.node().equals(returning) && replica.lag() >= 0);
    }

    @Test
    void aTransferFailsWhenTheSuccessorStandsAndNobodyWins() {
        String leader = settledLeader();
        lost = (from, to, payload) -> payload[0] == VOTE;

        CompletableFuture<Void> transfer = ask(leader, group -> group.transferLeadership(follower(leader)));

        rig.until("the end of the transfer", transfer::isDone);
        assertThat(transfer).isCompletedExceptionally();
        rig.until("the end of the role", () -> rig.log(leader).role() != Role.LEADER);
    }

    @Test
    void aReplicaVotesAgainAfterItsEngineFailedWhileAVoteWaitedForTheDisk() {
        String leader = settledLeader();
        RaftRig.Node full = rig.node(follower(leader));
        String third = rig.nodes().stream()
                .filter(node -> !node.equals(leader) && !node.equals(full.name))
                .findFirst()
                .orElseThrow();
        // The disk still reports free space, as under a quota, so the replica tries its checkpoint.
        full.disk.failWith((operation, _) -> {
            if (operation.equals("write")) {
                throw new IOException("No space left on device");
            }
        });
        rig.commit(2);
        rig.until("an entry that waits for the disk", () -> full.group.lastIndex() > full.group.appliedIndex());
        rig.until("a vote that waits for the disk, and the next leader", () -> {
            var _ = ask(leader, group -> group.transferLeadership(third));
            return full.group.leader().equals(third);
        });
        int roles = full.machine.roles.size();
        rig.until("a checkpoint that fails the engine", () -> {
            rig.on(full.name, () -> full.machine.checkpoint(full.group));
            return full.engine.failures() > 0;
        });
        rig.until(
                "the next engine",
                () -> full.machine.roles.size() > roles && full.machine.roles.getLast() == Role.FOLLOWER);

        full.disk.failWith((_, _) -> {});
        rig.kill(third);

        rig.commit(3);
    }

    @Test
    void aPromotionFailsWhenTheNewVoterAnswersButDoesNotCatchUp() {
        String behind = follower(settledLeader());
        remove(behind);
        lost = (from, to, payload) -> to.equals(behind) && RaftNodeFaultTest.carriesEntries(payload);
        // The engine counts a replica as caught up within 1,000 entries.
        while (rig.log(rig.leader()).appliedIndex() < 1_100) {
            String leader = rig.leader();
            LongStream.range(0, 100).forEach(_ -> rig.propose(leader, 2));
            rig.until("their outcome", () -> rig.log(leader).pendingBytes() == 0);
        }

        CompletableFuture<Void> promotion = ask(rig.leaderWithLease(), group -> group.promote(behind));

        rig.until("the end of the promotion", promotion::isDone);
        assertThat(promotion).isCompletedExceptionally();
    }
}
