package io.penstock.broker.cluster;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.transport.InputHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The end of a route's pipeline. */
final class RouteInput extends InputHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RouteInput.class);

    private final RouteConnection route;
    private final RouteParser parser;

    RouteInput(RouteConnection route) {
        super(route);
        this.route = route;
        this.parser = route.session.parser();
    }

    @Override
    protected int parse(byte[] bytes, int from, int to) {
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
    void decodeDeferred(ChannelHandlerContext decoder) {
        try {
            ((ChannelInboundHandlerAdapter) decoder.handler()).channelRead(decoder, takeDeferred());
        } catch (Exception e) {
            exceptionCaught(decoder, e);
        }
    }

    @Override
    protected void report(Throwable cause) {
        LOG.debug("rid:{} - route failed: {}", route.id, cause.toString());
        if (cause instanceof DecoderException) {
            LOG.warn("{} - rid:{} - {}", route.host(), route.id, cause.getMessage());
        }
    }
}
