package io.penstock.consensus.raft.election;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;

/** Simulated time and links: messages between two nodes keep their order, and a cut link loses them. */
final class TestingNetwork {
    static final long MILLI = 1_000_000;

    private record Event(long time, long order, Runnable task) {}

    private final Random random;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private final Set<List<String>> cut = new HashSet<>();
    private final Map<String, Long> lastArrival = new HashMap<>();
    private long now;
    private long order;
    private final long start;
    private final List<String> history = new ArrayList<>();

    TestingNetwork(Random random) {
        this.random = random;
        // A monotonic clock starts anywhere.
        this.now = random.nextLong() / 4;
        this.start = now;
    }

    long now() {
        return now;
    }

    /** Adds to the history that a failure shows. */
    void note(String event) {
        history.add((now - start) / MILLI + " ms: " + event);
    }

    List<String> history() {
        return history;
    }

    void at(long time, Runnable task) {
        events.add(new Event(Math.max(now, time), order++, task));
    }

    void send(String from, String to, Runnable arrival) {
        long delay = random.nextLong(random.nextInt(20) == 0 ? 30 * MILLI : 2 * MILLI);
        long time = lastArrival.merge(from + to, now + delay, Math::max);
        if (!isCut(from, to)) {
            at(time, () -> {
                if (!isCut(from, to)) {
                    arrival.run();
                }
            });
        }
    }

    boolean isCut(String from, String to) {
        return cut.contains(List.of(from, to));
    }

    void cut(String one, String other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    void cutOneWay(String from, String to) {
        note("cut " + from + ">" + to);
        cut.add(List.of(from, to));
    }

    void heal() {
        note("healed");
        cut.clear();
    }

    /** Runs the events of this time, and the check after each. */
    void run(long millis, Runnable check) {
        long end = now + millis * MILLI;
        while (!events.isEmpty() && events.peek().time() <= end) {
            Event next = events.remove();
            now = next.time();
            next.task().run();
            check.run();
        }
        now = end;
    }
}
