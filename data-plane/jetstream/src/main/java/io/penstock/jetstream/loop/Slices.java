package io.penstock.jetstream.loop;

import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Walks a long sequence on a loop without holding the loop up. */
public final class Slices {
    private static final Logger LOG = LoggerFactory.getLogger(Slices.class);

    /** Items of a turn, where each takes about a microsecond. */
    public static final int ITEMS = 1000;

    private Slices() {}

    /** Walks {@link #ITEMS} items now and as many in each following turn, then runs {@code done}. */
    public static <T> void forEach(Executor loop, Iterator<T> items, Consumer<T> action, Runnable done) {
        forEach(loop, items, ITEMS, action, done);
    }

    /** As above, with this many items a turn. An item whose action fails is logged and skipped. */
    public static <T> void forEach(Executor loop, Iterator<T> items, int slice, Consumer<T> action, Runnable done) {
        if (step(items, slice, action, done)) {
            loop.execute(() -> forEach(loop, items, slice, action, done));
        }
    }

    /** Walks one slice. At the end it runs {@code done} and answers false. */
    public static <T> boolean step(Iterator<T> items, int slice, Consumer<T> action, Runnable done) {
        return step(items, slice, _ -> 1, action, done);
    }

    /** The same where an item may count for several. */
    public static <T> boolean step(
            Iterator<T> items, int slice, ToIntFunction<T> weight, Consumer<T> action, Runnable done) {
        for (long spent = 0; spent < slice && items.hasNext(); ) {
            T item = items.next();
            spent += weight.applyAsInt(item);
            try {
                action.accept(item);
            } catch (RuntimeException e) {
                LOG.error("skipping an item that cannot be read", e);
            }
        }
        if (items.hasNext()) {
            return true;
        }
        done.run();
        return false;
    }
}
