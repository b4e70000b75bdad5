package io.penstock.consensus.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostNamesTest {
    @Test
    void aLookUpThatOutlastsTheLoopNotifiesNobody() throws Exception {
        EventExecutor loop = new DefaultEventExecutor();
        Queue<Runnable> lookups = new ArrayDeque<>();
        try (HostNames names = new HostNames(loop, lookups::add)) {
            Future<InetAddress> early = names.resolve("127.0.0.1");
            Future<InetAddress> late = names.resolve("127.0.0.1");
            lookups.remove().run();
            assertThat(early.get().getHostAddress()).isEqualTo("127.0.0.1");

            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
            lookups.remove().run();

            assertThat(late.isDone()).isFalse();
        }
    }
}
