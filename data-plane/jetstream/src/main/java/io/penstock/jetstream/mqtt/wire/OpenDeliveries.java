package io.penstock.jetstream.mqtt.wire;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node's record of one connection's unacknowledged deliveries, from which a new link continues. Not thread-safe. */
public final class OpenDeliveries {
    private record Open(Sent sent, Acknowledgement expected) {}

    private final long connection;
    private final Map<Integer, Open> open = new HashMap<>();
    private long lastSequence;

    public OpenDeliveries(long connection) {
        this.connection = connection;
    }

    /** Notes a delivery and returns it in the connection's form. */
    public Delivery add(Push.Deliver push) {
        Sent sent = push.sent();
        note(sent, push.qos() == 2 ? Acknowledgement.PUBREC : Acknowledgement.PUBACK);
        return new Delivery(
                sent.packetId(), sent.sequence(), push.qos(), push.duplicate(), sent.sharedFilter(), push.message());
    }

    /** Returns whether to send the PUBREL, which is not so once the client has completed the delivery. */
    public boolean add(Push.Release push) {
        boolean owed = push.sent().sequence() > lastSequence
                || open.containsKey(push.sent().packetId());
        if (owed) {
            note(push.sent(), Acknowledgement.PUBCOMP);
        }
        return owed;
    }

    private void note(Sent sent, Acknowledgement expected) {
        open.put(sent.packetId(), new Open(sent, expected));
        if (sent.sharedFilter() == null) {
            lastSequence = Math.max(lastSequence, sent.sequence());
        }
    }

    /** Returns null if no delivery waits for this packet, so that a client cannot flood the leader with them. */
    public Request.Ack acknowledge(int packetId, Acknowledgement kind) {
        Open delivery = open.get(packetId);
        if (delivery == null || (kind != delivery.expected && kind != Acknowledgement.DISCARD)) {
            return null;
        }
        if (kind == Acknowledgement.PUBREC) {
            note(delivery.sent, Acknowledgement.PUBCOMP);
        } else {
            open.remove(packetId);
        }
        return new Request.Ack(connection, delivery.sent, kind);
    }

    public Request.Resume resume(Attach attach) {
        List<Sent> shared = open.values().stream()
                .map(Open::sent)
                .filter(sent -> sent.sharedFilter() != null)
                .toList();
        return new Request.Resume(connection, attach.clientId(), attach.window(), lastSequence, shared);
    }
}
