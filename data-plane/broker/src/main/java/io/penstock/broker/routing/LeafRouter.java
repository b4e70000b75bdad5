package io.penstock.broker.routing;

import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;

/** Decides which leaf links get a message. There is one for each lane. */
final class LeafRouter {
    /** The answer of {@link #draw} when no member may have the message. */
    static final int NOBODY = Integer.MIN_VALUE;

    private final Lane lane;
    private final LinkProbes probes;

    LeafRouter(Lane lane, LinkProbes probes) {
        this.lane = lane;
        this.probes = probes;
    }

    /**
     * Draws the place of a queue group's members behind leaf links, in proportion to their number.
     *
     * @param routed whether links of other nodes take part
     */
    int draw(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group, boolean routed) {
        int drawn = NOBODY;
        int total = 0;
        for (LeafPlan.Member member : group.behindLeaves) {
            int place = member.place();
            boolean open =
                    place < 0 ? takes(plan.links[~place], message) : routed && mayRoute(message, member.cluster());
            if (open) {
                total = Math.min(total + member.weight(), Integer.MAX_VALUE / 2);
                if (lane.random(total) < member.weight()) {
                    drawn = place;
                }
            }
        }
        return drawn;
    }

    /** Whether a message may go to another node for the sake of a link to this cluster. */
    static boolean mayRoute(Envelope message, byte[] cluster) {
        return !message.isHidden() && !message.cameFrom(cluster);
    }

    /** Sends one copy over each link that wants the message, and returns their number. */
    int deliver(Envelope message, DeliveryPlan plan) {
        if (message.isOnlyForStream()) {
            return 0;
        }
        boolean relayed = message.queues().isRelayed();
        if (message.headersLength() > 0 && OriginHeader.isWanted(message.subjectSlice())) {
            // The header is for our own nodes. It names an account that the other server does not know.
            message.content().setHeaders(OriginHeader.removeFrom(message.headers()));
        }
        TraceSteps.disableUnchecked(message);
        int reached = 0;
        for (int i = 0; i < plan.links.length; i++) {
            LeafPlan.Link link = plan.links[i];
            boolean chosen = message.choices().length(~i) > 0;
            boolean returned = chosen && !takes(link, message);
            if (chosen && (relayed || returned) && link.endpoint().relaysQueues()) {
                message.choices().add(~i, QueueRelay.linkMark(message, returned));
            }
            if (chosen ? link.admits(message) : link.plain() && !relayed && takes(link, message)) {
                if (LinkProbes.isProbe(message)) {
                    probes.take(message, link.endpoint(), chosen);
                    reached++;
                    continue;
                }
                Slice subject = link.subject() == null ? message.subjectSlice() : link.subject();
                reached += TraceSteps.toLeaf(lane, message, link.endpoint(), subject, ~i) ? 1 : 0;
            }
        }
        return reached;
    }

    private static boolean takes(LeafPlan.Link link, Envelope message) {
        // Each node of a spoke has a link of its own, which the publisher's node has served.
        return !message.isHidden()
                && !LinkProbes.isAnswer(message)
                && !link.endpoint().isClosed()
                && (link.subject() == null || AuthorityRules.maySend(message, link.subject()))
                && !(message.isRemote() && link.endpoint().isSpoke())
                && !link.isOriginOf(message)
                && !link.isIsolatedFrom(message)
                && link.admits(message);
    }
}
