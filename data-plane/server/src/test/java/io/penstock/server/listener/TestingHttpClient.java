package io.penstock.server.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.server.TestingSites;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.TreeMap;

/** HTTP on exactly one socket, which a library's pool would hide. Strings have one character for each byte. */
final class TestingHttpClient implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Response(int status, Map<String, String> headers, JsonNode json) {
        String text(String pointer) {
            return json.at(pointer).asText();
        }
    }

    private final Socket socket;
    private final InputStream in;

    TestingHttpClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) TestingSites.PATIENCE.toMillis());
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** @param token null for no Authorization */
    static String request(String token, String path, String body, String... headers) {
        StringBuilder text = new StringBuilder("POST /v1/" + path + " HTTP/1.1\r\nHost: node\r\n");
        if (token != null) {
            text.append("Authorization: Bearer ").append(token).append("\r\n");
        }
        for (String header : headers) {
            text.append(header).append("\r\n");
        }
        return text + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    Response post(String token, String path, String body, String... headers) throws IOException {
        return send(request(token, path, body, headers)).read();
    }

    TestingHttpClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        return this;
    }

    Response read() throws IOException {
        int status = Integer.parseInt(line().split(" ", 3)[1]);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0], parts[1]);
        }
        byte[] body = in.readNBytes(Integer.parseInt(headers.getOrDefault("Content-Length", "0")));
        return new Response(status, headers, JSON.readTree(body));
    }

    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Waits, and tells whether the node closes the connection without sending more. */
    boolean ends() throws IOException {
        return in.read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
