package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.LinkedHashSet;
import java.util.function.BooleanSupplier;

/** Tasks that wait for a condition. They are woken in order, a slice at a time, for as long as it holds. */
final class WaitList extends QueueTask {
    private static final int WOKEN_PER_SLICE = 64;

    private final BooleanSupplier condition;
    private final LinkedHashSet<QueueTask> waiting = new LinkedHashSet<>(2);

    WaitList(StreamLeader stream, BooleanSupplier condition) {
        super(stream);
        this.condition = condition;
    }

    /** Returns whether the condition holds. If not, the task waits for it. */
    boolean admits(QueueTask task) {
        boolean holds = condition.getAsBoolean();
        if (!holds) {
            add(task);
        }
        return holds;
    }

    void add(QueueTask task) {
        waiting.add(task);
    }

    void remove(QueueTask task) {
        waiting.remove(task);
    }

    @Override
    void wake() {
        if (!waiting.isEmpty() && condition.getAsBoolean()) {
            super.wake();
        }
    }

    @Override
    public void run(Allowance allowance) {
        for (int i = 0; i < WOKEN_PER_SLICE && !waiting.isEmpty() && condition.getAsBoolean(); i++) {
            waiting.removeFirst().wake();
        }
        wake();
    }
}
