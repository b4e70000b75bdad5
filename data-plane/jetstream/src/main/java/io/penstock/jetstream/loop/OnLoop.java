package io.penstock.jetstream.loop;

import io.penstock.consensus.GroupLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How an entry point asserts its loop: {@code assert OnLoop.check(loop)}. */
public final class OnLoop {
    private static final Logger LOG = LoggerFactory.getLogger(OnLoop.class);

    private OnLoop() {}

    /** Whether the caller runs on the loop. Logs a failure, because a future's callback would swallow the error. */
    public static boolean check(GroupLoop loop) {
        boolean onLoop = loop.inLoop();
        if (!onLoop) {
            LOG.error("a call came on the wrong thread", new AssertionError(Thread.currentThread()));
        }
        return onLoop;
    }
}
