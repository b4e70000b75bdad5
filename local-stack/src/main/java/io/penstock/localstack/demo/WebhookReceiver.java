package io.penstock.localstack.demo;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;

/** Accepts and discards what the demo's connector posts. */
public final class WebhookReceiver {
    private WebhookReceiver() {}

    public static void start(URI address) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(address.getHost(), address.getPort()), 0);
        server.createContext(address.getPath(), exchange -> {
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_NO_CONTENT, -1);
            exchange.close();
        });
        server.start();
    }
}
