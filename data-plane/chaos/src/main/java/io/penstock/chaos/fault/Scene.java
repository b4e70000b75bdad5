package io.penstock.chaos.fault;

import io.nats.client.Connection;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * What a fault works on.
 *
 * @param random decides who is hit and when
 * @param stream the stream under load
 * @param leader finds the node that faults prefer; empty when it is unknown
 * @param violations for what a fault checks by itself
 * @param endNanos when faults end, on {@link System#nanoTime}
 */
public record Scene(
        ChaosCluster cluster,
        Random random,
        Connection client,
        String stream,
        Supplier<String> leader,
        Violations violations,
        long endNanos) {
    /** A node picked at random. */
    ChaosNode anyNode() {
        List<ChaosNode> nodes = cluster.nodes();
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** The leader half of the time, when it is known. */
    ChaosNode leaderOrAny() {
        return random.nextBoolean() ? leaderIfKnown() : anyNode();
    }

    /** The leader, or any node while it is unknown. */
    ChaosNode leaderIfKnown() {
        String name = leader.get();
        return name.isEmpty() ? anyNode() : cluster.node(name);
    }

    List<ChaosNode> allBut(ChaosNode one) {
        return cluster.nodes().stream()
                .filter(node -> node.number() != one.number())
                .toList();
    }

    boolean over() {
        return System.nanoTime() >= endNanos;
    }

    /** Until the faults end; negative afterwards. */
    Duration left() {
        return Duration.ofNanos(endNanos - System.nanoTime());
    }

    /** Waits a time between the two, at most to the end of the faults. */
    void pause(Duration least, Duration most) {
        await(Math.min(endNanos, System.nanoTime() + between(least, most)));
    }

    /** Waits a time, whatever the end is: what was broken stays broken so long. */
    void hold(Duration least, Duration most) {
        await(System.nanoTime() + between(least, most));
    }

    private long between(Duration least, Duration most) {
        return least.toNanos() + (long) (random.nextDouble() * (most.toNanos() - least.toNanos()));
    }

    private static void await(long until) {
        while (System.nanoTime() < until) {
            LockSupport.parkNanos(Math.min(50_000_000L, until - System.nanoTime()));
        }
    }
}
