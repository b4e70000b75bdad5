package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.ResolvedInetAddress;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.SocketConfigurators;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/** One connection to an address that the network guard has checked. It never reconnects by itself. */
final class RabbitConnection implements AutoCloseable {
    /** The largest payload that an account can have. A larger body ends the connection before it is read. */
    static final int MAX_BODY_BYTES = 8 << 20;

    private static final int MAX_FRAME_BYTES = 128 << 10;
    private static final int MAX_ADDRESSES_PER_HOST = 3;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int REPLY_TIMEOUT_MILLIS = 10_000;
    private static final int HEARTBEAT_SECONDS = 15;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final Connection connection;
    private final Socket socket;
    private final Thread watchdog;

    private RabbitConnection(Connection connection, Socket socket, StopSignal stop) {
        this.connection = connection;
        this.socket = socket;
        this.watchdog = Thread.ofVirtual().start(() -> closeAfterStop(socket, stop));
    }

    /** Tries the hosts in order. If all fail, it prefers to report a refusal by RabbitMQ. */
    static RabbitConnection open(Remote remote, StopSignal stop) {
        ConnectorException reported = null;
        for (String host : remote.definition().rabbitmq().hosts()) {
            try {
                return open(remote, host, stop);
            } catch (IOException | TimeoutException | ShutdownSignalException | ConnectorException e) {
                ConnectorException failure = RabbitFailures.explain(e);
                if (reported == null || failure.kind() == ConnectorException.Kind.STALL) {
                    reported = failure;
                }
            }
            if (stop.isRequested()) {
                break;
            }
        }
        throw Objects.requireNonNull(reported, "a definition has at least one host");
    }

    private static RabbitConnection open(Remote remote, String hostAndPort, StopSignal stop)
            throws IOException, TimeoutException {
        int colon = hostAndPort.lastIndexOf(':');
        String host = hostAndPort.substring(0, colon);
        int port = Integer.parseInt(hostAndPort.substring(colon + 1));
        boolean tls = remote.definition().tls().enabled();
        List<Address> checked = new ArrayList<>();
        for (InetAddress address : remote.guard().resolve(host, tls).stream()
                .limit(MAX_ADDRESSES_PER_HOST)
                .toList()) {
            // TLS takes the name to verify from the address.
            checked.add(new ResolvedInetAddress(host, InetAddress.getByAddress(host, address.getAddress()), port));
        }
        ConnectionFactory factory = factory(remote);
        AtomicReference<Socket> socket = new AtomicReference<>();
        factory.setSocketConfigurator(SocketConfigurators.defaultConfigurator().andThen(socket::set));
        if (tls) {
            factory.useSslProtocol(remote.tls().sslContext());
            factory.enableHostnameVerification();
        }
        try {
            return new RabbitConnection(
                    factory.newConnection(new DirectExecutor(), () -> checked, "Penstock connector"),
                    socket.get(),
                    stop);
        } catch (IOException | TimeoutException | RuntimeException e) {
            Optional.ofNullable(socket.get()).ifPresent(RabbitConnection::closeSocket);
            throw e;
        }
    }

    private static ConnectionFactory factory(Remote remote) {
        Definition.RabbitMq settings = remote.definition().rabbitmq();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setVirtualHost(settings.vhost());
        factory.setUsername(Objects.toString(settings.username(), ""));
        factory.setPassword(Objects.toString(remote.secrets().password(), ""));
        factory.setSaslConfig(settings.username() == null ? DefaultSaslConfig.EXTERNAL : DefaultSaslConfig.PLAIN);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setConnectionTimeout(CONNECT_TIMEOUT_MILLIS);
        factory.setHandshakeTimeout(REPLY_TIMEOUT_MILLIS);
        factory.setChannelRpcTimeout(REPLY_TIMEOUT_MILLIS);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setRequestedFrameMax(MAX_FRAME_BYTES);
        factory.setMaxInboundMessageBodySize(MAX_BODY_BYTES + 1);
        return factory;
    }

    Channel newChannel() throws IOException {
        return connection
                .openChannel()
                .orElseThrow(() -> ConnectorException.stall(
                        Cause.DESTINATION, "RabbitMQ allows no further channel. Raise its channel_max."));
    }

    /** A declaration on a channel. */
    interface Declaration {
        void declare(Channel channel) throws IOException;
    }

    /** Runs a passive declaration. A refusal passes, because some releases demand the permission to configure for it. */
    void checkExists(Declaration passive) throws IOException {
        Channel channel = newChannel();
        try {
            passive.declare(channel);
            channel.abort();
        } catch (IOException e) {
            if (RabbitFailures.explain(e).category() != Cause.PERMISSION) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        watchdog.interrupt();
        try {
            Thread.ofVirtual()
                    .start(() -> connection.abort((int) CLOSE_TIMEOUT.toMillis()))
                    .join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        closeSocket(socket);
    }

    /** RabbitMQ stops reading during a resource alarm, and only closing the socket ends a blocked write. */
    private static void closeAfterStop(Socket socket, StopSignal stop) {
        try {
            stop.await(Duration.ofNanos(Long.MAX_VALUE));
            CompletableFuture.delayedExecutor(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> closeSocket(socket));
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeSocket(Socket socket) {
        try (socket) {
            // Without this, closing a TLS socket waits for a blocked writer.
            socket.setSoLinger(true, 0);
        } catch (IOException alreadyClosed) {
            // Nothing is left to release.
        }
    }
}
