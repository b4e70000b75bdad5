package io.penstock.server.monitor;

import io.penstock.jetstream.cluster.balance.BalancerStatus;
import io.penstock.jetstream.cluster.balance.Obstacle;
import io.penstock.server.metrics.Scrape;

/** The balancer's metrics. Only the metadata leader has them. */
final class BalancerMetrics {
    private BalancerMetrics() {}

    static void write(Scrape scrape, BalancerStatus status) {
        if (status == null) {
            return;
        }
        boolean paused = status.state().equals(BalancerStatus.label(BalancerStatus.State.PAUSED));
        scrape.gauge("penstock_balancer_paused", "1 while an operator has paused the balancer.", paused ? 1 : 0);
        String moves = "Moves of replicas, streams and leaders in the balancer's plan.";
        scrape.gauge("penstock_balancer_moves", moves, status.movesRunning(), "state", "running");
        scrape.gauge("penstock_balancer_moves", moves, status.movesWaiting(), "state", "waiting");
        status.started()
                .forEach((reason, count) -> scrape.counter(
                        "penstock_balancer_moves_started",
                        "Moves that the balancer started.",
                        count,
                        "reason",
                        reason));
        for (Obstacle.Kind kind : Obstacle.Kind.values()) {
            String label = BalancerStatus.label(kind);
            long count = status.obstacles().stream()
                    .filter(obstacle -> obstacle.kind().equals(label))
                    .count();
            scrape.gauge(
                    "penstock_balancer_obstacles", "Problems that the balancer cannot solve.", count, "kind", label);
        }
    }
}
