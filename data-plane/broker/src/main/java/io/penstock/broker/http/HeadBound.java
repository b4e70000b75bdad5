package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Stands in front of the HTTP codec, whose own limit is made for WebSocket upgrades, and bounds the input that the codec keeps
 * without a result. On the connection's loop.
 */
final class HeadBound extends ChannelInboundHandlerAdapter {
    private final Runnable exceeded;
    private long undecoded;
    private boolean shut;

    HeadBound(Runnable exceeded) {
        this.exceeded = exceeded;
    }

    /** The codec has passed something on. */
    void decoded() {
        undecoded = 0;
    }

    /** Drops all further input. */
    void shut() {
        shut = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (shut) {
            bytes.release();
            return;
        }
        undecoded += bytes.readableBytes();
        context.fireChannelRead(bytes);
        if (undecoded > Request.MAX_HEAD_BYTES && !shut) {
            shut = true;
            exceeded.run();
        }
    }
}
