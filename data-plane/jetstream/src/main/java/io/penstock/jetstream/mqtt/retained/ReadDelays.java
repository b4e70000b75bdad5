package io.penstock.jetstream.mqtt.retained;

import io.penstock.consensus.GroupLoop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;

/** Makes each read wait for the messages that were on their way to being retained when it arrived. Owned by the loop. */
final class ReadDelays {
    /** Ends a delay whose node is lost, or whose message waits for a stream that does not answer. */
    static final long MAX_DELAY_NANOS = 2_000_000_000L;

    /** The number is unique on the node's link. */
    record Id(String node, long number) {}

    private record Delay(long order, GroupLoop.Timer timeout) {}

    private record Waiting(long lastDelay, Runnable read) {}

    private final GroupLoop loop;

    /** The oldest first. Each connection's unanswered publishes bound them. */
    private final LinkedHashMap<Id, Delay> open = new LinkedHashMap<>();

    /** The links' windows bound them. */
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    private long begun;

    ReadDelays(GroupLoop loop) {
        this.loop = loop;
    }

    void begin(Id id) {
        open.computeIfAbsent(id, _ -> new Delay(++begun, loop.schedule(MAX_DELAY_NANOS, () -> end(id))));
    }

    void end(Id id) {
        Delay delay = open.remove(id);
        if (delay != null) {
            delay.timeout.cancel();
            runDue();
        }
    }

    void afterOpen(Runnable read) {
        waiting.add(new Waiting(begun, read));
        runDue();
    }

    private void runDue() {
        long oldest = open.isEmpty() ? Long.MAX_VALUE : open.firstEntry().getValue().order;
        while (!waiting.isEmpty() && waiting.peek().lastDelay < oldest) {
            waiting.remove().read.run();
        }
    }

    void clear() {
        open.values().forEach(delay -> delay.timeout.cancel());
        open.clear();
        waiting.clear();
    }
}
