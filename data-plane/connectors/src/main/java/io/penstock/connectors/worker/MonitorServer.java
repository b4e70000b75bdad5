package io.penstock.connectors.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;

/** Serves health and metrics at the same paths as the other services. */
final class MonitorServer {
    private MonitorServer() {}

    static HttpServer start(InetSocketAddress address, Metrics metrics) throws IOException {
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort()
                            + " (penstock.connectors.http-port): " + e.getMessage(),
                    e);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/q/health/live", exchange -> health(exchange, true));
        server.createContext("/q/health/ready", exchange -> health(exchange, metrics.isReady()));
        server.createContext("/q/metrics", exchange -> {
            ByteArrayOutputStream page = new ByteArrayOutputStream();
            PrometheusTextFormatWriter.create().write(page, metrics.snapshot());
            answer(exchange, 200, PrometheusTextFormatWriter.CONTENT_TYPE, page.toByteArray());
        });
        server.start();
        return server;
    }

    private static void health(HttpExchange exchange, boolean up) throws IOException {
        answer(
                exchange,
                up ? 200 : 503,
                "application/json",
                "{\"status\":\"%s\"}".formatted(up ? "UP" : "DOWN").getBytes(UTF_8));
    }

    private static void answer(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
