package io.penstock.benchmarks.mqtt;

import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Publish;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** An MQTT 3.1.1 client that makes no object per received message, so that it leaves the cores to the broker. One thread. */
final class Device implements AutoCloseable {
    static final int SMALL_BUFFER_BYTES = 256;

    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBSCRIBE = 0x82;
    private static final int SUBACK = 9;
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket;
    private final ByteBuffer input;
    private final ByteArrayOutputStream acknowledgements = new ByteArrayOutputStream();
    private boolean sessionPresent;

    /** Where the body of the last packet begins in {@link #input}. */
    private int body;

    private Device(Socket socket, int bufferBytes) {
        this.socket = socket;
        this.input = ByteBuffer.allocate(bufferBytes).flip();
    }

    /** @param bufferBytes at least the size of the largest packet that the client will get */
    static Device connect(int port, String id, boolean persistent, int bufferBytes) throws IOException {
        Device device = new Device(new Socket(InetAddress.getLoopbackAddress(), port), bufferBytes);
        try {
            device.socket.setTcpNoDelay(true);
            device.socket.setSoTimeout(TIMEOUT_MILLIS);
            Connect connect = Connect.of(MqttWireClient.V3, id).keepAlive(0);
            device.send((persistent ? connect.persistent() : connect).bytes());
            device.expect(CONNACK);
            int code = device.input.get(device.body + 1);
            if (code != 0) {
                throw new IOException(id + " was refused with return code " + code);
            }
            device.sessionPresent = device.input.get(device.body) == 1;
            return device;
        } catch (IOException e) {
            device.close();
            throw e;
        }
    }

    static byte[] message(String topic, int payloadBytes, int qos) {
        return Publish.of(topic, "x".repeat(payloadBytes), qos).bytes(MqttWireClient.V3, 1);
    }

    boolean sessionPresent() {
        return sessionPresent;
    }

    /** @param filter shorter than 120 bytes */
    void subscribe(String filter, int qos) throws IOException {
        byte[] text = filter.getBytes(StandardCharsets.UTF_8);
        send(ByteBuffer.allocate(text.length + 7)
                .put((byte) SUBSCRIBE)
                .put((byte) (text.length + 5))
                .putShort((short) 1)
                .putShort((short) text.length)
                .put(text)
                .put((byte) qos)
                .array());
        expect(SUBACK);
        if (input.get(body + 2) != qos) {
            throw new IOException(filter + " was not granted at QoS " + qos);
        }
    }

    void send(byte[] packets) throws IOException {
        socket.getOutputStream().write(packets);
    }

    void publishAndWait(byte[] message) throws IOException {
        send(message);
        expect(PUBACK);
    }

    /** Waits for a message and returns the size of its payload. Its PUBACK leaves before the next read of the socket. */
    int receive() throws IOException {
        int qos = (expect(PUBLISH) >> 1) & 3;
        int payload = body + 2 + input.getShort(body);
        if (qos > 0) {
            acknowledgements.write(PUBACK << 4);
            acknowledgements.write(2);
            acknowledgements.write(input.array(), payload, 2);
            payload += 2;
        }
        return input.position() - payload;
    }

    /** Reads one packet and returns its first byte. */
    private int expect(int type) throws IOException {
        fill(1);
        int first = input.get() & 0xff;
        if (first >> 4 != type) {
            throw new IOException("expected packet type " + type + " but got " + (first >> 4));
        }
        int length = 0;
        byte digit = -1;
        for (int shift = 0; digit < 0; shift += 7) {
            fill(1);
            digit = input.get();
            length |= (digit & 0x7f) << shift;
        }
        fill(length);
        body = input.position();
        input.position(body + length);
        return first;
    }

    private void fill(int bytes) throws IOException {
        while (input.remaining() < bytes) {
            flush();
            input.compact();
            int read = socket.getInputStream().read(input.array(), input.position(), input.remaining());
            if (read <= 0) {
                throw new EOFException(read < 0 ? "the broker closed the connection" : "a packet is too large");
            }
            input.position(input.position() + read).flip();
        }
    }

    void flush() throws IOException {
        if (acknowledgements.size() > 0) {
            acknowledgements.writeTo(socket.getOutputStream());
            acknowledgements.reset();
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
