package io.penstock.storage.file;

import io.penstock.storage.cache.IndexMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

/** Stands for the threads that write and merge runs: their work waits until the test lets some of it run. */
final class TestingIndexThreads implements Executor {
    private final List<Runnable> waiting = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
    }

    /** Index memory so small that a few subjects fill a table and two fill a page. */
    IndexMemory tinyMemory() {
        return new IndexMemory(2400, 32, 256, this, this);
    }

    IndexMemory memory(long bytes) {
        return new IndexMemory(bytes, 4096, 128 << 10, this, this);
    }

    /** Runs none, one or several tasks, in any order. */
    void runSome(Random random) {
        while (!waiting.isEmpty() && random.nextBoolean()) {
            waiting.remove(random.nextInt(waiting.size())).run();
        }
    }

    void runAll() {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().run();
        }
    }

    /** The process has died. */
    void forget() {
        waiting.clear();
    }
}
