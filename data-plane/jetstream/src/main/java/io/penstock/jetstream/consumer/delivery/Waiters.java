package io.penstock.jetstream.consumer.delivery;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** Pull requests by priority, and within a priority in the order in which they were added. Owned by the loop. */
final class Waiters extends AbstractCollection<PullWaiter> {
    /** Behind the priorities 0 to 9 that a request can ask for. */
    static final int LAST_PRIORITY = 10;

    /** A queue for each priority up to the highest that was used. */
    private final List<ArrayDeque<PullWaiter>> queues = new ArrayList<>(1);

    private int size;

    @Override
    public boolean add(PullWaiter waiter) {
        while (queues.size() <= waiter.priority()) {
            queues.add(new ArrayDeque<>(2));
        }
        size++;
        return queues.get(waiter.priority()).add(waiter);
    }

    /** The request that is served next; there must be one. */
    PullWaiter first() {
        return firstQueue().element();
    }

    void removeFirst() {
        firstQueue().remove();
        size--;
    }

    /** Moves the first request behind all others. */
    void passOver() {
        PullWaiter first = firstQueue().remove();
        queues.getLast().add(first);
    }

    private ArrayDeque<PullWaiter> firstQueue() {
        int priority = 0;
        while (queues.get(priority).isEmpty()) {
            priority++;
        }
        return queues.get(priority);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean removeIf(Predicate<? super PullWaiter> test) {
        int before = size;
        size = 0;
        for (ArrayDeque<PullWaiter> queue : queues) {
            queue.removeIf(test);
            size += queue.size();
        }
        return size < before;
    }

    @Override
    public void clear() {
        queues.clear();
        size = 0;
    }

    @Override
    public Iterator<PullWaiter> iterator() {
        return queues.size() == 1
                ? queues.getFirst().iterator()
                : queues.stream().flatMap(ArrayDeque::stream).iterator();
    }
}
