package io.penstock.broker.routing;

import io.penstock.broker.MessageTarget;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.region.RegionSubjects;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectTree;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Everything that is to be done with a message of one subject in one account, worked out once: denied subscriptions left
 * out, shadows' subjects rewritten, other nodes named once however much they want.
 */
final class DeliveryPlan {
    /**
     * Prefix of the queue groups in which streams take publishes. One has two members in a region while a move ends. Only the
     * newer one is chosen, because a draw would split a connection's publishes between them and lose their order.
     */
    static final String STREAM_PUBLISH_QUEUES = "_sys_penstock_publish_";

    private static final Hop[] NO_HOPS = {};
    private static final Group[] NO_GROUPS = {};
    private static final Node[] NO_NODES = {};

    final Hop[] plain;
    final Group[] groups;
    /** Other nodes and regions that want it for themselves or for a queue group. */
    final Node[] nodes;

    /** Leaf links of this node that want it. */
    final LeafPlan.Link[] links;

    /** The stream that takes the subject, or null. It was looked up at {@link #streamVersion}. */
    StreamLeaders.Target stream;

    Object streamVersion;

    /** Null until the subject is published in an account that others import from. */
    ImportRouter.Takers takers;

    /** Whether all receivers are the account's own clients on this node, outside queue groups. */
    final boolean onlyOwnClients;

    /** The encoded {@link MoveMark}; null unless a stream that takes the subject is moving. */
    final byte[] moveMark;

    private DeliveryPlan(Hop[] plain, Group[] groups, Node[] nodes, LeafPlan.Link[] links, int moveMark) {
        this.moveMark = moveMark == MoveMark.NONE ? null : MoveMark.encode(moveMark);
        this.links = links;
        this.plain = plain;
        this.groups = groups;
        this.nodes = nodes;
        boolean own = groups.length == 0 && nodes.length == 0 && links.length == 0;
        for (Hop hop : plain) {
            own &= !hop.sub().isShadow() && hop.sub().target() instanceof SubscriptionTarget.Client;
        }
        this.onlyOwnClients = own;
    }

    /** The subscriptions and servers that it names. */
    int receivers() {
        int count = plain.length + nodes.length + links.length;
        for (Group group : groups) {
            count += 1 + group.here.length + group.behindLeaves.length + group.inRegions.length;
        }
        return count;
    }

    /** Heap bytes of the subjects that it has rewritten, and of the names of its queue groups. */
    long rewrittenBytes() {
        long bytes = rewrittenBytes(plain);
        for (LeafPlan.Link link : links) {
            bytes += 48
                    + (link.subject() == null
                            ? link.cluster().length
                            : link.subject().length());
        }
        for (Group group : groups) {
            bytes += group.name.length + rewrittenBytes(group.here);
        }
        return bytes;
    }

    private static long rewrittenBytes(Hop[] hops) {
        long bytes = 0;
        for (Hop hop : hops) {
            bytes += hop.subject() == null ? 0 : 48 + hop.subject().length();
        }
        return bytes;
    }

    /**
     * One delivery.
     *
     * @param subject what the receiver is shown, null for the message's own
     */
    record Hop(SubscriptionEntry sub, Slice subject) {}

    /**
     * Another node.
     *
     * @param plain whether it gets every message, and not only those of which a queue group's member is there
     * @param onlyFor the cluster behind a leaf link that all its plain interest comes from, or null
     */
    record Node(RemoteServer server, boolean plain, byte[] onlyFor) {}

    /** A queue group: members here, and other nodes with members. */
    static final class Group {
        final byte[] name;
        final Hop[] here;
        /** Places in {@link DeliveryPlan#nodes}. */
        final int[] elsewhere;
        /** Members there, summed up to and with each. */
        final int[] weights;

        /** Members behind leaf links, which are chosen when the cluster has none of its own. */
        final LeafPlan.Member[] behindLeaves;

        /** Members in other regions, which are chosen when this region has none at all. */
        final LeafPlan.Member[] inRegions;

        Group(
                byte[] name,
                Hop[] here,
                int[] elsewhere,
                int[] weights,
                LeafPlan.Member[] behindLeaves,
                LeafPlan.Member[] inRegions) {
            this.inRegions = inRegions;
            this.behindLeaves = behindLeaves;
            this.name = name;
            this.here = here;
            this.elsewhere = elsewhere;
            this.weights = weights;
        }

        /** Whether its members are streams or other parts of the server. */
        boolean isOfServer() {
            return LeaderRouter.isServerQueue(name);
        }

        int weight() {
            return weights.length == 0 ? 0 : weights[weights.length - 1];
        }
    }

