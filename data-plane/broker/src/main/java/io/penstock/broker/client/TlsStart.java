package io.penstock.broker.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.TlsContexts;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings TLS into one connection: at once, or when the first byte shows that the client begins a handshake. Stands before
 * the handler that reads the protocol and calls back when the way is free. On the loop.
 */
public final class TlsStart extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsStart.class);
    private static final int HANDSHAKE_RECORD = 0x16;

    private final AccountConnection connection;
    private final TlsContexts tls;
    private final boolean plainAllowed;
    private final Runnable onReady;
    private boolean sniffing;
    private boolean silent = true;

    /**
     * @param plainAllowed whether a client that begins without TLS may go on so
     * @param onReady runs after the handshake, or when the client stays without TLS
     */
    private TlsStart(AccountConnection connection, TlsContexts tls, boolean plainAllowed, Runnable onReady) {
        this.connection = connection;
        this.tls = tls;
        this.plainAllowed = plainAllowed;
        this.onReady = onReady;
    }

    /**
     * Orders INFO and TLS on an accepted connection as its listener's options say.
     *
     * @param sendInfo is run once, before or after the handshake
     * @param awaitConnect is run when INFO is sent and the way is free
     */
    public static void begin(
            AccountConnection connection,
            TlsContexts tls,
            boolean plainAllowed,
            Runnable sendInfo,
            Runnable awaitConnect) {
        TlsOptions options = tls.options();
        boolean onlyFirst =
                options.handshakeFirst() && options.handshakeFirstFallback().isZero();
        AtomicBoolean informed = new AtomicBoolean();
        Runnable informOnce = () -> {
            if (informed.compareAndSet(false, true)) {
                sendInfo.run();
            }
        };
        TlsStart start = new TlsStart(connection, tls, plainAllowed && !onlyFirst, () -> {
            informOnce.run();
            awaitConnect.run();
        });
        start.install();
        if (onlyFirst) {
            start.expect();
        } else if (options.handshakeFirst()) {
            start.sniff();
            var _ = connection.lane.loop.schedule(
                    () -> {
                        if (start.isSilent() && !connection.isClosed()) {
                            start.afterInfo(informOnce);
                        }
                    },
                    options.handshakeFirstFallback().toMillis(),
                    TimeUnit.MILLISECONDS);
        } else {
            start.afterInfo(informOnce);
        }
    }

    /** Expects a handshake at once, for a protocol in which the client speaks first. */
    public static void beginAtOnce(AccountConnection connection, TlsContexts tls, Runnable onReady) {
        TlsStart start = new TlsStart(connection, tls, false, onReady);
        start.install();
        start.expect();
    }

    private void install() {
        pipeline().addBefore(pipeline().context(connection.input()).name(), "tls-start", this);
    }

    private void afterInfo(Runnable sendInfo) {
        sendInfo.run();
        // In the clear, so it must be past the place where TLS will stand.
        connection.flush();
        if (plainAllowed) {
            sniff();
        } else {
            expect();
        }
    }

    /** Waits for the first byte to decide. */
    private void sniff() {
        sniffing = true;
    }

    /** Whether the client has not said anything yet. */
    private boolean isSilent() {
        return silent;
    }

    /** Expects a handshake next. */
    private void expect() {
        sniffing = false;
        if (!tls.admits(System.nanoTime() / 1_000_000_000L)) {
            connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE, ErrorText.THROTTLED);
            return;
        }
        ProxyStart.addBehind(pipeline(), "tls", tls.handler());
    }

    private ChannelPipeline pipeline() {
        return connection.channel().pipeline();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        silent = false;
        if (!sniffing || !(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            context.fireChannelRead(message);
            return;
        }
        sniffing = false;
        if (bytes.getUnsignedByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
            expect();
            if (!connection.isClosed()) {
                // Again from the front, where TLS stands now.
                pipeline().fireChannelRead(message);
                return;
            }
            bytes.release();
        } else if (plainAllowed) {
            ready();
            context.fireChannelRead(message);
        } else {
            bytes.release();
            connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE, ErrorText.TLS_REQUIRED);
        }
    }

    private void ready() {
        pipeline().remove(this);
        onReady.run();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done) {
            if (done.isSuccess()) {
                finished(pipeline().get(SslHandler.class).engine().getSession());
            } else {
                logFailure(connection.label(), done.cause());
                connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            }
        }
        context.fireUserEventTriggered(event);
    }

    /** A peer that only closes its socket, as a health check does, is no error. */
    public static void logFailure(String peer, Throwable cause) {
        if (cause instanceof NotSslRecordException) {
            // Its message may quote the input, which may hold a password.
            LOG.error("{} - TLS handshake error: the first record is not TLS", peer);
        } else if (cause instanceof SSLException) {
            LOG.error(
                    "{} - TLS handshake error: {}",
                    peer,
                    String.valueOf(cause.getMessage()).replaceAll("\\p{Cntrl}", "?"));
        } else {
            LOG.debug("{} - TLS handshake failed: {}", peer, cause.toString());
        }
    }

    public static void logNotPinned(AccountConnection connection) {
        LOG.error("{} - TLS handshake error: the certificate is not in pinned_certs", connection.label());
    }

    private void finished(SSLSession session) {
        List<X509Certificate> chain = peerChain(session);
        if (!tls.isPinned(chain)) {
            logNotPinned(connection);
            connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            return;
        }
        connection.setInfo(encrypted(connection.info(), session));
        ready();
    }

    /** The same connection with what its handshake settled. */
    public static ConnectionInfo encrypted(ConnectionInfo info, SSLSession session) {
        return new ConnectionInfo(
                info.id(),
                info.kind(),
                info.type(),
                info.remoteHost(),
                info.remotePort(),
                info.nonce(),
                true,
                session.getProtocol().replace("TLSv", ""),
                session.getCipherSuite(),
                peerChain(session),
                info.listenerNoAuthUser());
    }

    private static List<X509Certificate> peerChain(SSLSession session) {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (Certificate certificate : session.getPeerCertificates()) {
                if (certificate instanceof X509Certificate x509) {
                    chain.add(x509);
                }
            }
        } catch (SSLPeerUnverifiedException _) {
            // The client showed no certificate, and none was required.
            return List.of();
        }
        return List.copyOf(chain);
    }
}
