package io.penstock.broker.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.penstock.broker.memory.NodeMemory;
import io.penstock.broker.options.BrokerOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.transport.Transport;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Makes the event loops. */
public final class EventLoops {
    private static final long SLOWEST_DEADLINE_CHECK_MILLIS = 500;

    /** Lanes for threads beyond one JetStream loop for each processor. */
    private static final int SPARE_LANES = 24;

    private EventLoops() {}

    public static Vertx vertx(BrokerOptions options) {
        VertxOptions vertxOptions = new VertxOptions().setEventLoopPoolSize(count(options));
        vertxOptions.getFileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
        return Vertx.builder()
                .with(vertxOptions)
                .withTransport(transport(options.transport()))
                .build();
    }

    private static int count(BrokerOptions options) {
        return options.eventLoops() > 0
                ? options.eventLoops()
                : Runtime.getRuntime().availableProcessors();
    }

    private static Transport transport(BrokerOptions.Transport wanted) {
        Transport transport = switch (wanted) {
            case AUTO -> isAvailable(Transport.EPOLL) ? Transport.EPOLL : Transport.NIO;
            case NIO -> Transport.NIO;
            case EPOLL -> Transport.EPOLL;
            case IO_URING -> Transport.IO_URING;
        };
        if (!isAvailable(transport)) {
            throw new IllegalArgumentException("transport " + wanted + " is not available on this system: "
                    + (transport == null ? "its library is missing" : transport.unavailabilityCause()));
        }
        return transport;
    }

    private static boolean isAvailable(Transport transport) {
        return transport != null && transport.available();
    }

    public static Lanes lanes(Vertx vertx, BrokerOptions options, NodeMemory memory) {
        SecureRandom seeds = new SecureRandom();
        ReserveAllocator allocator = new ReserveAllocator(
                ByteBufAllocator.DEFAULT, UnpooledByteBufAllocator.DEFAULT, memory::allocationFailed);
        int count = count(options);
        List<LoopLane> loops = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            EventLoop loop = ((VertxInternal) vertx).createEventLoopContext().nettyEventLoop();
            loops.add(new LoopLane(i, seeds.nextLong(), allocator, memory, loop));
        }
        List<ThreadLane> others = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors() + SPARE_LANES; i++) {
            others.add(new ThreadLane(count + i, seeds.nextLong(), allocator, memory, loops.get(i % count).loop));
        }
        for (LoopLane lane : loops) {
            // Starts the loop's thread before the first connection needs it.
            lane.loop.execute(() -> {});
        }
        return new Lanes(loops, others, allocator);
    }

    public static Map<String, Long> queueLengths(Lanes lanes) {
        Map<String, Long> lengths = new TreeMap<>();
        for (LoopLane lane : lanes.loops()) {
            if (lane.loop instanceof SingleThreadEventExecutor loop) {
                lengths.put("Event loop " + lane.index, (long) loop.pendingTasks());
            }
        }
        return lengths;
    }

    public static void watchDeadlines(Lanes lanes, BrokerOptions options) {
        long every = Math.clamp(options.writeDeadline().toMillis() / 4, 10, SLOWEST_DEADLINE_CHECK_MILLIS);
        for (LoopLane lane : lanes.loops()) {
            var _ = lane.loop.scheduleAtFixedRate(
                    () -> lane.checkDeadlines(System.nanoTime()), every, every, TimeUnit.MILLISECONDS);
        }
        var _ = lanes.loops()
                .getFirst()
                .loop
                .scheduleAtFixedRate(lanes.allocator()::refill, every, every, TimeUnit.MILLISECONDS);
    }
}
