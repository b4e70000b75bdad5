package io.penstock.broker.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;

/** The sizes of reads and of the output that a channel holds. */
public final class ChannelSettings {
    private static final WriteBufferWaterMark WATERMARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    /** More would only let what was read grow cold before it is written. */
    private static final int READS_PER_BURST = 4;

    private ChannelSettings() {}

    public static void apply(Channel channel) {
        channel.config().setWriteBufferWaterMark(WATERMARK);
        channel.config()
                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(512, 2048, Lane.LARGE_BLOCK)
                        .maxMessagesPerRead(READS_PER_BURST));
    }
}
