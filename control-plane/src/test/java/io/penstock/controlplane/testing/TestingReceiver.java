package io.penstock.controlplane.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

/** A webhook receiver on a loopback address. */
public final class TestingReceiver implements AutoCloseable {
    /** The one address that tests allow webhooks to go to. */
    public static final String ALLOWED = "127.0.0.2";

    private final HttpServer server;
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile int status = 204;
    private volatile String location;
    private volatile String retryAfter;
    private volatile boolean silent;

    public record Request(String target, com.sun.net.httpserver.Headers headers, String body, Instant at) {}

    public TestingReceiver(String address) throws IOException {
        this(HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(address), 0), 0));
    }

    private TestingReceiver(HttpServer server) {
        this.server = server;
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::answer);
        server.start();
    }

    public static TestingReceiver withTls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral(ALLOWED), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new TestingReceiver(server);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url() {
        return "http://" + server.getAddress().getAddress().getHostAddress() + ":" + port() + "/hook";
    }

    public List<Request> requests() {
        return requests;
    }

    public void answerWith(int next) {
        status = next;
    }

    public void askForPause(String header) {
        retryAfter = header;
        status = 429;
    }

    public void redirectTo(String url) {
        status = 307;
        location = url;
    }

    public void neverAnswer() {
        silent = true;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            int answer = status;
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            requests.add(new Request(
                    exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body, Instant.now()));
            if (silent) {
                closed.join();
                return;
            }
            if (location != null) {
                exchange.getResponseHeaders().add("Location", location);
            }
            if (retryAfter != null) {
                exchange.getResponseHeaders().add("Retry-After", retryAfter);
            }
            exchange.sendResponseHeaders(answer, -1);
        }
    }

    @Override
    public void close() {
        closed.complete(null);
        server.stop(0);
    }
}
