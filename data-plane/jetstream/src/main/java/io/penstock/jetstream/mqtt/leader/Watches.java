package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.HashMap;
import java.util.Map;

/** Follows the patterns of connected sessions. Storing a message costs its patterns, however many sessions share them. */
final class Watches {
    private static final int WATCH_BYTES = 320;
    /** In a queue with more messages, a new watch asks the subject index where its matches lie. */
    private static final int SMALL_QUEUE_MESSAGES = 256;

    private static final int MAX_SCANNED_SUBJECTS = 32;

    /** Where one pattern's messages may lie: up to {@code earlier}, and from {@code first} to {@code last}. */
    static final class Watch {
        private final String pattern;
        private int users;
        private long earlier;
        private long first;
        private long last;
        /** Null while no task waits. */
        private WaitList idle;

        private Watch(String pattern) {
            this.pattern = pattern;
        }

        /** The lowest sequence from this one on that may match; {@link Long#MAX_VALUE} for none. */
        long firstFrom(long sequence) {
            if (sequence > last) {
                return Long.MAX_VALUE;
            }
            return sequence <= earlier ? sequence : Math.max(sequence, first);
        }

        long last() {
            return last;
        }

        private void stored(long sequence) {
            if (idle != null) {
                earlier = last;
                first = sequence;
                idle.wake();
                idle = null;
            }
            last = sequence;
        }
    }

    private final QueueContext queue;
    private final Map<String, Watch> byPattern = new HashMap<>();
    private final FilterIndex<Watch> index = new FilterIndex<>();

    Watches(QueueContext queue) {
        this.queue = queue;
    }

    Watch acquire(String pattern) {
        Watch watch = byPattern.computeIfAbsent(pattern, this::create);
        watch.users++;
        return watch;
    }

    private Watch create(String pattern) {
        Watch watch = new Watch(pattern);
        index.put(SubjectFilter.of(pattern), 0, watch);
        queue.charge(WATCH_BYTES);
        if (!locate(watch)) {
            watch.first = 0;
            watch.last = queue.store().state().lastSequence();
        }
        return watch;
    }

    /** Spares a device the search through other devices' backlogs. Returns whether it has set the watch's range. */
    private boolean locate(Watch watch) {
        StreamStore store = queue.store();
        if (store.state().messages() <= SMALL_QUEUE_MESSAGES) {
            return false;
        }
        watch.first = store.state().lastSequence();
        try {
            if (!Subjects.hasWildcard(watch.pattern)) {
                return include(watch, store.subject(watch.pattern));
            }
            String prefix = watch.pattern.split("[*>]", 2)[0];
            SubjectFilter filter = SubjectFilter.of(watch.pattern);
            return store.subjects(filter, prefix, null, MAX_SCANNED_SUBJECTS, (_, held) -> include(watch, held))
                    == null;
        } catch (StorageException _) {
            // The search meets the same error, and the dispatcher logs and retries that.
            return false;
        }
    }

    private static boolean include(Watch watch, SubjectState held) {
        if (held != null) {
            watch.first = Math.min(watch.first, held.firstSequence());
            watch.last = Math.max(watch.last, held.lastSequence());
        }
        return true;
    }

    void release(Watch watch, QueueTask task) {
        if (watch.idle != null) {
            watch.idle.remove(task);
        }
        if (--watch.users == 0) {
            byPattern.remove(watch.pattern);
            index.remove(SubjectFilter.of(watch.pattern), 0);
            queue.charge(-WATCH_BYTES);
        }
    }

    /** Wakes the task after the pattern's next message. */
    void await(Watch watch, QueueTask task) {
        if (watch.idle == null) {
            watch.idle = new WaitList(queue.stream(), queue::isOpen);
        }
        watch.idle.add(task);
    }

    void stored(long sequence, String subject) {
        index.anyMatching(subject, watch -> {
            watch.stored(sequence);
            return false;
        });
    }
}
