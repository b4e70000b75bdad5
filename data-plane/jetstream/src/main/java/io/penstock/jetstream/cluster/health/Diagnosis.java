package io.penstock.jetstream.cluster.health;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Judges a node by its own measurements and its peers' reports. Times are milliseconds. Pure, and not thread-safe. */
final class Diagnosis {
    static final long HANG_MILLIS = 1_000;

    /** On an overloaded host a healthy loop can stand still for a second. */
    private static final long LOOP_HANG_MILLIS = 2_000;

    /** A node is avoided until it has been well for so long. */
    static final long RECOVERY_MILLIS = 30_000;

    /** A node is avoided for so long after its links work again. */
    static final long LINK_RECOVERY_MILLIS = 5_000;

    /** So much of {@link Vitals#stallMillis} takes at least two pauses. */
    private static final long STALL_MILLIS = 1_600;

    /** A peer works if its own waits and its silence are this many times shorter than the hang. */
    private static final int HANG_FACTOR = 3;

    private static final long SLOW_PROBE_MILLIS = 100;
    private static final int SLOW_FACTOR = 5;
    private static final long SLOW_FOR_MILLIS = 5_000;

    /** A disk with so many bytes a second beyond twice its peers' load is busy rather than slow. */
    private static final long BUSY_LOAD = 1 << 20;

    /** For each so many bytes a second of that excess, a wait may last a second longer before it is a hang. */
    private static final long LOAD_PER_EXTRA_SECOND = 25 << 20;

    private static final long LOAD_AVERAGE_MILLIS = 2_000;

    /**
     * A peer's latest report, and when it arrived.
     *
     * @param afterStall whether this node had already stalled by then, so that a pause of both shows in the report
     */
    record Heard(HealthReport report, long at, boolean afterStall) {}

    /** @param responsive the peers that are free of what makes this node resign */
    record Verdict(HealthReport report, Set<String> responsive) {}

    private long judgedAt;
    private long work;
    private long load;
    private long peakWait;
    private long peakAt;
    private long quickAt;
    private long avoidedUntil;
    private Ailment diskHang = Ailment.NONE;
    private long diskBlamedUntil;

    Verdict judge(long now, Vitals own, Map<String, Heard> peers, BrokenLinks.Reach reach) {
        long wait = own.longestWait();
        average(now, own.disk().work());
        // The peak lingers, so that disks which return one after the other move nothing.
        if (wait >= peakWait || now - peakAt > HANG_MILLIS) {
            peakWait = wait;
            peakAt = now;
        }
        long peerLoad = peers.values().stream()
                .mapToLong(peer -> peer.report().load())
                .max()
                .orElse(0);
        long excess = Math.max(0, load - 2 * peerLoad);
        if (excess >= BUSY_LOAD || !slowerThanMost(own.probeMillis(), peers.values())) {
            quickAt = now;
        }
        Ailment ailment = Ailment.NONE;
        Set<String> responsive = new HashSet<>();
        Ailment suspected = hang(own, now);
        long limit = suspected == Ailment.LOOP_HANGS ? LOOP_HANG_MILLIS : HANG_MILLIS;
        if (wait >= limit + excess * 1_000 / LOAD_PER_EXTRA_SECOND) {
            ailment = suspected;
            peers.forEach((name, peer) -> {
                long delay = peer.report().waitMillis() + now - peer.at();
                if (!peer.report().ailment().isHang() && delay * HANG_FACTOR < wait) {
                    responsive.add(name);
                }
            });
        } else if (own.stallMillis() >= STALL_MILLIS && responsive.addAll(steady(own.stallMillis(), peers))) {
            ailment = Ailment.STALLS;
        } else if (!reach.cut().isEmpty()) {
            ailment = Ailment.LINK_CUT;
            responsive.addAll(hearingAll(reach, peers));
        } else if (now - quickAt >= SLOW_FOR_MILLIS) {
            ailment = Ailment.SLOW_DISK;
        }
        if (ailment == Ailment.LINK_CUT) {
            avoidedUntil = Math.max(avoidedUntil, now + LINK_RECOVERY_MILLIS);
        } else if (ailment == Ailment.SLOW_DISK || !responsive.isEmpty()) {
            avoidedUntil = now + RECOVERY_MILLIS;
        }
        return new Verdict(
                new HealthReport(
                        ailment,
                        now < avoidedUntil,
                        peakWait,
                        own.probeMillis(),
                        load,
                        own.stallMillis(),
                        reach.hears()),
                responsive);
    }

    /** The peers that ran while this node stalled. */
    private static Set<String> steady(long stallMillis, Map<String, Heard> peers) {
        return select(
                peers,
                peer -> peer.afterStall()
                        && !peer.report().ailment().isHang()
                        && peer.report().stallMillis() * HANG_FACTOR < stallMillis);
    }

    /** The peers that hear the nodes at this node's cut links, and have no cut link of their own. */
    private static Set<String> hearingAll(BrokenLinks.Reach reach, Map<String, Heard> peers) {
        Set<String> names = select(
                peers,
                peer -> !peer.report().ailment().resigns()
                        && peer.report().hears().containsAll(reach.cut()));
        names.retainAll(reach.hears());
        return names;
    }

    private static Set<String> select(Map<String, Heard> peers, Predicate<Heard> wanted) {
        Set<String> names = new HashSet<>();
        peers.forEach((name, peer) -> {
            if (wanted.test(peer)) {
                names.add(name);
            }
        });
        return names;
    }

    private void average(long now, long workSoFar) {
        long elapsed = Math.min(now - judgedAt, LOAD_AVERAGE_MILLIS);
        load += ((workSoFar - work) * 1_000 - load * elapsed) / LOAD_AVERAGE_MILLIS;
        work = workSoFar;
        judgedAt = now;
    }

    private static boolean slowerThanMost(long probeMillis, Collection<Heard> peers) {
        long quicker = peers.stream()
                .filter(peer -> peer.report().probeMillis() * SLOW_FACTOR <= probeMillis)
                .count();
        return probeMillis >= SLOW_PROBE_MILLIS && quicker * 2 > peers.size();
    }

    /** A loop may be waiting for the disk, so the disk is named first, and for a moment after it has returned. */
    private Ailment hang(Vitals own, long now) {
        boolean writes = own.disk().writeMillis() >= HANG_MILLIS / 2;
        if (writes || own.disk().readMillis() >= HANG_MILLIS / 2) {
            diskHang = writes ? Ailment.WRITES_HANG : Ailment.READS_HANG;
            diskBlamedUntil = now + HANG_MILLIS;
        }
        return now < diskBlamedUntil ? diskHang : Ailment.LOOP_HANGS;
    }
}
