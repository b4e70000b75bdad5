package io.penstock.broker.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringSocketChannel;

/** The sizes of a channel's reads and output, and its TCP probes. */
public final class ChannelSettings {

    /** What the channel holds cannot be dropped for a slow consumer, and the kernel's buffer keeps the socket busy. */
    private static final WriteBufferWaterMark WATERMARK = new WriteBufferWaterMark(128 * 1024, 256 * 1024);

    /** Linux has this option from 6.15 on. */
    private static final IntegerUnixChannelOption TCP_RTO_MAX_MS =
            new IntegerUnixChannelOption("TCP_RTO_MAX_MS", 6, 44);

    private ChannelSettings() {}

    public static void apply(Channel channel, LoopLane lane) {
        channel.config()
                .setAllocator(lane.allocator())
                .setWriteBufferWaterMark(WATERMARK)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(512, 2048, ReadBuffer.CAPACITY).maxMessagesPerRead(1));
    }

    /** Bounds the output in the channel, and that unsent in the kernel. Urgent operations overtake neither. */
    public static void limitUnsent(Channel channel, int bytes) {
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(bytes / 2, bytes));
        // Each transport ignores the option of the other; NIO has none.
        channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) bytes);
        channel.config().setOption(IoUringChannelOption.TCP_NOTSENT_LOWAT, (long) bytes);
    }

    /** Makes the kernel probe an idle socket every second, and break it if no probe is answered. NIO ignores this. */
    static void probeWhenIdle(Channel channel, int idleSeconds, int probes) {
        channel.config().setOption(EpollChannelOption.TCP_KEEPIDLE, idleSeconds);
        channel.config().setOption(EpollChannelOption.TCP_KEEPINTVL, 1);
        channel.config().setOption(EpollChannelOption.TCP_KEEPCNT, probes);
        channel.config().setOption(IoUringChannelOption.TCP_KEEPIDLE, idleSeconds);
        channel.config().setOption(IoUringChannelOption.TCP_KEEPINTVL, 1);
        channel.config().setOption(IoUringChannelOption.TCP_KEEPCNT, probes);
        try {
            channel.config().setOption(TCP_RTO_MAX_MS, idleSeconds * 1_000);
        } catch (ChannelException olderKernel) {
            // The probes of a full receive window are then up to two minutes apart.
        }
    }

    /**
     * The time since the peer's kernel last answered, while ours repeats data or probes; otherwise 0, as always with NIO. The
     * option TCP_USER_TIMEOUT would also break the socket of a live peer that is too busy to read.
     */
    static long unansweredMillis(Channel channel) {
        if (channel instanceof EpollSocketChannel epoll) {
            var info = epoll.tcpInfo();
            return info.retransmits() > 0 || info.probes() > 1 ? info.lastAckRecv() : 0;
        }
        if (channel instanceof IoUringSocketChannel ring) {
            var info = ring.tcpInfo();
            return info.retransmits() > 0 || info.probes() > 1 ? info.lastAckRecv() : 0;
        }
        return 0;
    }
}
