package io.penstock.broker.resend;

import io.penstock.broker.context.NodeState;
import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Target;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.transport.Lanes;
import io.penstock.broker.transport.LoopLane;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The {@link StreamSender}s of all event loops. A sender exists only while its stream has requests. */
public final class Resends implements LeaderRouter.Resender {
    private static final long STEP_MILLIS = 5;

    private final NodeState node;
    private final StreamLeaders leaders;
    private final List<LoopSenders> loops;

    /** The id of the first loop's sender. Those of the other loops follow it. */
    private final long firstId = new SecureRandom().nextLong() >>> 4;

    /** Until when the senders of a stream take turns, after a leader has changed under open requests. */
    private final AtomicLong turnsEnd = new AtomicLong(System.nanoTime());

    public Resends(NodeState node, Lanes lanes, StreamLeaders leaders) {
        this.node = node;
        this.leaders = leaders;
        this.loops = lanes.loops().stream().map(LoopSenders::new).toList();
    }

    @Override
    public StreamLeaders leaders() {
        return leaders;
    }

    @Override
    public boolean take(Router router, Envelope message, Target stream) {
        StreamSender sender =
                router.lane() instanceof LoopLane && mayResend() ? senderOf(router, message, stream) : null;
        return sender != null && sender.take(message, stream, System.nanoTime());
    }

    @Override
    public boolean takeImported(Router router, Envelope message, Target stream) {
        if (!mayResend()) {
            return false;
        }
        return router.lane() instanceof LoopLane
                ? sendCopy(router, message, stream)
                : passToLoop(router, message, stream) || StreamSender.routeByInterest(router, message, stream);
    }

    @Override
    public boolean takeRepublished(Router router, Envelope message, Target stream) {
        if (!mayResend() || !passToLoop(router, message, stream)) {
            return false;
        }
        router.leaders().toOthers(message, stream, StreamSender.OTHERS, null, null);
        return true;
    }

    @Override
    public boolean hasOpenRequests(Router router, Target stream) {
        return router.lane() instanceof LoopLane
                && loops.get(router.lane().index).hasOpenRequests(stream);
    }

    /** A numbered request goes to its leader whatever that node's interest, which would bypass a route's permissions. */
    private boolean mayResend() {
        return node.options().cluster().permissions().equals(RoutePermissions.ALL);
    }

    private StreamSender senderOf(Router router, Envelope message, Target stream) {
        return loops.get(router.lane().index).of(router, message, stream);
    }

    /** Sends a message to the stream alone. An unnumbered one also travels in the stream's account, which keeps the order. */
    private boolean sendCopy(Router router, Envelope message, Target stream) {
        StreamSender sender = senderOf(router, message, stream);
        return (sender != null && sender.takeCopy(message, stream, System.nanoTime()))
                || StreamSender.routeByInterest(router, message, stream);
    }

    /**
     * Only event loops have senders, so a group's thread passes its republished messages to one. A stream always gets them
     * through the same loop, which keeps their order. Returns false if the message is left to ordinary routing.
     */
    private boolean passToLoop(Router from, Envelope message, Target stream) {
        RoutingAccount account = message.account();
        int bytes = ClientRequest.bytesOf(message);
        LoopSenders loop = loops.get(Math.floorMod(stream.key().hashCode(), loops.size()));
        boolean waits = stream.leader() != null || loop.byStream.containsKey(stream.key());
        if (!waits) {
            return false;
        }
        // The copy lasts only until the loop's next turn, so it may go beyond the spare memory.
        if (!account.memory().input().tryCharge(bytes)) {
            boolean dropped = loop.hasOpenRequests(stream);
            account.graph().lane(from.lane()).unrouted += dropped ? 1 : 0;
            return dropped;
        }
        LoopLane lane = loop.lane;
        Routers routers = from.leaders().routers();
        Republished copy = new Republished(
                message.source(), account, message.route(), message.reply(), message.headers(), message.payload());
        try {
            lane.loop.execute(() -> {
                account.memory().input().release(bytes);
                sendRepublished(routers.of(lane), copy, stream);
            });
            return true;
        } catch (RejectedExecutionException _) {
            // The node is stopping.
            account.memory().input().release(bytes);
            return false;
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record Republished(
            Origin origin, RoutingAccount account, String subject, String reply, byte[] headers, byte[] payload) {}

    private void sendRepublished(Router router, Republished copy, Target stream) {
        Envelope message = router.begin();
        try {
            message.open(copy.origin, copy.account, Authority.DATA);
            message.setSubject(copy.subject);
            message.setReply(copy.reply);
            message.content().set(copy.headers, copy.payload);
            sendCopy(router, message, stream);
        } finally {
            router.end(message);
        }
    }

    @Override
    public void answered(RoutingAccount account, byte[] bytes) {
        AnswerBatch.Decoded batch = AnswerBatch.decode(bytes);
        StreamSender sender = loops.get((int) (batch.sender() - firstId))
                .byStream
                .get(new StreamLeaders.Key(account.name(), batch.generation()));
        if (sender != null) {
            sender.answered(batch.answers());
        }
    }

    /** Owned by its loop; any thread may look a sender up. */
    private final class LoopSenders implements StreamSender.OtherLoops {
        private final LoopLane lane;
        private final RequestQueue.Sender identity;
        private final Map<StreamLeaders.Key, StreamSender> byStream = new ConcurrentHashMap<>();
        private boolean scheduled;

        LoopSenders(LoopLane lane) {
            this.lane = lane;
            this.identity = new RequestQueue.Sender(firstId + lane.index);
        }

        /** Null if the stream has no leader to wait for. */
        StreamSender of(Router router, Envelope message, Target stream) {
            StreamSender sender = byStream.get(stream.key());
            String self = node.identity().name();
            if (sender == null
                    && stream.keepsRequests()
                    && (stream.leader() != null || StreamSender.awaitsLeader(self, router, message, stream))) {
                sender = new StreamSender(self, router, identity, message.account(), stream, this);
                byStream.put(stream.key(), sender);
                schedule();
            }
            return sender;
        }

        boolean hasOpenRequests(Target stream) {
            StreamSender sender = byStream.get(stream.key());
            return sender != null && sender.hasOpenRequests();
        }

        @Override
        public void takeTurnsUntil(long end) {
            turnsEnd.accumulateAndGet(end, Math::max);
        }

        @Override
        public long oldestOfClosedConnections(StreamLeaders.Key key, long now) {
            long oldest = RequestQueue.NONE;
            if (now - turnsEnd.get() < 0) {
                for (LoopSenders loop : loops) {
                    StreamSender other = loop == this ? null : loop.byStream.get(key);
                    oldest = other == null ? oldest : Math.min(oldest, other.oldestOfClosedConnections());
                }
            }
            return oldest;
        }

        private void schedule() {
            if (!scheduled && !byStream.isEmpty()) {
                scheduled = true;
                var _ = lane.loop.schedule(this::step, STEP_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void step() {
            scheduled = false;
            long now = System.nanoTime();
            try {
                byStream.values().removeIf(sender -> sender.step(now));
            } finally {
                schedule();
            }
        }
    }
}
