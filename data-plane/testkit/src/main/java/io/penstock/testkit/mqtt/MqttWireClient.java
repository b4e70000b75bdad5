package io.penstock.testkit.mqtt;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * A blocking MQTT client that sends only what it is told: it neither pings, resends nor reconnects. One thread may read
 * while another sends.
 */
public final class MqttWireClient implements AutoCloseable {
    /** The protocol level of MQTT 3.1.1. */
    public static final int V3 = 4;

    public static final int V5 = 5;

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("mqtt.patience", 60));

    private final Socket socket;
    private final DataInputStream in;
    private final int version;

    /** Packets that arrived while {@link #expect} waited for another type. */
    private final Deque<Packet> skipped = new ArrayDeque<>();

    private Packet connack;
    private int lastId;

    /** Wraps a connected socket and sends nothing. */
    public MqttWireClient(Socket socket, int version) throws IOException {
        this.socket = socket;
        this.version = version;
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 2048));
    }

    /** Opens a loopback connection and sends nothing. */
    public static MqttWireClient open(int port, int version) {
        try {
            return new MqttWireClient(new Socket(InetAddress.getLoopbackAddress(), port), version);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Connects on loopback, and fails unless the server accepts. */
    public static MqttWireClient connect(int port, Connect connect) {
        MqttWireClient client = open(port, connect.version());
        Packet answer = client.handshake(connect);
        if (answer.type() != Packet.Type.CONNACK || answer.reason() != 0) {
            client.close();
            throw new AssertionError("CONNECT got " + answer + " " + answer.values(Property.REASON_STRING));
        }
        return client;
    }

    /** Sends CONNECT and returns whatever comes first. */
    public Packet handshake(Connect connect) {
        send(connect.bytes());
        connack = read();
        return connack;
    }

    public int version() {
        return version;
    }

    public Packet connack() {
        return connack;
    }

    /**
     * Subscribes and returns the granted QoS or the reason code.
     *
     * @param options the QoS, in version 5 with the other subscription option bits
     */
    public int subscribe(String filter, int options) {
        return subscribe(List.of(filter), options).getFirst();
    }

    public int subscribe(String filter, int options, int subscriptionId) {
        sendSubscribe(List.of(filter), options, Property.SUBSCRIPTION_ID.write(new Fields(), subscriptionId));
        return expect(Packet.Type.SUBACK, lastId).reason();
    }

    /** Subscribes with one packet, and returns a code for each filter. */
    public List<Integer> subscribe(List<String> filters, int options) {
        sendSubscribe(filters, options, new Fields());
        return expect(Packet.Type.SUBACK, lastId).reasons();
    }

    /** Does not wait for SUBACK. */
    public void sendSubscribe(String filter, int options) {
        sendSubscribe(List.of(filter), options, new Fields());
    }

    private void sendSubscribe(List<String> filters, int options, Fields properties) {
        Fields packet = new Fields().int16(nextId()).properties(version, properties);
        filters.forEach(filter -> packet.text(filter).int8(options));
        send(packet.packet(Packet.Type.SUBSCRIBE, 2));
    }

    public int unsubscribe(String filter) {
        sendUnsubscribe(List.of(filter));
        return expect(Packet.Type.UNSUBACK, lastId).reason();
    }

    public void sendUnsubscribe(List<String> filters) {
        Fields fields = new Fields().int16(nextId()).properties(version, new Fields());
        filters.forEach(fields::text);
        send(fields.packet(Packet.Type.UNSUBSCRIBE, 2));
    }

    public int publish(String topic, String payload, int qos) {
        return publish(Publish.of(topic, payload, qos));
    }

    /** Publishes, completes the exchange of the message's QoS, and returns the reason code of PUBACK or PUBREC. */
    public int publish(Publish message) {
        int id = nextId();
        send(message, id);
        if (message.qos() == 0) {
            return 0;
        }
        int reason = expect(message.qos() == 1 ? Packet.Type.PUBACK : Packet.Type.PUBREC, id)
                .reason();
        if (message.qos() == 2 && reason < 0x80) {
            send(Packet.Type.PUBREL, id);
            expect(Packet.Type.PUBCOMP, id);
        }
        return reason;
    }

    /** Returns the next message, after completing the exchange of its QoS. */
    public Packet receive() {
        Packet message = expect(Packet.Type.PUBLISH);
        if (message.qos() == 1) {
            send(Packet.Type.PUBACK, message.id());
        } else if (message.qos() == 2) {
            send(Packet.Type.PUBREC, message.id());
            expect(Packet.Type.PUBREL, message.id());
            send(Packet.Type.PUBCOMP, message.id());
        }
        return message;
    }

    public void ping() {
        send(new Fields().packet(Packet.Type.PINGREQ, 0));
        expect(Packet.Type.PINGRESP);
    }

    /** Sends DISCONNECT and waits until the server has closed the connection. */
    public void disconnect() {
        send(new Fields().packet(Packet.Type.DISCONNECT, 0));
        expect(Packet.Type.CLOSED);
        close();
    }

    public void send(Publish message, int packetId) {
        send(message.bytes(version, packetId));
    }

    /** Sends PUBACK, PUBREC, PUBREL or PUBCOMP. */
    public void send(Packet.Type type, int packetId) {
        send(new Fields().int16(packetId).packet(type, type == Packet.Type.PUBREL ? 2 : 0));
    }

    public void send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException e) {
            // The next read reports the closed connection, after whatever the server said first.
        }
    }

    /** Returns the next packet of this type, and keeps packets of other types for later reads. */
    public Packet expect(Packet.Type type) {
        for (Iterator<Packet> earlier = skipped.iterator(); earlier.hasNext(); ) {
            Packet packet = earlier.next();
            if (packet.type() == type) {
                earlier.remove();
                return packet;
            }
        }
        while (true) {
            Packet packet = readSocket(PATIENCE);
            if (packet.type() == type) {
                return packet;
            }
            if (packet.type() == Packet.Type.CLOSED || packet.type() == Packet.Type.SILENCE) {
                throw new AssertionError("expected " + type + " but got " + packet + " after "
                        + skipped.stream()
                                .limit(10)
                                .map(other -> other + " " + other.values(Property.REASON_STRING))
                                .toList());
            }
            skipped.add(packet);
        }
    }

    public Packet expect(Packet.Type type, int packetId) {
        Packet packet = expect(type);
        if (packet.id() != packetId) {
            throw new AssertionError("expected " + type + " for packet id " + packetId + ", not " + packet.id());
        }
        return packet;
    }

    public Packet read() {
        return read(PATIENCE);
    }

    /** Returns the next packet, or one of type CLOSED or SILENCE. */
    public Packet read(Duration limit) {
        return skipped.isEmpty() ? readSocket(limit) : skipped.remove();
    }

    private Packet readSocket(Duration limit) {
        int header = -1;
        try {
            socket.setSoTimeout(Math.max(1, (int) limit.toMillis()));
            header = in.readUnsignedByte();
            socket.setSoTimeout((int) PATIENCE.toMillis());
            return Packet.decode(version, header, Fields.readBytes(in, Fields.readVarint(in)));
        } catch (SocketTimeoutException e) {
            // After half a packet the connection is unusable.
            return new Packet(header < 0 ? Packet.Type.SILENCE : Packet.Type.CLOSED, 0);
        } catch (IOException e) {
            return new Packet(Packet.Type.CLOSED, 0);
        }
    }

    private int nextId() {
        lastId = lastId % 65_535 + 1;
        return lastId;
    }

    /** Closes the socket without DISCONNECT, like a device that fails. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