    static DeliveryPlan of(
            RoutingAccount account, SubjectTree.Match<SubscriptionEntry> match, byte[] bytes, int offset, int length) {
        if (match.isEmpty()) {
            return new DeliveryPlan(NO_HOPS, NO_GROUPS, NO_NODES, LeafPlan.NO_LINKS, MoveMark.NONE);
        }
        if (match.plain().length == 1
                && match.queues().length == 0
                && takesAsItIs(account, match.plain()[0])
                && !ServiceTraffic.maySkip(bytes, offset, length, match.plain()[0])) {
            SubscriptionEntry sub = match.plain()[0];
            Hop hop = hop(sub, sub.isAlias() ? new String(bytes, offset, length, StandardCharsets.ISO_8859_1) : null);
            // An answer on its way to an inbox: each has a subject of its own, so no cache spares this.
            return new DeliveryPlan(new Hop[] {hop}, NO_GROUPS, NO_NODES, LeafPlan.NO_LINKS, MoveMark.NONE);
        }
        String subject = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        Builder builder = new Builder(account, subject);
        for (SubscriptionEntry sub : match.plain()) {
            builder.plain(sub);
        }
        for (SubscriptionEntry[] members : match.queues()) {
            for (SubscriptionEntry sub : members) {
                builder.member(sub);
            }
        }
        return builder.build();
    }

    private static boolean takesAsItIs(RoutingAccount account, SubscriptionEntry sub) {
        return sub.account() == account
                && !sub.isRemote()
                && !(sub.target() instanceof SubscriptionTarget.Leaf)
                && sub.original().filter() == null
                && (sub.rewrite() == null || sub.isAlias());
    }

    private static Hop hop(SubscriptionEntry sub, String subject) {
        if (sub.rewrite() == null) {
            return new Hop(sub, null);
        }
        Slice shown = new Slice();
        shown.set(sub.rewrite().rewrite(subject).getBytes(StandardCharsets.ISO_8859_1));
        return new Hop(sub, shown);
    }

    /** Sorts subscriptions out. Groups of one name are one group, whatever their members' patterns. */
    private static final class Builder {
        private final RoutingAccount account;
        private final String subject;
        private final DenyFilter.Answers denials = new DenyFilter.Answers();
        private final List<Hop> plain = new ArrayList<>(4);
        private final List<Node> nodes = new ArrayList<>(2);
        private final Map<String, List<Hop>> here = new LinkedHashMap<>();
        private final Map<String, int[]> elsewhere = new LinkedHashMap<>();

        private final Map<String, List<LeafPlan.Member>> inRegions = new LinkedHashMap<>();

        /** Null until a subscription concerns a leaf link. */
        private LeafPlan leaves;

        /** The first subscription of each stream, by its handler and the subject that it sees. */
        private final Map<Map.Entry<MessageTarget, String>, SubscriptionEntry> streams = new LinkedHashMap<>();

        private int moveMark = MoveMark.NONE;

        Builder(RoutingAccount account, String subject) {
            this.account = account;
            this.subject = subject;
        }

        void plain(SubscriptionEntry sub) {
            if (isKeptFrom(sub)) {
                return;
            }
            if (sub.target() instanceof SubscriptionTarget.Remote remote) {
                wantAll(place(remote.server()), remote.leafCluster());
            } else if (sub.target() instanceof SubscriptionTarget.Leaf leaf) {
                leaves().add(sub, leaf.link(), subject);
            } else if (!isSecondOfStream(sub)) {
                plain.add(hop(sub, subject));
            }
        }

        /** A stream has overlapping subscriptions for a moment when an update replaces a subject. */
        private boolean isSecondOfStream(SubscriptionEntry sub) {
            if (!(sub.target() instanceof SubscriptionTarget.Handler handler)
                    || !handler.function().isStream()) {
                return false;
            }
            String shown = sub.rewrite() == null ? subject : sub.rewrite().rewrite(subject);
            SubscriptionEntry first = streams.putIfAbsent(Map.entry(handler.function(), shown), sub.original());
            return first != null && !first.pattern().equals(sub.original().pattern());
        }

        private void wantAll(int place, String leafCluster) {
            Node before = nodes.get(place);
            byte[] cluster = leafCluster == null ? null : leafCluster.getBytes(StandardCharsets.ISO_8859_1);
            boolean only = !before.plain() || Arrays.equals(cluster, before.onlyFor());
            nodes.set(place, new Node(before.server(), true, only ? cluster : null));
        }

        private LeafPlan leaves() {
            if (leaves == null) {
                leaves = new LeafPlan();
            }
            return leaves;
        }

