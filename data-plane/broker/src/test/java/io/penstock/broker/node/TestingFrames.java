package io.penstock.broker.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The client's side of WebSocket on a {@link RawClient}. */
final class TestingFrames {

    private TestingFrames() {}

    /** @param headers further lines of the upgrade request */
    static RawClient open(TestingServer server, String headers) throws IOException {
        RawClient client = new RawClient(
                new Socket(
                        InetAddress.getLoopbackAddress(),
                        server.broker.webSocketAddress().getPort()),
                false);
        client.send("GET / HTTP/1.1\r\nHost: here\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n" + headers + "\r\n");
        client.until("\r\n\r\n");
        return client;
    }

    /** A frame with a mask of zeros. */
    static byte[] frame(int first, byte[] payload) {
        return ByteBuffer.allocate(payload.length + 14)
                .put((byte) first)
                .put((byte) 0xff)
                .putLong(payload.length)
                .putInt(0)
                .put(payload)
                .array();
    }

    /** Reads the rest of a frame whose first byte was read. */
    static String payload(ByteBuffer frames) {
        int length = frames.get();
        if (length >= 126) {
            length = length == 126 ? frames.getChar() : (int) frames.getLong();
        }
        byte[] payload = new byte[length];
        frames.get(payload);
        return new String(payload, StandardCharsets.ISO_8859_1);
    }
}
