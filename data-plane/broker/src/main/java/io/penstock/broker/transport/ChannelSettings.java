package io.penstock.broker.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.uring.IoUringChannelOption;

/** The sizes of reads and of the output that a channel holds. */
public final class ChannelSettings {

    /** What the channel holds cannot be dropped for a slow consumer, and the kernel's buffer keeps the socket busy. */
    private static final WriteBufferWaterMark WATERMARK = new WriteBufferWaterMark(128 * 1024, 256 * 1024);

    private static final WriteBufferWaterMark SHORT_WATERMARK = new WriteBufferWaterMark(16 * 1024, 40 * 1024);
    private static final long SHORT_UNSENT_BYTES = 32 * 1024;

    private ChannelSettings() {}

    public static void apply(Channel channel, LoopLane lane) {
        channel.config()
                .setAllocator(lane.allocator())
                .setWriteBufferWaterMark(WATERMARK)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(512, 2048, ReadBuffer.CAPACITY).maxMessagesPerRead(1));
    }

    /** Keeps little output in the channel and unsent in the kernel, where urgent operations cannot overtake it. */
    public static void shortenQueues(Channel channel) {
        channel.config().setWriteBufferWaterMark(SHORT_WATERMARK);
        // Each transport ignores the option of the other; NIO has none.
        channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, SHORT_UNSENT_BYTES);
        channel.config().setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, SHORT_UNSENT_BYTES);
    }
}
