package io.penstock.controlplane.testing;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.keycloak.admin.client.Keycloak;

/** A proxy that has lost its route to Keycloak, and answers every request with 404. */
public final class TestingRoutelessProxy implements AutoCloseable {
    private final HttpServer server;

    public TestingRoutelessProxy() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    public Keycloak client() {
        return Keycloak.getInstance("http://127.0.0.1:" + server.getAddress().getPort(), "realm", "client", "token");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
