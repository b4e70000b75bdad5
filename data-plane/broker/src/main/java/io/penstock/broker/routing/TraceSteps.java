package io.penstock.broker.routing;

import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.tracing.MessageTrace;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.tracing.TraceHeaders;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** The deliveries of a traced message: records each, and leaves out those that a trace-only message must not make. */
final class TraceSteps {
    private static final String NO_ECHO = "Not delivered because of no echo";
    private static final String DENIED = "Not delivered because subscription denies this subject";
    private static final String CLOSED = "Not delivered because client is closed";
    private static final String EXCEEDED = "Not delivered because auto-unsubscribe exceeded";
    private static final String SLOW = "Not delivered because fast producer not stalled and consumer is slow";
    private static final String NOT_SENT = "Not delivered because remote does not support message tracing";
    private static final String SENT_UNTRACED =
            "Message delivered but remote does not support message tracing so no trace event generated from there";

    /** What counts against the turn for each step, in deliveries. */
    static final int STEP_WORK = 32;

    private TraceSteps() {}

    /** Records the account's own subscriptions that the plan leaves out because of their permissions. */
    static void denied(Envelope message) {
        for (SubscriptionEntry sub : message.account().graph().plainMatches(message.route())) {
            if (!sub.isShadow()
                    && sub.target() instanceof SubscriptionTarget.Client client
                    && sub.filter() != null
                    && sub.filter().denies(message.route())) {
                sent(message.trace(), sub, client, DENIED);
            }
        }
    }

    /** @param delivery makes the real delivery and gives the number of receivers */
    static int toClient(
            Envelope message, DeliveryPlan.Hop hop, SubscriptionTarget.Client target, IntSupplier delivery) {
        MessageTrace trace = message.trace();
        SubscriptionEntry sub = hop.sub();
        if (!follows(trace, hop)) {
            return trace.isOnly() ? 1 : delivery.getAsInt();
        }
        ClientEndpoint client = target.client();
        String error = null;
        if (!client.echoes() && client.equals(message.connection()) && !message.isForwarded()) {
            error = NO_ECHO;
        } else if (!trace.isOnly() && delivery.getAsInt() == 0) {
            boolean exceeded = sub.max() > 0 && sub.delivered() >= sub.max();
            error = exceeded ? EXCEEDED : client.isClosed() ? CLOSED : SLOW;
        }
        sent(trace, sub, target, error);
        return error == null ? 1 : 0;
    }

    private static void sent(
            MessageTrace trace, SubscriptionEntry sub, SubscriptionTarget.Client target, String error) {
        // A tenant is not shown the control plane's connections.
        if (!target.management() && !trace.isFull()) {
            Peer peer = new Peer(
                    Peer.Kind.CLIENT,
                    target.client().id(),
                    target.client().request().name());
            trace.sentToClient(peer, sub.original().account().name(), sub.pattern(), sub.queue(), error);
        }
    }

    /** Records a stream export, and says whether the importer lets the trace follow. */
    private static boolean follows(MessageTrace trace, DeliveryPlan.Hop hop) {
        SubscriptionEntry sub = hop.sub();
        if (!sub.isImport()) {
            return true;
        }
        boolean management = sub.target() instanceof SubscriptionTarget.Client client && client.management();
        if (!management && !trace.isFull()) {
            trace.exported(sub.original().account().name(), hop.subject().text());
        }
        return sub.rewrite().allowsTrace();
    }

    /** Prepares a copy of the message for a handler; false when the handler must not get it. */
    static boolean toHandler(Envelope copy, DeliveryPlan.Hop hop, SubscriptionTarget.Handler target) {
        MessageTrace trace = copy.trace();
        boolean follows = follows(trace, hop);
        if (trace.isOnly() && !(follows && target.function().takesTraces())) {
            return false;
        }
        if (!follows) {
            copy.endTrace();
        } else if (target.function().takesTraces() && !target.function().leavesAccount()) {
            // A stored message must not be traced again each time that it is delivered.
            copy.disableTraceHeader();
        }
        return true;
    }

    /** Sends a message to another node or region, whether it is traced or not. */
    static boolean toNode(Lane lane, Envelope message, RemoteServer node, int place) {
        if (message.trace() == null) {
            return node.deliver(lane, message, place);
        }
        message.choices().addFirst(place, QueueNames.traceMark());
        return toServer(message, node.peer(), null, true, () -> node.deliver(lane, message, place));
    }

    /** Sends a message over a leaf link, whether it is traced or not. */
    static boolean toLeaf(Lane lane, Envelope message, LeafEndpoint link, Slice subject, int place) {
        MessageTrace trace = message.trace();
        if (trace == null) {
            return link.deliver(lane, message, subject, place);
        }
        lane.spend(STEP_WORK);
        BooleanSupplier delivery = () -> link.deliver(lane, message, subject, place);
        if (!link.account().equals(message.account())) {
            // The leaf node of an importer would publish its event in the importer's account.
            trace.exported(link.account().name(), subject.text());
            return trace.isOnly() || sendWith(message, TraceHeaders.DESTINATION, TraceHeaders.DISABLED, delivery);
        }
        Peer peer = new Peer(Peer.Kind.LEAF, link.id(), link.peerName());
        return toServer(message, peer, link.account().name(), link.tracesMessages(), delivery);
    }

    /**
     * A leaf node traces whatever names a destination. Nobody has checked the permissions for the destination in a stored
     * message, or in one that came unmarked over a route.
     */
    static void disableUnchecked(Envelope message) {
        Slice headers = message.content().headers();
        if (message.trace() == null
                && message.connection() == null
                && TraceHeaders.mayAsk(headers.bytes(), headers.offset(), headers.length(), false)
                && !TraceHeaders.DISABLED.equals(
                        TraceHeaders.read(message.headers()).destination())) {
            message.disableTraceHeader();
        }
    }

    private static boolean sendWith(Envelope message, String header, String value, BooleanSupplier delivery) {
        byte[] headers = message.headers();
        message.content().setHeaders(HeaderBlock.with(headers, header, value));
        boolean sent = delivery.getAsBoolean();
        message.content().setHeaders(headers);
        return sent;
    }

    /**
     * @param account that of a leaf link, null for a route
     * @param traces whether the server continues the trace
     */
    private static boolean toServer(
            Envelope message, Peer server, String account, boolean traces, BooleanSupplier delivery) {
        MessageTrace trace = message.trace();
        if (!traces && trace.isOnly()) {
            trace.sentToServer(server, account, NOT_SENT);
            return false;
        }
        boolean sent = traces
                ? sendWith(message, TraceHeaders.HOP, trace.nextHop(), delivery)
                : sendWith(message, TraceHeaders.DESTINATION, TraceHeaders.DISABLED, delivery);
        trace.sentToServer(server, account, !sent ? CLOSED : traces ? null : SENT_UNTRACED);
        return sent;
    }
}
