package io.penstock.broker.remote;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.transport.InputHandler;
import io.penstock.broker.transport.SocketConnection;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The end of the pipeline of a route or a gateway connection. */
public final class RouteInput extends InputHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RouteInput.class);

    private final Supplier<String> label;
    private final IntConsumer onBytes;
    private final RouteParser parser;

    /** @param onBytes hears how many bytes are about to be parsed */
    public RouteInput(SocketConnection connection, RouteParser parser, Supplier<String> label, IntConsumer onBytes) {
        super(connection);
        this.parser = parser;
        this.label = label;
        this.onBytes = onBytes;
    }

    @Override
    protected int parse(byte[] bytes, int from, int to) {
        onBytes.accept(to - from);
        return parser.parse(bytes, from, to);
    }

    @Override
    protected void setStopped(boolean stopped) {
        if (stopped) {
            parser.stop();
        } else {
            parser.resume();
        }
    }

    @Override
    protected void trim() {
        parser.trim();
    }

    /** The route's parser copies every message that its window cuts. */
    @Override
    protected int window() {
        return 16 * WINDOW;
    }

    @Override
    protected long partialBytes() {
        return parser.bufferedBytes();
    }

    /** Passes the input that waits through a decoder that was put before this handler meanwhile. */
    public void decodeDeferred(ChannelHandlerContext decoder) {
        try {
            ((ChannelInboundHandlerAdapter) decoder.handler()).channelRead(decoder, takeDeferred());
        } catch (Exception e) {
            exceptionCaught(decoder, e);
        }
    }

    @Override
    protected void report(Throwable cause) {
        LOG.debug("{} - connection failed: {}", label.get(), cause.toString());
        if (cause instanceof DecoderException) {
            LOG.warn("{} - {}", label.get(), cause.getMessage());
        }
    }
}
