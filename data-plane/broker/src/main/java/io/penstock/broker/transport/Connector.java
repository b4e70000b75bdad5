package io.penstock.broker.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Opens connections on the broker's event loops, with the transport of Vert.x. */
public final class Connector {
    private Connector() {}

    /**
     * Looks a host up, which may block, and connects to one of its addresses.
     *
     * @param onOpen called on the loop before anything is read
     * @param onFailure called in its place, on any thread
     */
    public static void connect(
            VertxInternal vertx,
            LoopLane lane,
            InetSocketAddress unresolved,
            Duration timeout,
            Consumer<Channel> onOpen,
            Consumer<Throwable> onFailure) {
        InetAddress[] all;
        try {
            all = InetAddress.getAllByName(unresolved.getHostString());
        } catch (UnknownHostException e) {
            onFailure.accept(new UnknownHostException("no address of " + unresolved.getHostString()));
            return;
        }
        new Bootstrap()
                .group(lane.loop)
                .channelFactory(vertx.transport().channelFactory(false))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        context.pipeline().remove(this);
                        onOpen.accept(context.channel());
                    }
                })
                .connect(all[ThreadLocalRandom.current().nextInt(all.length)], unresolved.getPort())
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        onFailure.accept(done.cause());
                    }
                });
    }
}
