package io.penstock.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A WebSocket client that writes any bytes it is told to. Texts are bytes, one for each char. */
public final class TestingWebSocket implements AutoCloseable {
    public static final int BINARY = 0x82;
    private static final byte[] MASK = {0x12, (byte) 0xb4, 0x56, (byte) 0xf8};

    private final Socket socket;
    private final DataInputStream in;
    private final String answer;

    public TestingWebSocket(int port, String target, String... headers) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), target, headers);
    }

    public TestingWebSocket(Socket socket, String target, String... headers) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(90_000);
        in = new DataInputStream(socket.getInputStream());
        StringBuilder request = new StringBuilder(
                "GET " + target + " HTTP/1.1\r\nHost: here\r\nUpgrade: websocket\r\n"
                        + "Connection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        raw(request + "\r\n");
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        answer = head.toString();
    }

    /** The status line and headers of the answer to the upgrade. */
    public String answer() {
        return answer;
    }

    public void raw(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends a masked frame that begins with this byte. */
    public void frame(int first, String text) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(text.length() + 14).put((byte) first);
        if (text.length() < 126) {
            frame.put((byte) (0x80 | text.length()));
        } else if (text.length() < 65_536) {
            frame.put((byte) 0xfe).putShort((short) text.length());
        } else {
            frame.put((byte) 0xff).putLong(text.length());
        }
        frame.put(MASK);
        for (int i = 0; i < text.length(); i++) {
            frame.put((byte) (text.charAt(i) ^ MASK[i % 4]));
        }
        socket.getOutputStream().write(frame.array(), 0, frame.position());
    }

    /**
     * What the server sends up to this text or its close frame. A close frame reads {@code [1000 reason]}, a pong
     * {@code [pong payload]}, the end of the stream {@code [end]}. Compressed frames are left out.
     */
    public String until(String wanted) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        String text = "";
        boolean open = true;
        while (open && !text.contains(wanted)) {
            open = readFrame(read);
            text = read.toString(StandardCharsets.ISO_8859_1);
        }
        return text;
    }

    private boolean readFrame(ByteArrayOutputStream read) throws IOException {
        int first;
        byte[] payload;
        try {
            first = in.readUnsignedByte();
            int length = in.readUnsignedByte();
            payload = in.readNBytes(
                    length == 126 ? in.readUnsignedShort() : length == 127 ? Math.toIntExact(in.readLong()) : length);
        } catch (EOFException e) {
            read.writeBytes("[end]".getBytes(StandardCharsets.ISO_8859_1));
            return false;
        }
        String text = new String(payload, StandardCharsets.ISO_8859_1);
        String shown = switch (first) {
            case 0x88 ->
                text.isEmpty() ? "[]" : "[" + ByteBuffer.wrap(payload).getShort() + " " + text.substring(2) + "]";
            case 0x8a -> "[pong " + text + "]";
            case 0xc2 -> "";
            default -> text;
        };
        read.writeBytes(shown.getBytes(StandardCharsets.ISO_8859_1));
        return first != 0x88;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
