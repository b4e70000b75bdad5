package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Target;
import java.util.Arrays;

/**
 * Routes a request for a stream's leader separately to JetStream and to its other subscribers, so that a resend reaches only
 * the leader. Owned by the lane's thread.
 */
public final class LeaderRouter {
    private static final byte[] JETSTREAM = "$JS.".getBytes(US_ASCII);
    private static final byte[] SERVER_QUEUES = "_sys_".getBytes(US_ASCII);
    private static final byte[] PUBLISH_QUEUES = DeliveryPlan.STREAM_PUBLISH_QUEUES.getBytes(US_ASCII);

    /** Every node with JetStream subscribes to this subject in each account. */
    private static final String ON_EVERY_NODE = "$JS.API.INFO";

    /** Keeps clients' requests until their leader has answered. */
    public interface Resender {
        StreamLeaders leaders();

        /** Routes a client's request, or returns false to leave it to ordinary routing. */
        boolean take(Router router, Envelope message, Target stream);

        /**
         * Brings another account's publish to a stream that imports it, and to nobody else. Returns false if it is left to
         * ordinary routing in that account.
         */
        boolean takeImported(Router router, Envelope message, Target stream);

        /** Routes a message that a stream republishes, or returns false to leave it to ordinary routing. */
        boolean takeRepublished(Router router, Envelope message, Target stream);

        /** Whether this router's thread has requests for the stream that a message by ordinary routing could pass. */
        boolean hasOpenRequests(Router router, Target stream);

        /** Takes a leader's {@link AnswerBatch}. */
        void answered(RoutingAccount account, byte[] batch);
    }

    private final Router router;
    private final Routers all;

    LeaderRouter(Router router, Routers all) {
        this.router = router;
        this.all = all;
    }

    /** Null unless JetStream runs in a cluster. */
    public Resender resender() {
        return all.resender();
    }

    public Routers routers() {
        return all;
    }

    boolean takes(Envelope message, DeliveryPlan plan) {
        if (resender() == null || !entersHere(message)) {
            return false;
        }
        Target stream = streamOf(message, plan);
        return stream != null
                && message.authority().isStored()
                && message.shownSlice().isEmpty()
                && (message.trace() == null || mayNumberTraced(message, stream))
                && (!message.namesQueues()
                        || (!stream.usesQueue() && !message.queues().isRelayed())
                        || message.queues().contains(stream.queue()))
                && resender().take(router, message, stream);
    }

    private static boolean mayNumberTraced(Envelope message, Target stream) {
        return !message.trace().isOnly() && isPublish(message) && stream.takesNumberedBatches();
    }

    /** A message with a reply subject is repeated by the stream that republishes it. */
    boolean takesRepublished(Envelope message, DeliveryPlan plan) {
        Target stream = resender() == null
                        || !isPublish(message)
                        || !message.replySlice().isEmpty()
                ? null
                : streamOf(message, plan);
        return stream != null && resender().takeRepublished(router, message, stream);
    }

    /** Whether it is a client's request, or a publish that an edge site or another region sent to this node alone. */
    private static boolean entersHere(Envelope message) {
        return switch (message.source()) {
            case Origin.Client _ -> true;
            case Origin.Leaf _, Origin.Remote _ ->
                !message.cameOverRoute() && message.crossesRoutes() && isPublish(message);
            case Origin.Internal _ -> false;
        };
    }

    /** The stream whose leader takes the message, or null. */
    public Target streamOf(Envelope message) {
        return resender() == null ? null : streamOf(message, plan(message));
    }

    private Target streamOf(Envelope message, DeliveryPlan plan) {
        if (message.account().jetStream() == null) {
            return null;
        }
        StreamLeaders leaders = resender().leaders();
        Object version = leaders.version();
        if (plan.streamVersion != version) {
            plan.stream = AuthorityRules.isInbox(message.subjectSlice())
                    ? null
                    : leaders.find(message.account().name(), message.route());
            plan.streamVersion = isPublish(message) ? version : null;
        }
        return plan.stream;
    }

    /** Whether anybody subscribes to the message's subject, here or elsewhere. */
    public boolean hasInterest(Envelope message) {
        DeliveryPlan plan = plan(message);
        return plan.plain.length + plan.groups.length + plan.links.length + plan.nodes.length > 0;
    }

    public static boolean isPublish(Envelope message) {
        return !message.subjectSlice().startsWith(JETSTREAM);
    }

    /** The open route that carries the account to a node, or null. */
    public static RemoteServer routeTo(RoutingAccount account, String node) {
        for (SubscriptionEntry sub : account.graph().plainMatches(ON_EVERY_NODE)) {
            if (sub.target() instanceof SubscriptionTarget.Remote remote
                    && isNode(remote.server(), node)
                    && !remote.server().isClosing()) {
                return remote.server();
            }
        }
        return null;
    }

    private static boolean isNode(RemoteServer server, String name) {
        return server.kind() == ConnectionKind.ROUTER && server.serverName().equals(name);
    }

