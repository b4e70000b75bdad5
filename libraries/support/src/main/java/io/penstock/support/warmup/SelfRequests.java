package io.penstock.support.warmup;

import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.vertx.core.http.HttpServerOptions;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Sends requests to this process's own listener, one at a time. It uses a plain socket, because HTTP clients cannot send
 * the PROXY header that the listener may demand.
 */
@Singleton
public final class SelfRequests {
    private final TlsConfigurationRegistry certificates;
    private volatile HttpServerOptions listener;

    /** Null between requests. */
    private volatile SocketAddress client;

    SelfRequests(TlsConfigurationRegistry certificates) {
        this.certificates = certificates;
    }

    void use(HttpServerOptions options) {
        listener = options;
    }

    /** Whether a connection from this address carries the request that is being sent. */
    public boolean isClient(SocketAddress peer) {
        return peer != null && peer.equals(client);
    }

    /** Sends a request as the control plane would. */
    public void sendSigned(StatementSecret secret, String method, String path, String json, int status)
            throws IOException {
        String signature = new StatementSigner("control-plane", secret)
                .sign(new Statement("system:warm-up", "warm-up", "warm-up"), method, path, bytes(json), Instant.now());
        send(method, path, StatementSigner.HEADER + ": " + signature, json, status);
    }

    /** @throws IOException also when the answer has another status */
    public void send(String method, String path, String header, String json, int status) throws IOException {
        InetAddress host = InetAddress.getByName(listener.getHost());
        try (Socket plain =
                new Socket(host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, listener.getPort())) {
            client = plain.getLocalSocketAddress();
            plain.setSoTimeout(WarmUp.MAX_SECONDS * 1_000);
            if (listener.isUseProxyProtocol()) {
                plain.getOutputStream().write(bytes("PROXY UNKNOWN\r\n"));
            }
            Socket socket = listener.isSsl() ? withTls(plain) : plain;
            socket.getOutputStream()
                    .write(bytes(String.join(
                            "\r\n",
                            method + " " + path + " HTTP/1.1",
                            "Host: localhost",
                            "Connection: close",
                            "X-Request-Id: warm-up",
                            "Content-Type: application/json",
                            "Content-Length: " + bytes(json).length,
                            header,
                            "",
                            json)));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!answer.startsWith("HTTP/1.1 " + status)) {
                throw new IOException(
                        path + " answered " + answer.lines().findFirst().orElse("nothing"));
            }
        } finally {
            client = null;
        }
    }

    /** Trusts only the service's own certificate. */
    private Socket withTls(Socket plain) throws IOException {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(certificates
                    .getDefault()
                    .map(TlsConfiguration::getKeyStore)
                    .orElseThrow(() -> new IOException("quarkus.tls has no certificate")));
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return tls.getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
