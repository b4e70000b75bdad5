package io.penstock.billing.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.nats.client.NKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Instant;

/** Stands in for account-service's credential route and for a mail server that accepts everything. */
final class TestingSurroundings implements AutoCloseable {
    private final HttpServer accountService;
    private final ServerSocket smtp;

    TestingSurroundings() throws IOException, GeneralSecurityException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        String seed = new String(NKey.createUser(null).getSeed());
        accountService = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
        accountService.createContext("/internal/v1/metering-credential", exchange -> {
            byte[] body = "{\"jwt\":\"unchecked\",\"seed\":\"%s\",\"expires_at\":\"%s\"}"
                    .formatted(seed, Instant.now().plusSeconds(3600))
                    .getBytes(UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(201, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        accountService.start();
        smtp = new ServerSocket(0, 0, loopback);
        Thread.startVirtualThread(this::acceptMail);
    }

    String accountServiceUrl() {
        return "http://127.0.0.1:" + accountService.getAddress().getPort();
    }

    int smtpPort() {
        return smtp.getLocalPort();
    }

    private void acceptMail() {
        try {
            while (true) {
                Socket client = smtp.accept();
                Thread.startVirtualThread(() -> converse(client));
            }
        } catch (IOException _) {
            // The socket was closed.
        }
    }

    private static void converse(Socket client) {
        try (client) {
            BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            PrintStream out = new PrintStream(client.getOutputStream(), true, UTF_8);
            out.print("220 bench\r\n");
            boolean inBody = false;
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (!inBody || line.equals(".")) {
                    inBody = line.equals("DATA");
                    out.print(inBody ? "354 go on\r\n" : "250 ok\r\n");
                }
            }
        } catch (IOException _) {
            // Billing was stopped.
        }
    }

    @Override
    public void close() throws IOException {
        accountService.stop(0);
        smtp.close();
    }
}
