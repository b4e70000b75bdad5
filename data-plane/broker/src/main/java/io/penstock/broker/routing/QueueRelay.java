package io.penstock.broker.routing;

import io.penstock.broker.cluster.RouteConnection;
import io.penstock.broker.cluster.RouteTrace;
import io.penstock.broker.route.WireName;
import io.penstock.broker.transport.Lane;
import java.nio.charset.StandardCharsets;

/**
 * The second choice for a queue group. The publisher's node draws a node without knowing what its members may receive. If
 * none of them takes the message, that node passes it to another one with members.
 *
 * <p>Behind the group's name a relayed message carries one mark for each node that has passed it on. It never returns to
 * such a node, and subscribers outside the group do not get it again.
 */
public final class QueueRelay {
    /** First byte of a mark, followed by a node's name. No client's queue group may begin with it. */
    public static final byte MARK = 0;

    private QueueRelay() {}

    /** Sends a message from another node on to one that has not declined it; gives the number of nodes reached. */
    static int passOn(Lane lane, Envelope message, DeliveryPlan route, DeliveryPlan.Group group) {
        int place = draw(lane, message, route, group);
        if (place < 0 || !route.nodes[place].route().takesMore(lane, message)) {
            return 0;
        }
        RouteConnection next = route.nodes[place].route();
        message.choose(place, group.name);
        message.keepRelayMarks(place);
        message.choose(place, mark(next.engine.identity().name()));
        lane.outbox(next).routed(message, next, place, message.chosen);
        RouteTrace trace = next.trace;
        if (trace != null) {
            trace.routed(message, place, message.chosen);
        }
        message.chosen = 0;
        return 1;
    }

    /** Draws among the nodes that are left, in proportion to their members; -1 when there is none. */
    private static int draw(Lane lane, Envelope message, DeliveryPlan route, DeliveryPlan.Group group) {
        int drawn = -1;
        int total = 0;
        for (int i = 0; i < group.elsewhere.length; i++) {
            RouteConnection candidate = route.nodes[group.elsewhere[i]].route();
            // A node of an older release would give the message to its other subscribers a second time.
            if (!candidate.remote().queueRelay()
                    || message.isFor(mark(candidate.remote().node().name()))) {
                continue;
            }
            int members = group.weights[i] - (i == 0 ? 0 : group.weights[i - 1]);
            total += members;
            if (lane.random(total) < members) {
                drawn = group.elsewhere[i];
            }
        }
        return drawn;
    }

    private static byte[] mark(String node) {
        return ((char) MARK + WireName.encode(node)).getBytes(StandardCharsets.ISO_8859_1);
    }
}
