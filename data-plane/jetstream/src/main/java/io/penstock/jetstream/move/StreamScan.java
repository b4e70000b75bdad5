package io.penstock.jetstream.move;

import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.Slices;
import java.util.Iterator;
import java.util.function.Consumer;

/** Walks the streams of a group in slices. A new walk cancels the one before. Owned by the loop. */
final class StreamScan {
    private final LoopContext loop;
    private int number;

    StreamScan(LoopContext loop) {
        this.loop = loop;
    }

    /** Walks one slice now and one in each following turn, then runs {@code done}. */
    <T> void start(Iterator<T> items, int slice, Consumer<T> action, Runnable done) {
        step(++number, items, slice, action, done);
    }

    void cancel() {
        number++;
    }

    private <T> void step(int walk, Iterator<T> items, int slice, Consumer<T> action, Runnable done) {
        if (walk == number && Slices.step(items, slice, action, done)) {
            loop.loop().execute(() -> step(walk, items, slice, action, done));
        }
        loop.soon();
    }
}
