package io.penstock.broker.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.NetUtil;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import java.net.InetSocketAddress;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the PROXY header off a balancer's connection, in front of TLS, and then leaves the pipeline. INFO does not wait for
 * it, because a client without a header waits for INFO. On the connection's loop.
 */
public final class ProxyStart extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyStart.class);
    private static final String NAME = "proxy-start";

    /** For a header that has begun. A silent connection has the time-outs of any other. */
    private static final long HEADER_SECONDS = 5;

    private final Consumer<InetSocketAddress> onSource;
    private final Runnable onInvalid;

    /** At most a header, whose length field has 16 bits, and one read. Null after a refusal. */
    private ByteBuf received = Unpooled.buffer(0);

    private ScheduledFuture<?> deadline;

    private ProxyStart(Consumer<InetSocketAddress> onSource, Runnable onInvalid) {
        this.onSource = onSource;
        this.onInvalid = onInvalid;
    }

    /** @param onSource is told the client's address, if a header names one, before any later byte is passed on */
    public static void begin(Channel channel, Consumer<InetSocketAddress> onSource, Runnable onInvalid) {
        channel.pipeline().addFirst(NAME, new ProxyStart(onSource, onInvalid));
    }

    /** Gives the connection the address that the header names. */
    public static void begin(AccountConnection connection) {
        begin(
                connection.channel(),
                source -> connection.setInfo(from(source, connection.info())),
                () -> connection.close(ClosedReason.PROTOCOL_VIOLATION));
    }

    /** Whether a header may still change the connection's address. */
    static boolean isWaiting(ChannelPipeline pipeline) {
        return pipeline.get(NAME) != null;
    }

    /** Adds a handler that sees all bytes but those of the header. */
    static void addBehind(ChannelPipeline pipeline, String name, ChannelHandler handler) {
        if (isWaiting(pipeline)) {
            pipeline.addAfter(NAME, name, handler);
        } else {
            pipeline.addFirst(name, handler);
        }
    }

    private static ConnectionInfo from(InetSocketAddress source, ConnectionInfo info) {
        return new ConnectionInfo(
                info.id(),
                info.kind(),
                info.type(),
                NetUtil.toAddressString(source.getAddress()),
                source.getPort(),
                info.nonce(),
                info.tls(),
                info.tlsVersion(),
                info.tlsCipher(),
                info.peerCertificates(),
                info.listenerNoAuthUser());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (received == null) {
                return;
            }
            received.writeBytes(bytes);
        } finally {
            bytes.release();
        }
        switch (ProxyHeader.parse(received)) {
            case ProxyHeader.Incomplete _ -> awaitRest(context);
            case ProxyHeader.Invalid invalid -> refuse(context, invalid.reason());
            case ProxyHeader.Complete header -> finish(context.pipeline(), header);
        }
    }

    private void awaitRest(ChannelHandlerContext context) {
        if (deadline == null) {
            deadline = context.executor()
                    .schedule(() -> refuse(context, "it is incomplete"), HEADER_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void refuse(ChannelHandlerContext context, String reason) {
        if (received != null) {
            received = null;
            LOG.warn(
                    "Error reading PROXY protocol header from {}: {}",
                    NetUtil.toSocketAddressString(
                            (InetSocketAddress) context.channel().remoteAddress()),
                    reason);
            onInvalid.run();
        }
    }

    private void finish(ChannelPipeline pipeline, ProxyHeader.Complete header) {
        pipeline.remove(this);
        if (header.source() != null) {
            onSource.accept(header.source());
        }
        if (received.skipBytes(header.length()).isReadable()) {
            pipeline.fireChannelRead(received);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
