package io.penstock.consensus;

import java.util.Arrays;

/**
 * A binary heap of timers by deadline. Each timer knows its position, so removing one takes logarithmic time where
 * {@link java.util.PriorityQueue} searches the whole heap. Not thread-safe.
 */
final class TimerHeap<T extends TimerHeap.Entry> {
    private static final int MIN_CAPACITY = 64;
    private static final int ABSENT = -1;

    /** Timers with the same deadline keep the order in which they were added. */
    static class Entry {
        final long deadline;
        private long order;
        private int position = ABSENT;

        Entry(long deadline) {
            this.deadline = deadline;
        }

        private boolean before(Entry other) {
            long difference = deadline - other.deadline;
            return difference != 0 ? difference < 0 : order < other.order;
        }
    }

    private Entry[] heap = new Entry[MIN_CAPACITY];
    private int size;
    private long added;

    int size() {
        return size;
    }

    /** The timer that is due first, or null. */
    @SuppressWarnings("unchecked")
    T peek() {
        return (T) heap[0];
    }

    void add(T timer) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
        }
        Entry entry = timer;
        entry.order = added++;
        siftUp(size++, entry);
    }

    /** Does nothing when the timer is not in the heap. */
    void remove(T timer) {
        Entry entry = timer;
        int position = entry.position;
        if (position == ABSENT) {
            return;
        }
        entry.position = ABSENT;
        Entry last = heap[--size];
        heap[size] = null;
        if (position < size) {
            siftDown(position, last);
            if (last.position == position) {
                siftUp(position, last);
            }
        }
        if (heap.length > MIN_CAPACITY && size < heap.length / 4) {
            heap = Arrays.copyOf(heap, heap.length / 2);
        }
    }

    private void siftUp(int from, Entry entry) {
        int position = from;
        while (position > 0 && entry.before(heap[(position - 1) / 2])) {
            int parent = (position - 1) / 2;
            place(position, heap[parent]);
            position = parent;
        }
        place(position, entry);
    }

    private void siftDown(int from, Entry entry) {
        int position = from;
        while (position < size / 2) {
            int child = 2 * position + 1;
            if (child + 1 < size && heap[child + 1].before(heap[child])) {
                child++;
            }
            if (!heap[child].before(entry)) {
                break;
            }
            place(position, heap[child]);
            position = child;
        }
        place(position, entry);
    }

    private void place(int position, Entry entry) {
        heap[position] = entry;
        entry.position = position;
    }
}
