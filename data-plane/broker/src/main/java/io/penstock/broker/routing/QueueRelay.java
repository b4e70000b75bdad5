package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.route.WireName;
import io.penstock.broker.transport.Lane;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The second choice for a queue group. The server that was drawn may have no member that takes the message, because they
 * have left meanwhile or may not receive it. It then passes the message to another node or region with members.
 *
 * <p>Behind the group's name a relayed message carries one mark for each node that has passed it on, and for each region
 * that it was passed to. It is never passed to these again, and subscribers outside the group do not get it again.
 *
 * <p>The last resort is a leaf link that ordinary routing leaves out: the one that the message came from, or this node's own
 * link to the hub for a message from another node of the site. Names stay on their side of a link, so a link mark counts the
 * returns instead.
 */
public final class QueueRelay {
    /** First byte of a mark, followed by a node's name. No client's queue group may begin with it. */
    public static final byte MARK = 0;

    /** The marks on a leaf link, by the number of returns. No node's encoded name has a control character. */
    private static final byte[][] LINK_MARKS = {{MARK, 1, '0'}, {MARK, 1, '1'}, {MARK, 1, '2'}, {MARK, 1, '3'}};

    private final Lane lane;
    private final byte[] ownMark;

    QueueRelay(Lane lane, String serverName) {
        this.lane = lane;
        this.ownMark = mark(serverName);
    }

    /** Sends a message from another server on to one that has not declined it; gives the number of nodes reached. */
    int passOn(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        int place = draw(message, plan, group);
        if (place < 0) {
            place = findBehindLeaves(message, plan, group);
        }
        if (place < 0 && !group.isOfServer()) {
            place = nearestRegion(message, plan, group, region -> mayRelay(message, region));
        }
        if (place < 0) {
            chooseReturn(message, plan, group);
            return 0;
        }
        RemoteServer next = plan.nodes[place].server();
        QueueChoices choices = message.choices();
        int earlier = choices.size();
        choices.add(place, group.name);
        message.queues().keepRelayMarks(choices, place);
        choices.add(place, ownMark);
        if (next.kind() == ConnectionKind.GATEWAY) {
            choices.add(place, mark(next.serverName()));
        }
        boolean sent = TraceSteps.toNode(lane, message, next, place);
        choices.truncate(earlier);
        return sent ? 1 : 0;
    }

    private static void chooseReturn(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        if (group.isOfServer() || message.isHidden() || returns(message) == LINK_MARKS.length - 1) {
            return;
        }
        for (LeafPlan.Member member : group.behindLeaves) {
            LeafPlan.Link link = member.place() < 0 ? plan.links[~member.place()] : null;
            if (link != null
                    && link.subject() == null
                    && link.endpoint().relaysQueues()
                    && !link.isIsolatedFrom(message)
                    && !link.endpoint().isClosed()) {
                message.choices().add(member.place(), group.name);
                return;
            }
        }
    }

    private static int returns(Envelope message) {
        int returns = LINK_MARKS.length - 1;
        while (returns > 0 && !message.queues().contains(LINK_MARKS[returns])) {
            returns--;
        }
        return returns;
    }

    /** The mark of a relayed or returned message on a leaf link. */
    static byte[] linkMark(Envelope message, boolean returned) {
        return LINK_MARKS[Math.min(returns(message) + (returned ? 1 : 0), LINK_MARKS.length - 1)];
    }

    public static boolean isLinkMark(byte[] bytes, int offset, int length) {
        for (byte[] mark : LINK_MARKS) {
            if (Arrays.equals(mark, 0, mark.length, bytes, offset, offset + length)) {
                return true;
            }
        }
        return false;
    }

    /** Draws among the nodes that are left, in proportion to their members; -1 when there is none. */
    private int draw(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        int drawn = -1;
        int total = 0;
        for (int i = 0; i < group.elsewhere.length; i++) {
            RemoteServer candidate = plan.nodes[group.elsewhere[i]].server();
            if (!mayRelay(message, candidate)) {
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

    private static int findBehindLeaves(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        for (LeafPlan.Member member : group.behindLeaves) {
            if (member.place() >= 0
                    && LeafRouter.mayRoute(message, member.cluster())
                    && mayRelay(message, plan.nodes[member.place()].server())) {
                return member.place();
            }
        }
        return -1;
    }

    /** The place of the connected region with members whose round trip is the shortest. */
    static int nearestRegion(
            Envelope message, DeliveryPlan plan, DeliveryPlan.Group group, Predicate<RemoteServer> eligible) {
        int nearest = LeafRouter.NOBODY;
        long shortest = Long.MAX_VALUE;
        for (LeafPlan.Member member : group.inRegions) {
            RemoteServer region = plan.nodes[member.place()].server();
            long roundTrip = region.roundTripNanos();
            if (roundTrip < shortest
                    && !region.isClosing()
                    && (member.cluster() == null || LeafRouter.mayRoute(message, member.cluster()))
                    && eligible.test(region)) {
                nearest = member.place();
                shortest = roundTrip;
            }
        }
        return nearest;
    }

    private static boolean mayRelay(Envelope message, RemoteServer candidate) {
        return !message.queues().contains(mark(candidate.serverName()));
    }

    private static byte[] mark(String node) {
        return ((char) MARK + WireName.encode(node)).getBytes(StandardCharsets.ISO_8859_1);
    }
}
