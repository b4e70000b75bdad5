package io.penstock.broker.resend;

import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.broker.internal.StreamLeaders.Target;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.resend.OpenRequest.Policy;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.protocol.metrics.RecoveryCheck;
import io.penstock.protocol.time.ClusterTimeouts;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of one event loop's clients to one stream's leader. Owned by that loop, but for {@link #answered}. */
final class StreamSender {
    static final byte[] OTHERS = ResendMark.OTHERS.encode();
    private static final byte[] JETSTREAM = ResendMark.JETSTREAM.encode();

    private static final Logger LOG = LoggerFactory.getLogger(StreamSender.class);

    /** The senders of the node's other event loops. They keep the order of connections that follow each other. */
    interface OtherLoops {
        /** The senders of each stream take turns until this time at least. */
        void takeTurnsUntil(long end);

        /** As {@link RequestQueue#oldestOfClosedConnections} for all of them, but only for a while after a change. */
        long oldestOfClosedConnections(StreamLeaders.Key key, long now);
    }

    private final String self;
    private final OtherLoops others;
    private final Router router;
    private final Consumer<byte[]> localAnswers;
    private final MemoryShare memory;
    private final RequestQueue queue;

    private RoutingAccount account;
    private Target stream;
    private Leader leader;

    /** Null while the leader is on this node or out of reach. */
    private RemoteServer route;

    /** What the queue said at the last step. */
    private volatile long oldestOfClosedConnections = RequestQueue.NONE;

    StreamSender(
            String self,
            Router router,
            RequestQueue.Sender sender,
            RoutingAccount account,
            Target stream,
            OtherLoops others) {
        this.self = self;
        this.others = others;
        this.router = router;
        this.account = account;
        this.stream = stream;
        this.memory = account.memory().input();
        this.localAnswers = batch -> router.leaders().resender().answered(account, batch);
        this.queue =
                new RequestQueue(sender, stream.key().generation(), memory::release, () -> reportLostRequest(stream));
    }

    private static void reportLostRequest(Target stream) {
        RecoveryCheck.REQUEST.count();
        LOG.warn(
                "a request for stream generation {} of account {} was lost on its way to {}, and was sent again",
                stream.key().generation(),
                stream.key().account(),
                stream.leader());
    }

    /** Returns false if the message is left to ordinary routing. */
    boolean take(Envelope message, Target current, long now) {
        if (!prepare(message, current, now) && !awaitsLeader(self, router, message, current)) {
            return false;
        }
        RequestId.Kind kind = ClientRequest.kindOf(message);
        if (kind == RequestId.Kind.GET && goesToAnyReplica(message)) {
            return false;
        }
        Policy policy = policyOf(message, kind, current);
        if (policy == Policy.UNNUMBERED && queue.mayBypass(now)) {
            return false;
        }
        boolean kept = charge(message);
        SocketConnection publisher = message.publisherSocket();
        if (queue.isFull(!kept || memory.isShortOfSpare()) && publisher != null) {
            queue.resumeLater(publisher.pauseInputFor(ClusterTimeouts.REQUEST_WAIT_NANOS));
        }
        boolean hasReply = !message.replySlice().isEmpty();
        if (!kept && !hasReply && kind == RequestId.Kind.PUBLISH && queue.hasOpenRequests()) {
            RequestId id = queue.numberUnkept(kind, ClientRequest.bytesOf(message));
            if (id != null) {
                toAll(message, id);
                return true;
            }
        } else if (!kept && queue.mayBypass(now)) {
            if (!kind.isPublish() || (!hasReply && kind != RequestId.Kind.BATCH)) {
                return false;
            }
            // The publish still gets a number, so that its publisher hears of its loss.
            policy = Policy.UNKEPT;
        } else if (!kept && !hasReply && !queue.hasUnsent()) {
            // A refusal would be silent.
            return false;
        }
        ClientRequest request = new ClientRequest(this, message, kind, policy);
        boolean fits = kept || (policy == Policy.UNKEPT && chargeUnkept(request, publisher));
        if (!fits && policy == Policy.UNKEPT && !queue.hasOpenRequests()) {
            // It can pass nothing.
            return false;
        }
        if (fits && message.pull() != null) {
            message.pull().enteredQueue();
        }
        RequestId id = fits ? queue.add(request, now) : null;
        if (id != null) {
            noteLeader(message);
        }
        request.reachedOthers = toAll(message, id);
        if (!fits) {
            account.graph().lane(router.lane()).unrouted++;
            if (!request.fail(PublishFailure.NO_MEMORY)) {
                request.refuse(message);
            }
        }
        return true;
    }

    /** Routes a message to its other subscribers, and with an id to the leader too. Returns whether it reached others. */
    private boolean toAll(Envelope message, RequestId id) {
        if (id != null && route != null) {
            return router.leaders().toOthers(message, stream, OTHERS, route, ResendMark.FIRST.encode(id));
        }
        if (id != null) {
            MarkedMessages.toLeader(router, message, stream, id, localAnswers);
        }
        return router.leaders().toOthers(message, stream, OTHERS, null, null);
    }

    private static Policy policyOf(Envelope message, RequestId.Kind kind, Target stream) {
        return kind == RequestId.Kind.BATCH && !stream.takesNumberedBatches()
                ? Policy.UNNUMBERED
                : ClientRequest.policyOf(message, kind);
    }

    /**
     * Whether a bucket's direct get takes ordinary routing. One that must leave this node goes to the leader and is kept,
     * because a put waits until its deadline if the node that has its get dies.
     */
    private boolean goesToAnyReplica(Envelope message) {
        return stream.anyReplicaAnswers(message.route())
                && (stream.hasReplicaHere() || route == null || !route.takesBucketGets());
    }

    /**
     * Whether a publish waits although its stream has had no leader for a while. Ordinary routing would leave it without an
     * answer if it reached a subscriber or a leader that hangs.
     */
    static boolean awaitsLeader(String self, Router router, Envelope message, Target stream) {
        return stream.keepsRequests()
                && !message.replySlice().isEmpty()
                && LeaderRouter.isPublish(message)
                && ClientRequest.kindOfPublish(message) == RequestId.Kind.PUBLISH
                && stream.mayGetLeader()
                && stream.isMember(self)
                && router.leaders().hasInterest(message);
    }

    /**
     * Charges for a copy of the message. A publisher that is then paused may go beyond the spare memory, because the copy
     * only takes the place of its connection's next message.
     */
    private boolean charge(Envelope message) {
        int bytes = ClientRequest.bytesOf(message);
        return memory.tryChargeSpare(bytes) || (message.publisherSocket() != null && memory.tryCharge(bytes));
    }

    /** A publisher's pause bounds its requests without a copy. A gateway is not paused, so its requests need memory. */
    private boolean chargeUnkept(ClientRequest request, SocketConnection publisher) {
        if (publisher == null) {
            return memory.tryCharge(request.bytes);
        }
        memory.charge(request.bytes);
        return true;
    }

    /** As {@link #take}, for the stream alone. The publisher is another account or a stream, so it is neither paused nor refused. */
    boolean takeCopy(Envelope message, Target current, long now) {
        RequestId.Kind kind = ClientRequest.kindOfPublish(message);
        Policy policy = policyOf(message, kind, current);
        if (!prepare(message, current, now) || (policy == Policy.UNNUMBERED && queue.mayBypass(now))) {
            return false;
        }
        if (!memory.tryChargeSpare(ClientRequest.bytesOf(message))) {
            return takeUnkept(message, kind, policy);
        }
        ClientRequest request = new ClientRequest(this, message, kind, policy);
        request.reachedOthers = true;
        request.isCopy = true;
        RequestId id = queue.add(request, now);
        if (id != null) {
            toLeader(message, id);
        }
        return true;
    }

    /** By ordinary routing, a copy could reach the next leader before the open requests. It is dropped if they wait. */
    private boolean takeUnkept(Envelope message, RequestId.Kind kind, Policy policy) {
        if (!queue.hasOpenRequests()) {
            return false;
        }
        RequestId id = policy == Policy.UNNUMBERED ? null : queue.numberUnkept(kind, ClientRequest.bytesOf(message));
        if (id == null) {
            account.graph().lane(router.lane()).unrouted++;
        } else {
            toLeader(message, id);
        }
        return true;
    }

    /** Any thread. */
    boolean hasOpenRequests() {
        return queue.hasOpenRequests();
    }

    /** Returns false if the stream's requests need no queue. */
    private boolean prepare(Envelope message, Target current, long now) {
        account = message.account();
        stream = current;
        boolean hasLeader = followLeader(now);
        queue.holdAfter(others.oldestOfClosedConnections(stream.key(), now));
        return hasLeader && (stream.keepsRequests() || queue.hasOpenRequests());
    }

    private void noteLeader(Envelope message) {
        if (message.pull() != null) {
            message.pull().sent(leader);
        }
    }

    /** Tells the queue of a new leader or route. Returns false if there is no leader to wait for. */
    private boolean followLeader(long now) {
        Leader current = stream.leader();
        if (current == null) {
            leader = null;
            return queue.leaderLost(stream.mayGetLeader(), now);
        }
        boolean local = current.node().equals(self);
        boolean same = Objects.equals(current, leader);
        if (same && (local || (route != null && !route.isClosing()))) {
            return true;
        }
        RemoteServer found = local ? null : LeaderRouter.routeTo(account, current.node());
        if (!same || found != route) {
            leader = current;
            route = found;
            queue.leaderChanged(local || found != null, current.term(), now);
            announceTurns(now);
        }
        return true;
    }

    /** Returns true when there is nothing left to do. */
    boolean step(long now) {
        followLeader(now);
        announceTurns(now);
        queue.holdAfter(others.oldestOfClosedConnections(stream.key(), now));
        // This comes before the step, so that it leaves out only what an earlier turn of the loop has flushed.
        oldestOfClosedConnections = queue.oldestOfClosedConnections(now);
        queue.step(now);
        return queue.isIdle();
    }

    private void announceTurns(long now) {
        long end = queue.turnsEnd(now);
        if (end != now) {
            others.takeTurnsUntil(end);
        }
    }

    /** Any thread. */
    long oldestOfClosedConnections() {
        return oldestOfClosedConnections;
    }

    void resend(Envelope message, RequestId id) {
        account.graph().lane(router.lane()).resent++;
        noteLeader(message);
        Target taker = router.leaders().streamOf(message);
        if (taker == null
                || !taker.key().equals(stream.key())
                || (route != null && !route.takesBucketGets() && taker.anyReplicaAnswers(message.route()))) {
            answerHere(id, AnswerBatch.Outcome.NO_SUBSCRIBER);
        } else {
            toLeader(message, id);
        }
    }

    private void toLeader(Envelope message, RequestId id) {
        if (route == null) {
            MarkedMessages.toLeader(router, message, stream, id, localAnswers);
        } else {
            router.leaders().toNode(message, route, ResendMark.RESENT.encode(id));
        }
    }

    void answerHere(RequestId id, AnswerBatch.Outcome outcome) {
        localAnswers.accept(AnswerBatch.of(id, outcome));
    }

    boolean routeByInterest(Envelope message) {
        return routeByInterest(router, message, stream);
    }

    static boolean routeByInterest(Router router, Envelope message, Target stream) {
        // A message from another server reaches only the queue groups that it names.
        message.queues().add(stream.queue(), 0, stream.queue().length);
        return router.leaders().toJetStream(message, stream, JETSTREAM);
    }

    void answered(List<AnswerBatch.Answer> answers) {
        queue.answered(answers, System.nanoTime());
    }

    Router router() {
        return router;
    }
}
