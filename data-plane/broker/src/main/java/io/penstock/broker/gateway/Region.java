package io.penstock.broker.gateway;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.Lane;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Another region as the router sees it. It outlasts its connections, so the subscriptions that stand for it stay in place
 * while this node dials again. Any thread.
 */
final class Region implements RemoteServer {
    /** A region that has not answered a PING yet counts as far away. */
    private static final long UNMEASURED_NANOS = TimeUnit.HOURS.toNanos(1);

    private final String name;
    private final LongAdder interest = new LongAdder();

    /** The connection that takes messages, or null. */
    private volatile Outbound link;

    Region(String name) {
        this.name = name;
    }

    Outbound link() {
        return link;
    }

    void setLink(Outbound connection) {
        link = connection;
    }

    long subscriptions() {
        return interest.sum();
    }

    @Override
    public ConnectionKind kind() {
        return ConnectionKind.GATEWAY;
    }

    @Override
    public String serverName() {
        return name;
    }

    @Override
    public boolean isClosing() {
        Outbound current = link;
        return current == null || current.isClosing();
    }

    /** Every node dials every region itself, so only a queue relay sends on what another server has sent. */
    @Override
    public boolean takesFrom(Origin origin) {
        return !(origin instanceof Origin.Remote);
    }

    @Override
    public Peer peer() {
        Outbound current = link;
        return current == null ? new Peer(Peer.Kind.GATEWAY, 0, name) : current.peer();
    }

    @Override
    public long roundTripNanos() {
        Outbound current = link;
        long measured = current == null ? 0 : current.roundTripNanos();
        return measured == 0 ? UNMEASURED_NANOS : measured;
    }

    @Override
    public void countInterest(int change) {
        interest.add(change);
    }

    @Override
    public boolean deliver(Lane from, Envelope message, int place) {
        Outbound current = link;
        return current != null && current.deliver(from, message, place);
    }
}
