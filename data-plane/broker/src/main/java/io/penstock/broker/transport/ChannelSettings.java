package io.penstock.broker.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;

/** The sizes of reads and of the output that a channel holds. */
public final class ChannelSettings {

    /** What the channel holds cannot be dropped for a slow consumer, and the kernel's buffer keeps the socket busy. */
    private static final WriteBufferWaterMark WATERMARK = new WriteBufferWaterMark(128 * 1024, 256 * 1024);

    private ChannelSettings() {}

    public static void apply(Channel channel, LoopLane lane) {
        channel.config()
                .setAllocator(lane.allocator())
                .setWriteBufferWaterMark(WATERMARK)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(512, 2048, ReadBuffer.CAPACITY).maxMessagesPerRead(1));
    }
}
