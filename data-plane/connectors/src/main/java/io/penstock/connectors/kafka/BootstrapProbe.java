package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * Checks that a bootstrap server speaks Kafka with the connector's security settings. Kafka's client reports most mismatches
 * as a timeout, and it reads a TLS alert or an HTTP reply as a length of hundreds of megabytes, which it then allocates.
 */
final class BootstrapProbe {
    private static final int MAX_SECONDS = 10;
    private static final int MAX_CONNECT_MILLIS = 4_000;
    private static final int MAX_REPLY_BYTES = 1 << 20;
    private static final int TLS_ALERT = 0x1503;

    // Length, API key, version, correlation id and an empty client id. The metadata request asks for no topics.
    private static final byte[] API_VERSIONS =
            HexFormat.of().parseHex("0000000a" + "0012" + "0000" + "00000001" + "0000");
    private static final byte[] METADATA =
            HexFormat.of().parseHex("0000000f" + "0003" + "0004" + "00000002" + "0000" + "0000000000");

    private final Remote remote;
    private final SSLContext tls;

    /** {@code tls} is null for a connector without TLS. */
    BootstrapProbe(Remote remote, SSLContext tls) {
        this.remote = remote;
        this.tls = tls;
    }

    /** Returns as soon as one server passes. */
    void check() throws InterruptedException {
        List<String> servers = remote.definition().kafka().bootstrapServers();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            threads.invokeAny(
                    servers.stream()
                            .map(server -> Executors.callable(() -> probe(server)))
                            .toList(),
                    MAX_SECONDS,
                    TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw ConnectorException.of(e);
        } catch (TimeoutException e) {
            throw ConnectorException.retry(
                    Cause.UNREACHABLE,
                    "No answer from " + String.join(", ", servers) + " within " + MAX_SECONDS + " s.");
        } finally {
            // Interrupting a virtual thread closes the socket that it waits on.
            threads.shutdownNow();
        }
    }

    private void probe(String server) {
        try (Socket plain = connect(server);
                Socket socket = tls == null ? plain : startTls(plain, server)) {
            exchange(socket, API_VERSIONS, server);
            if (remote.definition().kafka().saslMechanism() == null) {
                checkWithoutLogin(socket, server);
            }
        } catch (IOException e) {
            throw tls == null
                    ? ConnectorException.retry(
                            Cause.UNREACHABLE,
                            server + " closed the connection. Check the port, and whether it needs TLS.")
                    : ConnectorException.retry(
                            Cause.TLS,
                            "TLS with " + server
                                    + " failed. Check that the port uses TLS, tls.ca and the client certificate. "
                                    + Objects.toString(e.getMessage(), "The connection was closed."));
        }
    }

    private Socket connect(String server) throws IOException {
        String reason = "";
        for (InetAddress address : remote.guard().resolve(BrokerAddresses.host(server), tls != null)) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(address, BrokerAddresses.port(server)), MAX_CONNECT_MILLIS);
                return socket;
            } catch (IOException e) {
                socket.close();
                reason = e.getMessage();
            }
        }
        throw ConnectorException.retry(Cause.UNREACHABLE, "Cannot connect to " + server + ": " + reason);
    }

    private Socket startTls(Socket plain, String server) throws IOException {
        SSLSocket socket = (SSLSocket)
                tls.getSocketFactory().createSocket(plain, BrokerAddresses.host(server), plain.getPort(), true);
        socket.setSSLParameters(TlsEngines.checkingHostName(socket.getSSLParameters()));
        return socket;
    }

    private static void checkWithoutLogin(Socket socket, String server) {
        try {
            exchange(socket, METADATA, server);
        } catch (IOException e) {
            throw ConnectorException.retry(
                    Cause.LOGIN,
                    server
                            + " closed a connection that had not logged in. Set kafka.sasl_mechanism, kafka.username and secrets.password.");
        }
    }

    private static void exchange(Socket socket, byte[] request, String server) throws IOException {
        socket.getOutputStream().write(request);
        DataInputStream reply = new DataInputStream(socket.getInputStream());
        int length = reply.readInt();
        if (length >>> 16 == TLS_ALERT) {
            throw ConnectorException.retry(Cause.TLS, server + " expects TLS. Set tls.enabled.");
        }
        if (length <= 0 || length > MAX_REPLY_BYTES) {
            throw ConnectorException.retry(Cause.DESTINATION, server + " is not a Kafka broker. Check the port.");
        }
        reply.skipNBytes(length);
    }
}
