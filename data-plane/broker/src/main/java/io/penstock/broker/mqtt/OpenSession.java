package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.mqtt.port.Acknowledgement;
import java.util.List;

/** The parts of a connection after CONNACK, and the dispatch of packets to them. On the connection's loop. */
final class OpenSession {
    final Publishes publishes;
    final StoredDeliveries stored;
    final LiveDeliveries live;
    final SubscriptionRequests requests;

    private final AttachedClient client;
    private final SubscriptionTable table;
    private final SubscriptionChanges changes;
    private final WaitingMessages waitingLive;

    OpenSession(AttachedClient client, int window) {
        this.client = client;
        this.table = new SubscriptionTable(client.connection());
        this.changes = new SubscriptionChanges(table);
        this.waitingLive = new WaitingMessages(client, changes);
        this.publishes = new Publishes(client, table);
        this.stored = new StoredDeliveries(client, table, changes, waitingLive, window);
        this.live = new LiveDeliveries(client, table, changes, waitingLive, stored.replay);
        this.requests = new SubscriptionRequests(client, table, changes, waitingLive, stored.replay);
    }

    /** Handles any packet but CONNECT, PUBLISH and DISCONNECT. */
    void receive(MqttMessage packet) {
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBACK -> stored.acknowledge(Acknowledgement.PUBACK, idOf(packet));
            case PUBREC -> {
                boolean refused = packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader header
                        && header.reasonCode() < 0;
                stored.acknowledge(refused ? Acknowledgement.DISCARD : Acknowledgement.PUBREC, idOf(packet));
            }
            case PUBCOMP -> stored.acknowledge(Acknowledgement.PUBCOMP, idOf(packet));
            case PUBREL -> publishes.release(idOf(packet));
            case PINGREQ -> publishes.then(() -> client.connection().send(PacketCodec.PINGRESP));
            case SUBSCRIBE -> subscribe((MqttSubscribeMessage) packet);
            case UNSUBSCRIBE ->
                unsubscribe(
                        idOf(packet),
                        ((MqttUnsubscribeMessage) packet).payload().topics());
            default -> throw new PacketException(Reason.PROTOCOL_ERROR, "unexpected " + type + " packet");
        }
    }

    private static int idOf(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    private void subscribe(MqttSubscribeMessage packet) {
        requests.check(packet);
        ReadPause pause = client.connection().pauseInput();
        publishes.then(() -> requests.subscribe(packet, () -> resume(pause)));
    }

    private void unsubscribe(int packetId, List<String> filters) {
        SubscriptionRequests.checkCount(filters.size());
        ReadPause pause = client.connection().pauseInput();
        publishes.then(() -> requests.unsubscribe(filters, codes -> {
            client.connection().send(client.codec().unsuback(packetId, codes));
            resume(pause);
        }));
    }

    /** Lets the loop poll its other sockets first, since a refused request is answered without any wait. */
    private void resume(ReadPause pause) {
        client.connection().lane.nextTurn(pause::resume);
    }

    void permissionsChanged() {
        client.connection().subscriptions.applyPermissions(_ -> {}, requests::restore);
    }

    long heldBytes() {
        return publishes.heldBytes()
                + stored.heldBytes()
                + table.heldBytes()
                + changes.heldBytes()
                + waitingLive.heldBytes();
    }
}
