package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.storage.StreamStore;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** Uploads the messages that are due, several objects at a time, and commits them in order. Owned by the loop. */
final class Uploads {
    static final long MAX_OBJECT_BYTES = 64L << 20;
    private static final int MAX_IN_FLIGHT = 3;
    private static final long MAX_PAUSE_NANOS = 3600 * ArchiveContext.SECOND;

    private record Range(long last, long bytes, ObjectUpload upload) {}

    private final Epoch epoch;
    private final StreamStore store;
    private final ArchiveMap map;
    private final Backoff backoff;
    private final int maxObjects;
    private final ArrayDeque<Range> inFlight = new ArrayDeque<>(MAX_IN_FLIGHT);
    private long bytesInFlight;

    /** How long old messages wait for a full object. It grows with each small one, so that a slow stream makes few. */
    private long pause = ArchiveContext.SECOND;

    private long lastStart;

    /** Lower bounds for the times of the next object's first message, and of its last if it is full. They save reads. */
    private long firstTime;

    private long fullTime;

    Uploads(Epoch epoch) {
        this.epoch = epoch;
        this.store = epoch.stream.store();
        this.map = epoch.stream.archive();
        this.backoff = new Backoff(epoch.context, epoch.stream, "upload");
        this.maxObjects = epoch.context.group().options().archiveObjects();
        this.lastStart = epoch.context.steady() - pause;
    }

    /** Whether enough bytes are waiting to start an upload. Constant time. */
    boolean isDueBySize(ArchivePolicy policy) {
        return (overflows(policy) || (trailsSource() && waitingBytes() >= MAX_OBJECT_BYTES)) && hasRoom();
    }

    private boolean overflows(ArchivePolicy policy) {
        return policy.localBytes() > 0 && waitingBytes() > policy.localBytes();
    }

    private boolean trailsSource() {
        return lastTaken() < map.archivedAtSource();
    }

    private long waitingBytes() {
        return store.bytes() - store.archivedBytes() - bytesInFlight;
    }

    private boolean hasRoom() {
        return inFlight.size() < (backoff.failing() ? 1 : MAX_IN_FLIGHT)
                && !backoff.waiting()
                && map.objects().size() + inFlight.size() < maxObjects;
    }

    void step(ArchivePolicy policy) {
        boolean started = policy.enabled() || trailsSource();
        while (started
                && waitingBytes() > 0
                && hasRoom()
                && epoch.context.mayUpload().test(epoch.stream)) {
            started = overflows(policy)
                    ? startBySize(policy)
                    : (trailsSource() && startAsAtSource()) || (policy.after() != null && startByAge(policy));
        }
    }

    private boolean startBySize(ArchivePolicy policy) {
        long bytes = Math.max(policy.localBytes() / 2, waitingBytes() - policy.localBytes());
        return epoch.prepare() && start(endOf(Math.min(MAX_OBJECT_BYTES, bytes)));
    }

    /** Archives what the source of a move had archived, once a full object or all of it has arrived. */
    private boolean startAsAtSource() {
        long last = map.archivedAtSource();
        return (waitingBytes() >= MAX_OBJECT_BYTES || store.state().lastSequence() >= last)
                && nextMessage() <= last
                && epoch.prepare()
                && start(Math.min(last, endOf(MAX_OBJECT_BYTES)));
    }

    private boolean startByAge(ArchivePolicy policy) {
        long cutoff = epoch.context.group().loop().now() - TimeUnit.NANOSECONDS.convert(policy.after());
        if (waitingBytes() >= MAX_OBJECT_BYTES && fullTime <= cutoff) {
            long end = endOf(MAX_OBJECT_BYTES);
            fullTime = store.timestampOf(end);
            if (fullTime <= cutoff) {
                return epoch.prepare() && start(end);
            }
        }
        if (firstTime > cutoff || epoch.context.steady() - lastStart < pause) {
            return false;
        }
        long first = nextMessage();
        firstTime = store.timestampOf(first);
        if (firstTime > cutoff || !epoch.prepare()) {
            return false;
        }
        pause = Math.min(MAX_PAUSE_NANOS, pause + pause / 8);
        return start(Math.clamp(store.sequenceAt(cutoff + 1) - 1, first, endOf(MAX_OBJECT_BYTES)));
    }

    private long lastTaken() {
        return inFlight.isEmpty() ? map.lastSequence() : inFlight.getLast().last();
    }

    private long nextMessage() {
        return store.nextSequence(SubjectFilter.ALL, lastTaken() + 1);
    }

    private long endOf(long bytes) {
        return store.rangeEnd(nextMessage(), bytes);
    }

    private boolean start(long last) {
        long first = nextMessage();
        if (first == 0) {
            return false;
        }
        Range range = new Range(last, store.bytesBetween(first, last), new ObjectUpload(epoch, first, last));
        inFlight.add(range);
        bytesInFlight += range.bytes();
        lastStart = epoch.context.steady();
        range.upload().start(failure -> {
            if (failure == null) {
                commitNext();
            } else {
                failed(range, failure);
            }
        });
        return true;
    }

    private void commitNext() {
        Range range = inFlight.peek();
        if (range != null && range.upload().awaitsRecord()) {
            range.upload().commit(() -> {
                bytesInFlight -= inFlight.remove().bytes();
                backoff.succeeded();
                commitNext();
            });
        }
    }

    /** Gives up the range and those after it, which would leave a gap. */
    private void failed(Range range, Throwable cause) {
        while (inFlight.contains(range)) {
            Range dropped = inFlight.removeLast();
            bytesInFlight -= dropped.bytes();
            dropped.upload().cancel();
        }
        firstTime = 0;
        fullTime = 0;
        // A failed attempt makes no object, so it neither starts nor lengthens the pause.
        pause = Math.max(ArchiveContext.SECOND, pause - pause / 9);
        lastStart = epoch.context.steady() - pause;
        backoff.failed(cause);
    }

    boolean failing() {
        return backoff.failing() || map.objects().size() >= maxObjects;
    }

    void cancel() {
        inFlight.forEach(range -> range.upload().cancel());
    }
}
