package io.penstock.controlplane.people.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;

/** A call that is under way on a connection of its own. */
final class OpenCall implements AutoCloseable {
    private static final int HALF_BYTES = 1_000;

    private final Socket socket;
    private final BufferedReader answer;

    private OpenCall(URI base, ApiClient caller, String request, String moreHeaders) throws IOException {
        socket = new Socket(base.getHost(), base.getPort());
        socket.setSoTimeout(60_000);
        answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\nHost: " + base.getAuthority() + "\r\n");
        caller.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        send(head + "Origin: " + ApiClient.ORIGIN + "\r\n" + moreHeaders + "\r\n");
    }

    static OpenCall tail(URI base, ApiClient caller, String path) throws IOException {
        OpenCall call = new OpenCall(base, caller, "GET " + path, "");
        assertThat(call.answer.readLine()).contains(" 200 ");
        return call;
    }

    /** Sends the first half of a body. */
    static OpenCall upload(URI base, ApiClient caller, String path) throws IOException {
        String headers = "Content-Type: application/octet-stream\r\nContent-Length: " + 2 * HALF_BYTES + "\r\n";
        OpenCall call = new OpenCall(base, caller, "PUT " + path, headers);
        call.send("a".repeat(HALF_BYTES));
        return call;
    }

    /** Sends the second half, and says whether the upload was taken. */
    boolean uploadFinishes() throws IOException {
        send("b".repeat(HALF_BYTES));
        int status = Integer.parseInt(answer.readLine().split(" ", -1)[1]);
        assertThat(status).isIn(200, 201, 401, 403, 404);
        return status < 300;
    }

    /** Drops the lines that have arrived, and says whether the tail goes on. One that ends must say why. */
    boolean tailGoesOn() throws IOException {
        for (int fresh = 0; fresh < 3; ) {
            boolean waited = !answer.ready();
            String line = answer.readLine();
            assertThat(line).as("the tail was cut without a reason").isNotNull();
            if (line.contains("\"end\":{")) {
                return false;
            }
            fresh += waited ? 1 : 0;
        }
        return true;
    }

    private void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
