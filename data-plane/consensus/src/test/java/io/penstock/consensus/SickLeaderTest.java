package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.penstock.consensus.raft.rpc.Rpc;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group on the Raft engine whose leader is sick. */
class SickLeaderTest {
    private static final long REVIEW_MILLIS = 50;
    private static final String ALL = "all";

    private final AtomicReference<String> cutOff = new AtomicReference<>("");
    private final AtomicInteger lostOffers = new AtomicInteger();
    private final RaftRig rig = new RaftRig(links -> new LossyLinks(links, this::loses), 1_200, 300);
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Void> healed = new CompletableFuture<>();
    private RaftRig.Node sick;
    private List<String> others;

    @BeforeEach
    void elect() {
        rig.commit(1);
        rig.untilAllHave(1);
        sick = rig.node(rig.leaderWithLease());
        others = rig.nodes().stream().filter(name -> !name.equals(sick.name)).toList();
    }

    @AfterEach
    void stop() {
        healed.complete(null);
        watch.close();
        rig.close();
    }

    private boolean loses(String from, String to, byte[] payload) {
        String cut = cutOff.get();
        if (cut.equals(ALL) && isOffer(payload)) {
            lostOffers.incrementAndGet();
        }
        return cut.equals(ALL) || cut.equals(to);
    }

    private static boolean isOffer(byte[] payload) {
        try {
            return Rpc.decode(payload) instanceof TimeoutNowRequest;
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    private Fitness hang(boolean cannotWrite, List<String> responsive) {
        return new Fitness("it hangs", cannotWrite, Set.copyOf(responsive), Set.of(sick.name));
    }

    private void keepTelling(Supplier<Fitness> fitness) {
        sick.engine.heed(fitness.get());
        var _ = watch.scheduleWithFixedDelay(
                () -> sick.engine.heed(fitness.get()), REVIEW_MILLIS, REVIEW_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void assertAnotherTakesOver(Fitness hang) {
        keepTelling(() -> healed.isDone() ? Fitness.ALL_WELL : hang);
        assertThat(sick.group.holdsLease()).isFalse();
        rig.until("another leader", () -> others.contains(String.valueOf(rig.leaderNow())));
        rig.commit(2);
        healed.complete(null);
        rig.untilAllHave(2);
        assertThat(rig.numbers(sick.name)).containsExactly(1L, 2L);
    }

    @Test
    void aLeaderGivesUpWithoutItsDisk() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        Thread.ofPlatform().start(() -> {
            synchronized (sick.disk) {
                hanging.complete(null);
                healed.join();
            }
        });
        hanging.join();
        assertAnotherTakesOver(hang(true, others));
    }

    @Test
    void aLeaderWithAHungLoopVotesForTheOnlyOtherNode() {
        rig.kill(others.getLast());
        sick.loop.execute(healed::join);
        assertAnotherTakesOver(hang(false, others.subList(0, 1)));
    }

    @Test
    void aLeaderThatHasResignedRepeatsItsOfferUntilAnotherLeads() {
        cutOff.set(ALL);
        sick.engine.heed(hang(false, others));
        sick.engine.heed(hang(false, others));
        assertThat(lostOffers).hasValue(2);

        cutOff.set("");
        assertAnotherTakesOver(hang(false, others));
        watch.close();
        cutOff.set(ALL);
        sick.engine.heed(Fitness.ALL_WELL);
        assertThat(lostOffers).hasValue(2);
    }

    /** The leader is well, and offers its role to the first of these nodes, which were sick lately. */
    private CompletableFuture<Void> transferToAvoided(List<String> avoided) {
        Fitness lately = new Fitness("", false, Set.of(), Set.copyOf(avoided));
        avoided.forEach(name -> rig.node(name).engine.heed(lately));
        return CompletableFuture.completedFuture(avoided.getFirst())
                .thenComposeAsync(sick.group::transferLeadership, sick.loop);
    }

    @Test
    void anAvoidedFollowerTakesAnOfferIfTheOtherIsAvoidedToo() {
        transferToAvoided(others).join();
        assertThat(rig.leaderWithLease()).isEqualTo(others.getFirst());
    }

    @Test
    void anAvoidedFollowerRefusesAnOfferWhileTheOtherIsWell() {
        assertThatThrownBy(transferToAvoided(others.subList(0, 1))::join)
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(rig.leaderWithLease()).isEqualTo(sick.name);
    }

    @Test
    void aLeaderStaysWhileTheOthersCouldElectNobody() {
        assertThat(sick.engine.heed(hang(false, List.of()))).isEmpty();
        assertThat(sick.engine.heed(hang(true, others.subList(0, 1)))).isEmpty();
        assertThat(sick.engine.heed(hang(true, others))).containsExactly("g");
    }

    @Test
    void aLeaderWithoutItsDiskGivesUpForAVoterThatItsSuccessorAloneHears() {
        String near = others.getFirst();
        cutOff.set(others.getLast());
        Map<String, Set<String>> hears = Map.of(near, Set.of(sick.name, others.getLast()));

        assertThat(sick.engine.heed(new Fitness("it hangs", true, Set.of(near), Set.of(sick.name), hears)))
                .containsExactly("g");
    }

    @Test
    void aLeaderThatIsReplacedWhileItResignsLeavesItsSuccessorAlone() {
        RaftRig.Node next = rig.node(others.getLast());
        sick.group.preferLeaders(others);
        // The review reads this set after it has seen that it leads.
        Set<String> stalling = new AbstractSet<>() {
            @Override
            public Iterator<String> iterator() {
                if (healed.complete(null)) {
                    CompletableFuture.completedFuture(next.name)
                            .thenComposeAsync(sick.group::transferLeadership, sick.loop)
                            .join();
                    rig.commit(2);
                    rig.untilAllHave(2);
                }
                return Collections.emptyIterator();
            }

            @Override
            public int size() {
                return 0;
            }
        };
        sick.engine.heed(new Fitness("it hangs", false, Set.copyOf(others), stalling));
        long term = next.group.term();
        sick.engine.heed(Fitness.ALL_WELL);
        for (int number = 3; number < 20; number++) {
            rig.commit(number);
        }

        assertThat(next.group.term()).isEqualTo(term);
    }

    @Test
    void aSickReplicaRefusesToLeadUntilNoOtherCan() {
        RaftRig.Node leader = sick;
        sick = rig.node(others.getFirst());
        keepTelling(() -> new Fitness("", false, Set.of(), Set.of(sick.name)));
        CompletableFuture<Void> transfer = CompletableFuture.completedFuture(sick.name)
                .thenComposeAsync(leader.group::transferLeadership, leader.loop);
        rig.until("the end of the transfer", transfer::isDone);
        assertThat(transfer).isCompletedExceptionally();

        cutOff.set(others.getLast());
        rig.commit(2);
        rig.kill(leader.name);
        cutOff.set("");

        assertThat(rig.leader()).isEqualTo(sick.name);
        rig.untilAllHave(2);
    }
}
