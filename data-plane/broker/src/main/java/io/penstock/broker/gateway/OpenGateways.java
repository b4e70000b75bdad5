package io.penstock.broker.gateway;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.region.GatewayInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The gateway connections that are past their greeting, and the traffic of those that have ended. Any thread. */
final class OpenGateways {
    private final List<Outbound> outbound = new CopyOnWriteArrayList<>();
    private final List<Inbound> inbound = new CopyOnWriteArrayList<>();
    private final AtomicInteger sockets = new AtomicInteger();

    /** Guarded by this. */
    private TrafficStats ended = TrafficStats.NONE;

    void add(GatewayConnection connection) {
        sockets.incrementAndGet();
        connection.channel().closeFuture().addListener(_ -> sockets.decrementAndGet());
        switch (connection) {
            case Outbound dialled -> outbound.add(dialled);
            case Inbound caller -> {
                // A node dials only when it has given its last connection up, whose interest must not linger here.
                inbound.stream()
                        .filter(old -> isSameNode(old.remote(), caller.remote()))
                        .forEach(old -> old.close(ClosedReason.DUPLICATE_ROUTE));
                inbound.add(caller);
            }
        }
    }

    private static boolean isSameNode(GatewayInfo one, GatewayInfo other) {
        return one.region().equals(other.region()) && one.serverId().equals(other.serverId());
    }

    /** False when it was never open. */
    synchronized boolean remove(GatewayConnection connection) {
        boolean removed = outbound.remove(connection) || inbound.remove(connection);
        ended = ended.plus(connection.traffic());
        return removed;
    }

    List<Outbound> outbound() {
        return outbound;
    }

    List<Inbound> inbound() {
        return inbound;
    }

    List<GatewayConnection> all() {
        List<GatewayConnection> all = new ArrayList<>(outbound);
        all.addAll(inbound);
        return all;
    }

    /** Whether a socket is open, also that of a connection which is sending its last bytes. */
    boolean hasSockets() {
        return sockets.get() > 0;
    }

    synchronized TrafficStats traffic() {
        return all().stream().map(GatewayConnection::traffic).reduce(ended, TrafficStats::plus);
    }
}
