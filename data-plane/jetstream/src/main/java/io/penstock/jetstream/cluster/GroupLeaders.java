package io.penstock.jetstream.cluster;

import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.time.ClusterTimeouts;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tells all nodes who leads each Raft group. A leader announces itself from its group's loop, from its first lease until its
 * term ends. Announcements are taken on the link's thread, so that a node whose loops hang still finds the leaders for its clients.
 */
final class GroupLeaders {
    private static final String CHANNEL = "leaders";
    private static final long ANNOUNCE_NANOS = 250_000_000L;

    /** A new leader looks this often whether it has its lease. */
    private static final long LEASE_POLL_NANOS = 10_000_000L;

    /** A leader that was silent for this long did not hand over. */
    private static final long SILENT_NANOS = 1_000_000_000L;

    private record Heard(Leader leader, long at) {}

    private final PeerLinks links;
    private final LongSupplier steady;
    private final Predicate<String> hung;
    private final Consumer<Leader> lost;
    private final Map<String, Heard> byGroup = new ConcurrentHashMap<>();

    /**
     * @param hung selects the nodes that resign without a planned transfer
     * @param lost gets the last leader of a group that has one again, if it did not hand over
     */
    GroupLeaders(PeerLinks links, LongSupplier steady, Predicate<String> hung, Consumer<Leader> lost) {
        this.links = links;
        this.steady = steady;
        this.hung = hung;
        this.lost = lost;
        links.serve(CHANNEL, notice -> {
            ByteReader in = new ByteReader(notice.payload());
            heard(new Leader(in.text(), notice.peer(), in.varint()));
        });
    }

    /** Announces this node until its term ends. On the group's loop. */
    void startedLeading(GroupContext group) {
        announce(group, new Leader(group.name(), links.self(), group.log().term()), false);
    }

    /** A leader that stalls goes on without its lease, so that requests keep waiting for it or its successor. */
    private void announce(GroupContext group, Leader self, boolean hadLease) {
        if (!group.leading() || group.isStopped() || group.log().term() != self.term()) {
            return;
        }
        boolean due = hadLease || group.sure();
        if (due) {
            heard(self);
            byte[] notice =
                    new ByteWriter(64).text(self.group()).varint(self.term()).toBytes();
            for (String peer : links.peers()) {
                if (links.up(peer)) {
                    links.send(peer, CHANNEL, notice);
                }
            }
        }
        var _ = group.loop().schedule(due ? ANNOUNCE_NANOS : LEASE_POLL_NANOS, () -> announce(group, self, due));
    }

    private synchronized void heard(Leader leader) {
        long now = now();
        Heard before = byGroup.get(leader.group());
        // A recovered group may go on in a lower term.
        if (before != null
                && leader.term() < before.leader.term()
                && now - before.at < ClusterTimeouts.REQUEST_WAIT_NANOS) {
            return;
        }
        boolean same = before != null && before.leader.equals(leader);
        if (before != null && !same && (now - before.at > SILENT_NANOS || hung.test(before.leader.node()))) {
            lost.accept(before.leader);
        }
        byGroup.put(leader.group(), new Heard(same ? before.leader : leader, now));
    }

    /** The group's last leader, or null if none was heard within the time that requests wait. */
    Leader of(String group) {
        Heard heard = byGroup.get(group);
        return heard == null || now() - heard.at > ClusterTimeouts.REQUEST_WAIT_NANOS ? null : heard.leader;
    }

    /** A pause of this node does not count as a leader's silence. */
    private long now() {
        long nanos = System.nanoTime();
        long paused = nanos - links.clock().running(nanos);
        return steady.getAsLong() - paused;
    }
}