    /**
     * Delivers to everybody but the account's JetStream. The leader's node gets one copy for both.
     *
     * @param stream null for a message from another node
     * @param mark tells a node to leave JetStream out
     * @param leader the route to the leader's node, or null if it gets no {@code leaderMark} now
     * @return whether it reached anybody but the other nodes of the cluster
     */
    public boolean toOthers(Envelope message, Target stream, byte[] mark, RemoteServer leader, byte[] leaderMark) {
        DeliveryPlan plan = plan(message);
        if (!Router.prepare(message, plan)) {
            return false;
        }
        int reached = deliverHere(message, plan, stream, false);
        if (plan.links.length > 0) {
            reached += router.leaves.deliver(message, plan);
        }
        if (leader == null && plan.nodes.length == 0) {
            return reached > 0;
        }
        Router.prepareForServers(message);
        int leaderPlace = plan.nodes.length;
        for (int i = 0; i < plan.nodes.length; i++) {
            RemoteServer server = plan.nodes[i].server();
            if (leader != null && isNode(server, leader.serverName())) {
                leaderPlace = i;
            } else if (isWanted(message, plan, i)) {
                boolean member = isMember(server, stream);
                reached += send(message, server, i, member ? mark : null) && !member ? 1 : 0;
            }
        }
        if (leader != null) {
            send(message, leader, leaderPlace, leaderMark);
        }
        return reached > 0;
    }

    /**
     * Delivers to the account's JetStream wherever it subscribes in this cluster.
     *
     * @param stream null for a message from another node
     * @param mark tells a node to deliver only to JetStream
     * @return whether JetStream may have got it
     */
    public boolean toJetStream(Envelope message, Target stream, byte[] mark) {
        DeliveryPlan plan = plan(message);
        if (!Router.prepare(message, plan)) {
            return false;
        }
        boolean reached = deliverHere(message, plan, stream, true) > 0;
        Router.prepareForServers(message);
        for (int i = 0; i < plan.nodes.length; i++) {
            if (isMember(plan.nodes[i].server(), stream) && isWanted(message, plan, i)) {
                reached |= send(message, plan.nodes[i].server(), i, mark);
            }
        }
        return reached;
    }

    /** Delivers to the account's JetStream on this node, whose leader has admitted the message. */
    public void toLocalLeader(Envelope message, StreamLeaders.Admitted admitted) {
        DeliveryPlan plan = plan(message);
        int receivers = 0;
        message.admitted = admitted;
        try {
            if (Router.prepare(message, plan)) {
                receivers = deliver(message, plan.plain, true);
                for (DeliveryPlan.Group group : plan.groups) {
                    receivers += deliver(message, group.here, true);
                }
            }
        } finally {
            message.admitted = null;
        }
        admitted.routed(receivers > 0);
    }

    /** Sends a marked message to one node, whatever its interest. */
    public void toNode(Envelope message, RemoteServer node, byte[] mark) {
        message.choices().clear();
        Router.prepareForServers(message);
        send(message, node, 0, mark);
    }

    private int deliverHere(Envelope message, DeliveryPlan plan, Target stream, boolean jetStream) {
        int receivers = deliver(message, plan.plain, jetStream);
        for (DeliveryPlan.Group group : plan.groups) {
            // Another node names only the groups that are meant.
            if (stream == null || isJetStream(message, stream, group.name) == jetStream) {
                receivers += router.deliverToGroup(message, plan, group);
            }
        }
        return receivers;
    }

    private int deliver(Envelope message, DeliveryPlan.Hop[] hops, boolean jetStream) {
        int receivers = 0;
        for (DeliveryPlan.Hop hop : hops) {
            if (isJetStream(message, hop.sub()) == jetStream) {
                receivers += router.deliver(message, hop);
            }
        }
        return receivers;
    }

    /** An importer's stream, or one that records acks and API requests, counts among the other subscribers. */
    private static boolean isJetStream(Envelope message, SubscriptionEntry sub) {
        if (sub.isShadow() || !(sub.target() instanceof SubscriptionTarget.Handler handler)) {
            return false;
        }
        MessageTarget function = handler.function();
        return isPublish(message)
                ? function.isStream()
                : handler.scope() == SubscriptionTarget.Scope.CLUSTER
                        && !function.stores()
                        && !function.leavesAccount();
    }

    private static boolean isJetStream(Envelope message, Target stream, byte[] queue) {
        return isPublish(message)
                ? Arrays.equals(stream.queue(), queue)
                : isServerQueue(queue) && !startsWith(queue, PUBLISH_QUEUES);
    }

    static boolean isServerQueue(byte[] queue) {
        return startsWith(queue, SERVER_QUEUES);
    }

    private static boolean startsWith(byte[] name, byte[] prefix) {
        return name.length >= prefix.length && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }

    private static boolean isMember(RemoteServer server, Target stream) {
        return stream != null && server.kind() == ConnectionKind.ROUTER && stream.isMember(server.serverName());
    }

    private static boolean isWanted(Envelope message, DeliveryPlan plan, int place) {
        return plan.nodes[place].server().takesFrom(message.source())
                && (Router.wantsAll(plan.nodes[place], message)
                        || message.choices().length(place) > 0);
    }

    private boolean send(Envelope message, RemoteServer server, int place, byte[] mark) {
        ImportRouter.addMarks(message, server, place);
        message.batch.addTo(message.choices(), place);
        if (mark != null) {
            message.choices().add(place, mark);
        }
        return TraceSteps.toNode(router.lane(), message, server, place);
    }

    private DeliveryPlan plan(Envelope message) {
        return message.account().graph().plan(router.lane(), message);
    }
}
