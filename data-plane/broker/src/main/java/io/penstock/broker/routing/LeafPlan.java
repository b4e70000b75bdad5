package io.penstock.broker.routing;

import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The part of a {@link DeliveryPlan} that concerns leaf nodes, while it is being built. */
final class LeafPlan {
    static final Link[] NO_LINKS = {};
    static final Member[] NO_MEMBERS = {};

    private final Map<Way, Integer> indexes = new HashMap<>();
    private final List<Link> links = new ArrayList<>();
    private final Map<String, List<Member>> members = new LinkedHashMap<>();

    /**
     * One copy of the message over a link of this node.
     *
     * @param subject the subject in the link's account if the message is imported or has an alias, else null
     * @param cluster messages from this cluster are left out; null for an imported message, which is new to the link
     * @param plain whether it gets every message, and not only those for which a queue group's member is chosen there
     * @param catchAll whether all its subscriptions begin with a wildcard
     * @param guard null unless all its subscriptions have one
     */
    record Link(
            LeafEndpoint endpoint, Slice subject, byte[] cluster, boolean plain, boolean catchAll, InboxGuard guard) {
        boolean admits(Envelope message) {
            if (catchAll && ServiceTraffic.isCall(message)) {
                return false;
            }
            boolean admitted = guard == null || guard.admits(message);
            if (!admitted) {
                message.withhold();
            }
            return admitted;
        }

        boolean isOriginOf(Envelope message) {
            return cluster != null && message.cameFrom(cluster);
        }

        /** An isolated link gets nothing that came over another link, of this node or of another. */
        boolean isIsolatedFrom(Envelope message) {
            return !message.leafCluster().isEmpty() && endpoint.isIsolated() && !isOriginOf(message);
        }
    }

    /**
     * Members of a queue group behind a link.
     *
     * @param place a place in {@link DeliveryPlan#nodes}, or the complement of an index in {@link DeliveryPlan#links}
     * @param cluster as in {@link Link}
     */
    record Member(int place, byte[] cluster, int weight) {}

    private record Way(LeafEndpoint endpoint, String subject, boolean imported) {}

    /** Adds the subscription of a link of this node, or a shadow of one. */
    void add(SubscriptionEntry sub, LeafEndpoint endpoint, String subject) {
        Way way = new Way(endpoint, sub.isShadow() ? sub.rewrite().rewrite(subject) : subject, sub.isImport());
        int index = indexes.computeIfAbsent(way, _ -> open(way, sub));
        Link link = links.get(index);
        InboxGuard guard = sub.guard() == null ? null : link.guard();
        links.set(
                index,
                new Link(
                        endpoint,
                        link.subject(),
                        link.cluster(),
                        link.plain() || sub.queue() == null,
                        link.catchAll() && sub.isCatchAll(),
                        guard));
        if (sub.queue() != null) {
            addMember(sub.queue(), new Member(~index, link.cluster(), sub.units()));
        }
    }

    private int open(Way way, SubscriptionEntry first) {
        Slice subject = null;
        if (first.isShadow()) {
            subject = new Slice();
            subject.set(bytes(way.subject()));
        }
        links.add(new Link(
                way.endpoint(),
                subject,
                way.imported() ? null : bytes(way.endpoint().peerCluster()),
                false,
                true,
                first.guard()));
        return links.size() - 1;
    }

    /** Adds members of a queue group behind a link of the node at this place. */
    void addRouted(SubscriptionEntry sub, int place) {
        addMember(sub.queue(), new Member(place, bytes(sub.leafCluster()), sub.units()));
    }

    private void addMember(String queue, Member member) {
        members.computeIfAbsent(queue, _ -> new ArrayList<>(2)).add(member);
    }

    Link[] links() {
        return links.toArray(NO_LINKS);
    }

    Set<String> groups() {
        return members.keySet();
    }

    Member[] members(String queue) {
        return members.getOrDefault(queue, List.of()).toArray(NO_MEMBERS);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
