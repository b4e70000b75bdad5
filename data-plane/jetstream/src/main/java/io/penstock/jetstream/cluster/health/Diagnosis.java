package io.penstock.jetstream.cluster.health;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Judges a node by its own measurements and its peers' reports. Times are milliseconds. Pure, and not thread-safe. */
final class Diagnosis {
    static final long HANG_MILLIS = 1_000;

    /** On an overloaded host a healthy loop can stand still for a second. */
    private static final long LOOP_HANG_MILLIS = 2_000;

    /** A node is avoided until it has been well for so long. */
    static final long RECOVERY_MILLIS = 30_000;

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

    /** A peer's latest report, and when it arrived. */
    record Heard(HealthReport report, long at) {}

    /** @param responsive the peers that work while this node hangs */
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

    Verdict judge(long now, Vitals own, Map<String, Heard> peers) {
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
        } else if (now - quickAt >= SLOW_FOR_MILLIS) {
            ailment = Ailment.SLOW_DISK;
        }
        if (ailment == Ailment.SLOW_DISK || !responsive.isEmpty()) {
            avoidedUntil = now + RECOVERY_MILLIS;
        }
        return new Verdict(
                new HealthReport(ailment, now < avoidedUntil, peakWait, own.probeMillis(), load), responsive);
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
