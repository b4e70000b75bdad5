package io.penstock.broker.remote;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.resend.MarkedMessages;
import io.penstock.broker.resend.ResendMark;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.QueueNames;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.Router;
import io.penstock.broker.trace.MessageTraces;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.Slice;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Routes the messages that another server sends, and counts them. On the connection's loop, but for the counts. */
public final class MessageReader {
    private final NodeState node;
    private final Router router;
    private final Origin origin;
    private final MarkedMessages marked;
    private final boolean gateway;
    private final Supplier<Peer> sender;
    private final Consumer<Envelope> onUnwanted;
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytesRead = new AtomicLong();

    /**
     * @param sender how a trace names the connection
     * @param onUnwanted gets each message that reached nobody
     */
    public MessageReader(
            NodeState node, Router router, RemoteServer from, Supplier<Peer> sender, Consumer<Envelope> onUnwanted) {
        this.node = node;
        this.router = router;
        this.origin = new Origin.Remote(from);
        this.gateway = from.kind() == ConnectionKind.GATEWAY;
        this.marked = new MarkedMessages(router, from);
        this.sender = sender;
        this.onUnwanted = onUnwanted;
    }

    /** @param account null when the message is only to be counted */
    public void read(RouteParser message, byte[] bytes, LocalAccount account) {
        messages.lazySet(messages.get() + 1);
        bytesRead.lazySet(bytesRead.get() + message.contentLength());
        Envelope envelope = account == null ? null : router.begin();
        if (envelope == null) {
            return;
        }
        try {
            envelope.open(origin, account, Authority.COMMAND);
            if (gateway) {
                envelope.setFromRegion();
            } else {
                AccountLane counters = account.graph().lane(router.lane());
                counters.routeInMessages++;
                counters.routeInBytes += message.contentLength();
            }
            boolean traced = message.queueCount() > 0
                    && QueueNames.isTraceMark(bytes, message.queueOffset(0), message.queueLength(0));
            int last = message.queueCount() - 1;
            ResendMark mark = gateway || last < 0
                    ? null
                    : ResendMark.of(bytes, message.queueOffset(last), message.queueLength(last));
            describe(message, bytes, envelope, traced ? 1 : 0, mark == null ? last : last - 1);
            if (traced && !startTrace(envelope)) {
                return;
            }
            boolean unwanted = mark == null
                    ? router.route(envelope) == 0
                    : !marked.route(envelope, mark, bytes, message.queueOffset(last));
            if (unwanted) {
                onUnwanted.accept(envelope);
            }
        } finally {
            router.end(envelope);
        }
    }

    /** The publisher's node has checked its permissions. */
    private boolean startTrace(Envelope envelope) {
        return MessageTraces.start(node, envelope, sender.get(), _ -> true) instanceof MessageTraces.Verdict.Route;
    }

    private static void describe(RouteParser message, byte[] bytes, Envelope envelope, int firstQueue, int lastQueue) {
        envelope.setSubject(bytes, message.subjectOffset(), message.subjectLength(), message.subjectHash(bytes));
        if (message.clusterLength() > 0) {
            Slice tag = envelope.leafCluster();
            tag.set(bytes, message.clusterOffset(), message.clusterLength());
            if (tag.startsWith(InterestTag.FROM_REGION)) {
                int mark = InterestTag.FROM_REGION.length;
                tag.set(bytes, tag.offset() + mark, tag.length() - mark);
                envelope.setFromRegion();
            }
        }
        if (message.hasShown()) {
            envelope.shownSlice().set(message.shown(bytes));
        }
        envelope.replySlice().set(bytes, message.replyOffset(), message.replyLength());
        envelope.content()
                .setParsed(
                        bytes,
                        message.contentOffset(),
                        message.headerLength(),
                        message.contentLength(),
                        message.tailOffset());
        for (int i = firstQueue; i <= lastQueue; i++) {
            int move = MoveMark.decode(bytes, message.queueOffset(i), message.queueLength(i));
            if (move != MoveMark.NONE) {
                envelope.setMoveMark(move);
            } else if (!AuthorityMark.read(bytes, message.queueOffset(i), message.queueLength(i), envelope)
                    && !envelope.batch.read(bytes, message.queueOffset(i), message.queueLength(i))) {
                envelope.queues().add(bytes, message.queueOffset(i), message.queueLength(i));
            }
        }
    }

    public long messages() {
        return messages.get();
    }

    public long bytes() {
        return bytesRead.get();
    }
}