        void member(SubscriptionEntry sub) {
            if (isKeptFrom(sub)) {
                return;
            }
            if (sub.queue().startsWith(MoveMark.QUEUE_PREFIX)) {
                moveMark = MoveMark.with(moveMark, sub.queue());
                return;
            }
            if (sub.target() instanceof SubscriptionTarget.Remote remote) {
                int place = place(remote.server());
                if (sub.region() != null) {
                    byte[] cluster = remote.leafCluster() == null
                            ? null
                            : remote.leafCluster().getBytes(StandardCharsets.ISO_8859_1);
                    inRegions
                            .computeIfAbsent(sub.queue(), _ -> new ArrayList<>(2))
                            .add(new LeafPlan.Member(place, cluster, sub.units()));
                    return;
                }
                if (remote.leafCluster() != null) {
                    leaves().addRouted(sub, place);
                    return;
                }
                keepOnlyNewestStream(elsewhere, sub.queue());
                int[] weights = elsewhere.getOrDefault(sub.queue(), new int[0]);
                int[] wider = Arrays.copyOf(weights, Math.max(weights.length, place + 1));
                wider[place] = Math.min(wider[place] + sub.weight(), LeafInterest.MAX_WEIGHT);
                elsewhere.put(sub.queue(), wider);
                return;
            }
            if (sub.target() instanceof SubscriptionTarget.Leaf leaf) {
                leaves().add(sub, leaf.link(), subject);
                return;
            }
            keepOnlyNewestStream(here, sub.queue());
            here.computeIfAbsent(sub.queue(), key -> new ArrayList<>(4)).add(hop(sub, subject));
        }

        /** Call before adding a member. Those of one pattern are matched in the order in which they subscribed. */
        private static void keepOnlyNewestStream(Map<String, ?> members, String queue) {
            if (queue.startsWith(STREAM_PUBLISH_QUEUES)) {
                members.remove(queue);
            }
        }

        private boolean isKeptFrom(SubscriptionEntry sub) {
            if (ServiceTraffic.skips(account, subject, sub)) {
                return true;
            }
            DenyFilter filter = sub.original().filter();
            // The account check stands here although the graph is the account's own: it costs nothing per message.
            if (sub.account() != account
                    || (sub.region() != null && (account.isRegionLocal() || RegionSubjects.staysInside(subject)))) {
                return true;
            }
            // An importer's permissions speak of subjects as the importer sees them.
            return filter != null
                    && filter.denies(
                            sub.rewrite() == null ? subject : sub.rewrite().rewrite(subject), denials);
        }

        /** One place a node, even while two connections to it are there at once. */
        private int place(RemoteServer server) {
            String node = server.serverName();
            for (int i = 0; i < nodes.size(); i++) {
                Node known = nodes.get(i);
                if (known.server().kind() == server.kind()
                        && known.server().serverName().equals(node)) {
                    if (!server.isClosing() && known.server() != server) {
                        nodes.set(i, new Node(server, known.plain(), known.onlyFor()));
                    }
                    return i;
                }
            }
            nodes.add(new Node(server, false, null));
            return nodes.size() - 1;
        }

        DeliveryPlan build() {
            Set<String> names = new LinkedHashSet<>(here.keySet());
            names.addAll(elsewhere.keySet());
            if (leaves != null) {
                names.addAll(leaves.groups());
            }
            names.addAll(inRegions.keySet());
            List<Group> groups = new ArrayList<>(names.size());
            names.forEach(name -> groups.add(group(name, here.getOrDefault(name, List.of()), elsewhere.get(name))));
            return new DeliveryPlan(
                    plain.toArray(NO_HOPS),
                    groups.toArray(NO_GROUPS),
                    nodes.toArray(NO_NODES),
                    leaves == null ? LeafPlan.NO_LINKS : leaves.links(),
                    moveMark);
        }

        private Group group(String name, List<Hop> hops, int[] byNode) {
            int count = 0;
            for (int i = 0; byNode != null && i < byNode.length; i++) {
                count += byNode[i] > 0 ? 1 : 0;
            }
            int[] places = new int[count];
            int[] sums = new int[count];
            int sum = 0;
            int at = 0;
            for (int i = 0; byNode != null && i < byNode.length; i++) {
                if (byNode[i] > 0) {
                    sum += byNode[i];
                    places[at] = i;
                    sums[at] = sum;
                    at++;
                }
            }
            return new Group(
                    name.getBytes(StandardCharsets.ISO_8859_1),
                    hops.toArray(NO_HOPS),
                    places,
                    sums,
                    leaves == null ? LeafPlan.NO_MEMBERS : leaves.members(name),
                    inRegions.getOrDefault(name, List.of()).toArray(LeafPlan.NO_MEMBERS));
        }
    }
}
