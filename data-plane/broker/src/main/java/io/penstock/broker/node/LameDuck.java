package io.penstock.broker.node;

import io.netty.channel.EventLoop;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.client.ClientRegistry;
import io.penstock.broker.context.NodeState;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends clients away gently: no new ones, notice by INFO, a time of grace, then one close after the other. */
final class LameDuck {
    private static final long LONGEST_GAP_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeState node;
    private final ClientRegistry clients;
    private final EventLoop timer;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    LameDuck(NodeState node, ClientRegistry clients, EventLoop timer) {
        this.node = node;
        this.clients = clients;
        this.timer = timer;
    }

    /** @param unbind closes the listeners */
    synchronized CompletionStage<Void> start(Supplier<Future<Void>> unbind) {
        if (!node.isLameDuck()) {
            node.enterLameDuck();
            unbind.get().onComplete(ignored -> notifyClients());
        }
        return done.copy();
    }

    private void notifyClients() {
        for (Connection connection : clients.all()) {
            connection.sendLameDuck();
        }
        schedule(node.options().lameDuckGrace(), this::closeClients);
    }

    private void closeClients() {
        List<Connection> left = new ArrayList<>(clients.all());
        Collections.shuffle(left, ThreadLocalRandom.current());
        long window = node.options()
                .lameDuckDuration()
                .minus(node.options().lameDuckGrace())
                .toNanos();
        long gap = left.isEmpty() ? 0 : Math.clamp(window / left.size(), 1, LONGEST_GAP_NANOS);
        closeNext(left, gap);
    }

    private void closeNext(List<Connection> left, long gap) {
        if (left.isEmpty()) {
            done.complete(null);
            return;
        }
        left.removeLast().close(ClosedReason.SERVER_SHUTDOWN);
        long wait = gap <= 1 ? 0 : gap / 2 + ThreadLocalRandom.current().nextLong(gap / 2 + 1);
        schedule(Duration.ofNanos(wait), () -> closeNext(left, gap));
    }

    private void schedule(Duration delay, Runnable task) {
        var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
