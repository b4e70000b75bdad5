package io.penstock.jetstream.cluster.health;

import io.penstock.consensus.Fitness;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.host.GroupRegistry;
import io.penstock.jetstream.host.HostedGroup;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges health reports with the other nodes and acts on them. One thread calls {@link #step}; any may ask. */
public final class NodeHealth {
    /** How often {@link #step} is to be called. */
    public static final long STEP_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(NodeHealth.class);
    private static final String CHANNEL = "health";
    private static final long REPORT_MILLIS = 1_000;
    private static final Duration REPORT_LIFE = Duration.ofSeconds(3);

    /** Once any node waits so long, all probe and report at every step, to learn whether only that one does. */
    private static final long SUSPECT_MILLIS = 200;

    private final PeerLinks links;
    private final RaftEngine raft;
    private final GroupRegistry groups;
    private final DiskSpace room;
    private final Diagnosis diagnosis = new Diagnosis();
    private final BrokenLinks brokenLinks;
    private final Map<String, Diagnosis.Heard> peers = new ConcurrentHashMap<>();

    /** When each node's link was last down or quiet, on the clock of {@link #step}. */
    private final Map<String, Long> lastAway = new ConcurrentHashMap<>();

    private volatile HealthReport own = HealthReport.WELL;
    private volatile Map<String, Ailment> avoided = Map.of();
    private volatile boolean loopStuck;
    private volatile long now;
    private long reportedAt;

    public NodeHealth(PeerLinks links, RaftEngine raft, GroupRegistry groups, DiskSpace room) {
        this.links = links;
        this.raft = raft;
        this.groups = groups;
        this.room = room;
        this.brokenLinks = new BrokenLinks(links.self());
        links.serve(CHANNEL, request -> {
            peers.put(
                    request.peer(),
                    new Diagnosis.Heard(HealthReport.decode(request.payload()), now, own.stallMillis() > 0));
            request.replyUrgent(new byte[0]);
        });
    }

    /**
     * @param millis the time for which this process has been watched, without its pauses
     * @return whether the disk is to be probed now
     */
    public boolean step(long millis, Vitals vitals) {
        now = millis;
        peers.values().removeIf(peer -> millis - peer.at() > REPORT_LIFE.toMillis());
        Set<String> known = links.peers();
        Set<String> hears = new TreeSet<>(known);
        hears.removeIf(peer -> !links.up(peer) || links.quiet(peer));
        lastAway.keySet().retainAll(known);
        known.stream().filter(peer -> !hears.contains(peer)).forEach(peer -> lastAway.put(peer, millis));
        Map<String, Set<String>> peersHear = peersHear(hears);
        BrokenLinks.Reach reach = brokenLinks.judge(millis, known, hears, peersHear);
        Diagnosis.Verdict verdict = diagnosis.judge(millis, vitals, peers, reach);
        HealthReport before = own;
        own = verdict.report().withDiskFull(room.full());
        loopStuck = vitals.loopMillis() >= Diagnosis.HANG_MILLIS;
        avoided = findAvoided();
        boolean due = millis - reportedAt >= REPORT_MILLIS
                || own.avoided() != before.avoided()
                || own.diskFull() != before.diskFull()
                || own.stallMillis() > before.stallMillis()
                || !own.hears().equals(before.hears())
                || own.waitMillis() >= SUSPECT_MILLIS
                || peers.values().stream().anyMatch(peer -> peer.report().waitMillis() >= SUSPECT_MILLIS);
        if (due) {
            reportedAt = millis;
            report();
        }
        giveWay(verdict.responsive(), peersHear);
        logChange(before, reach.cut());
        return due;
    }

    private Map<String, Set<String>> peersHear(Set<String> hears) {
        Map<String, Set<String>> byPeer = new TreeMap<>();
        peers.forEach((name, peer) -> {
            if (hears.contains(name)) {
                byPeer.put(name, peer.report().hears());
            }
        });
        return byPeer;
    }

    private Map<String, Ailment> findAvoided() {
        Map<String, Ailment> nodes = new TreeMap<>();
        peers.forEach((name, peer) -> {
            if (peer.report().avoided()) {
                nodes.put(name, peer.report().ailment());
            }
        });
        if (own.avoided()) {
            nodes.put(links.self(), own.ailment());
        }
        return Collections.unmodifiableMap(nodes);
    }

    private Set<String> fullNodes() {
        Set<String> nodes = new TreeSet<>();
        peers.forEach((name, peer) -> {
            if (peer.report().diskFull()) {
                nodes.add(name);
            }
        });
        if (own.diskFull()) {
            nodes.add(links.self());
        }
        return nodes;
    }

    private void report() {
        byte[] report = own.encode();
        for (String peer : links.peers()) {
            if (links.up(peer)) {
                var _ = links.requestUrgent(peer, CHANNEL, report, REPORT_LIFE);
            }
        }
    }

    private void giveWay(Set<String> responsive, Map<String, Set<String>> peersHear) {
        Ailment ailment = own.ailment();
        Set<String> left = raft.heed(new Fitness(
                ailment.resigns() ? ailment.cause() : "",
                ailment == Ailment.WRITES_HANG,
                responsive,
                avoided.keySet(),
                peersHear,
                fullNodes()));
        for (HostedGroup group : groups.replicas()) {
            if (ailment.isHang() && left.contains(group.name())) {
                group.context().withdrawal().set(true);
            } else if (!group.leading() || group.log().holdsLease()) {
                // A loop that has just woken must first learn that it no longer leads.
                group.context().withdrawal().set(false);
            }
        }
    }

    private void logChange(HealthReport before, Set<String> cut) {
        if (own.ailment() != before.ailment() && own.ailment() != Ailment.NONE) {
            String ends = own.ailment() == Ailment.LINK_CUT ? " (" + String.join(", ", cut) + ")" : "";
            LOG.warn("this node is sick: {}{}", own.ailment().cause(), ends);
        } else if (own.ailment() != before.ailment()) {
            LOG.info("this node is well again");
        } else if (before.avoided() && !own.avoided()) {
            LOG.info("this node may lead again");
        }
    }

    /** What ails this node now, whether or not the others are better off. */
    public Ailment ailment() {
        return own.ailment();
    }

    /** Whether a question to this node's loops would get no answer. */
    public boolean isLoopStuck() {
        return loopStuck;
    }

    /** The nodes that should get no leaders and no new streams. One that is recovering has {@link Ailment#NONE}. */
    public Map<String, Ailment> avoided() {
        return avoided;
    }

    public boolean avoids(String node) {
        return avoided.containsKey(node);
    }

    /** Whether a node was away a moment ago. A starting node's replicas are current long before it can serve as their leader. */
    public boolean hasJustReturned(String node) {
        Long away = lastAway.get(node);
        return away != null && now - away < Diagnosis.RECOVERY_MILLIS;
    }

    /** Whether a node resigns or is recovering. A slow node makes planned transfers instead. */
    public boolean mayHaveResigned(String node) {
        Ailment ailment = avoided.get(node);
        return ailment != null && ailment != Ailment.SLOW_DISK;
    }

    /** Whether this node's disk is at its reserve. */
    public boolean isDiskFull() {
        return own.diskFull();
    }

    public boolean avoidsSelf() {
        return own.avoided();
    }
}
