package io.penstock.jetstream.host;

import io.penstock.jetstream.loop.Countdown;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task on several loops at once. */
public final class EachLoop {
    private static final Logger LOG = LoggerFactory.getLogger(EachLoop.class);

    private EachLoop() {}

    /**
     * @param task runs on each host's loop, and runs its second argument when it is done, in that turn or a later one
     * @param done runs on {@code caller} after all tasks, and sees what they wrote
     */
    public static void run(
            Collection<GroupHost> hosts, BiConsumer<GroupHost, Runnable> task, Executor caller, Runnable done) {
        Countdown all = new Countdown(() -> caller.execute(done));
        for (GroupHost host : hosts) {
            Runnable part = all.part();
            AtomicBoolean ended = new AtomicBoolean();
            Runnable end = () -> {
                if (!ended.getAndSet(true)) {
                    part.run();
                }
            };
            host.loop().execute(() -> {
                try {
                    task.accept(host, end);
                } catch (RuntimeException e) {
                    LOG.error("a task of the cluster failed on one of the loops", e);
                    end.run();
                }
            });
        }
        all.start();
    }
}
