package io.penstock.broker.transport;

import io.netty.util.concurrent.FastThreadLocal;
import java.util.List;
import java.util.function.ToIntFunction;

/** All lanes of a broker, and the way from a thread to its lane. */
public final class Lanes {
    static final int FOREIGN = 4;

    private final List<LoopLane> loops;
    private final List<ThreadLane> foreign;
    private final FastThreadLocal<LoopLane> current = new FastThreadLocal<>();

    Lanes(List<LoopLane> loops, List<ThreadLane> foreign) {
        this.loops = List.copyOf(loops);
        this.foreign = List.copyOf(foreign);
    }

    public List<LoopLane> loops() {
        return loops;
    }

    public int count() {
        return loops.size() + foreign.size();
    }

    /** Marks the calling thread as this loop's. */
    void bind(LoopLane lane) {
        current.set(lane);
    }

    /** Does work on the calling thread's lane. One thread always gets the same lane, so its order is kept. */
    public int on(ToIntFunction<Lane> work) {
        LoopLane own = current.get();
        if (own != null) {
            return work.applyAsInt(own);
        }
        ThreadLane lane = foreign();
        lane.lock.lock();
        try {
            return work.applyAsInt(lane);
        } finally {
            lane.lock.unlock();
        }
    }

    /** Flushes the calling thread's lane. */
    public void flush() {
        if (current.get() == null) {
            on(lane -> {
                lane.flush();
                return 0;
            });
        }
    }

    private ThreadLane foreign() {
        return foreign.get((int) (Thread.currentThread().threadId() % FOREIGN));
    }
}
