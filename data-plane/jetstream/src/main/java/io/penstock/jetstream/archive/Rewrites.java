package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.state.archive.ArchiveRecord;
import io.penstock.jetstream.state.archive.MappedObject;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;

/**
 * Drops a stream's empty objects, and rewrites those that hold an erased message, are mostly deleted or are small. It
 * makes one change at a time. Owned by the loop.
 */
final class Rewrites {
    private static final int MAX_DROPPED_PER_RECORD = 256;
    private static final int MIN_MERGED_OBJECTS = 8;
    private static final int MAX_MERGED_OBJECTS = 64;
    private static final long MAX_MERGED_BYTES = 16L << 20;

    /** Objects that one step visits, without and with reading their indexes. */
    private static final int VISITED_PER_STEP = 256;

    private static final int MEASURED_PER_STEP = 4;

    /** Erasures within this time share a rewrite. */
    private static final long ERASE_PAUSE_NANOS = 10 * ArchiveContext.SECOND;

    private final Epoch epoch;
    private final StreamStore store;
    private final ArchiveMap map;
    private final Backoff backoff;

    private boolean busy;
    private ObjectUpload upload;

    /** The rest of the current pass over the objects with erased messages. A failure does not hold up the others. */
    private Iterator<Long> erasing = Collections.emptyIterator();

    private long erasePassStart;
    private long erasePendingSince;
    private boolean eraseFailed;

    /** The pass over all objects has come to this sequence; {@link Long#MAX_VALUE} between passes. */
    private long cursor = Long.MAX_VALUE;

    private boolean measuring;

    /** The lowest values since a pass began. The next one begins when either has grown by a sixteenth of the archive. */
    private long knownDeadBytes;

    private int knownObjects;

    Rewrites(Epoch epoch) {
        this.epoch = epoch;
        this.store = epoch.stream.store();
        this.map = epoch.stream.archive();
        this.backoff = new Backoff(epoch.context, epoch.stream, "rewrite");
        this.erasePendingSince = epoch.context.steady();
        this.erasePassStart = erasePendingSince - ERASE_PAUSE_NANOS;
    }

    void step() {
        if (map.withErased().isEmpty()) {
            erasePendingSince = epoch.context.steady();
        }
        if (busy || map.objects().isEmpty() || !epoch.prepare()) {
            return;
        }
        MappedObject oldest = map.objects().firstEntry().getValue();
        if (oldest.last() < store.state().firstSequence()) {
            dropIfEmpty(oldest);
        } else if (!backoff.waiting()) {
            rewriteErased();
            scan();
        }
    }

    private void rewriteErased() {
        long now = epoch.context.steady();
        if (!erasing.hasNext() && !map.withErased().isEmpty() && now - erasePassStart >= ERASE_PAUSE_NANOS) {
            if (!eraseFailed) {
                erasePendingSince = Math.max(erasePendingSince, erasePassStart);
            }
            erasing = map.withErased().iterator();
            erasePassStart = now;
            eraseFailed = false;
        }
        for (int i = 0; i < VISITED_PER_STEP && !busy && erasing.hasNext(); i++) {
            MappedObject object = map.objects().get(erasing.next());
            if (object != null && !dropIfEmpty(object)) {
                rewrite(object.first(), object.last(), () -> eraseFailed = true);
            }
        }
    }

    private void scan() {
        long dead = map.writtenBytes() - store.archivedBytes();
        int objects = map.objects().size();
        knownDeadBytes = Math.min(knownDeadBytes, dead);
        knownObjects = Math.min(knownObjects, objects);
        if (cursor == Long.MAX_VALUE) {
            measuring = dead - knownDeadBytes > map.writtenBytes() / 16;
            if (!measuring && objects - knownObjects <= objects / 16) {
                return;
            }
            knownDeadBytes = measuring ? dead : knownDeadBytes;
            knownObjects = objects;
            cursor = 0;
        }
        for (int left = measuring ? MEASURED_PER_STEP : VISITED_PER_STEP; left > 0 && !busy; left--) {
            Map.Entry<Long, MappedObject> next = map.objects().higherEntry(cursor);
            if (next == null) {
                cursor = Long.MAX_VALUE;
                return;
            }
            visit(next.getValue());
        }
    }

    private void visit(MappedObject object) {
        cursor = mergeEnd(object);
        if (measuring && dropIfEmpty(object)) {
            cursor = object.last();
        } else if (cursor > object.last() || (measuring && isMostlyDeleted(object))) {
            rewrite(object.first(), cursor, () -> {
                knownDeadBytes = 0;
                knownObjects = 0;
            });
        }
    }

    /** The end of the objects to merge with this one. None exceeds a quarter of the result, which bounds the copying. */
    private long mergeEnd(MappedObject from) {
        long end = from.last();
        long total = 0;
        long largest = 0;
        int count = 0;
        for (MappedObject object : map.objects().tailMap(from.last(), true).values()) {
            total += object.bytes();
            largest = Math.max(largest, object.bytes());
            if (++count > MAX_MERGED_OBJECTS || total > MAX_MERGED_BYTES) {
                break;
            }
            if (count >= MIN_MERGED_OBJECTS && largest <= total / 4) {
                end = object.last();
            }
        }
        return end;
    }

    /** The oldest object of a stream with limits is exempt, because retention is about to empty it. */
    private boolean isMostlyDeleted(MappedObject object) {
        StreamConfig config = epoch.stream.config();
        boolean limited = config.maxAge() > 0 || config.maxBytes() > 0 || config.maxMsgs() > 0;
        return !(limited && object.last() == map.objects().firstKey())
                && store.bytesBetween(object.first(), object.last()) <= object.bytes() / 2;
    }

    /** Also drops the empty objects that follow. */
    private boolean dropIfEmpty(MappedObject from) {
        long held = store.nextSequence(SubjectFilter.ALL, from.first());
        long last = 0;
        Iterator<Long> ends = map.objects().tailMap(from.last(), true).keySet().iterator();
        for (int i = 0; i < MAX_DROPPED_PER_RECORD && ends.hasNext(); i++) {
            long end = ends.next();
            if (held != 0 && end >= held) {
                break;
            }
            last = end;
        }
        if (last > 0) {
            busy = true;
            epoch.propose(ArchiveRecord.drop(epoch.number(), from.first(), last), this::released);
        }
        return last > 0;
    }

    private void rewrite(long first, long last, Runnable failed) {
        busy = true;
        upload = new ObjectUpload(epoch, first, last);
        upload.start(failure -> {
            if (failure == null) {
                backoff.succeeded();
                epoch.context.jobs().rewrites.increment();
                upload.replace(this::released);
            } else {
                busy = false;
                backoff.failed(failure);
                failed.run();
            }
        });
    }

    private void released() {
        busy = false;
        epoch.noteGarbage();
    }

    /** For how long, at most, an erased message has been in an object during this epoch. */
    long eraseSeconds() {
        return map.withErased().isEmpty() ? 0 : (epoch.context.steady() - erasePendingSince) / ArchiveContext.SECOND;
    }

    boolean failing() {
        return backoff.failing();
    }

    void cancel() {
        if (upload != null) {
            upload.cancel();
        }
    }
}
