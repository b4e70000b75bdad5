package io.penstock.jetstream.state.archive;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.StreamStore;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Consumer;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The objects that hold a stream's archived messages. The map is replicated and checkpointed, but moves and backups do
 * not carry it. Owned by the group's loop; the collections that it returns are immutable.
 */
public final class ArchiveMap implements OptionalState {
    /** After more erasures during one upload, the object is assumed to hold an erased message. */
    static final int MAX_RECENT_ERASURES = 1024;

    private static final int OBJECT_HEAP_BYTES = 320;
    private static final int ERASURE_HEAP_BYTES = 64;

    /** Longer than a waiting move takes to try again. */
    private static final long MOVE_WAIT_NANOS = 6_000_000_000L;

    private record Ranges(TreePMap<Long, MappedObject> objects, long lastSequence) implements ArchivedRanges {
        @Override
        public ArchivedObject objectOf(long sequence) {
            Map.Entry<Long, MappedObject> found = objects.ceilingEntry(sequence);
            return found == null || found.getValue().first() > sequence
                    ? null
                    : found.getValue().object();
        }
    }

    private final StreamStore store;

    private String folder = "";
    private boolean tombstone;
    private long epoch;
    private long lastSequence;
    private long erasures;
    private TreePMap<Long, MappedObject> objects = TreePMap.empty();
    private TreePSet<Long> withErased = TreePSet.empty();

    /** The latest erased sequences, by their number in {@link #erasures}. */
    private TreePMap<Long, Long> recentErasures = TreePMap.empty();

    private long writtenBytes;
    private long objectsHash;

    /** Local to this replica, as are the next four. */
    private long changeIndex;

    private long archivedAtSource;
    private Runnable watcher;
    private long moveWaitsUntil = Long.MIN_VALUE;
    private boolean uploadsFailing;

    public ArchiveMap(StreamStore store) {
        this.store = store;
    }

    void begin(String proposedFolder) {
        if (!exists()) {
            folder = proposedFolder;
        }
        epoch++;
    }

    /** Makes this the map of a tombstone: an empty, hidden stream that lasts until a deleted stream's folder is empty. */
    public void markTombstone(String deletedFolder, long deletedErasures) {
        folder = deletedFolder;
        erasures = deletedErasures;
        tombstone = true;
    }

    /** Counts a tombstone's messages as erased, which ends the grace period of its objects. */
    boolean purge() {
        if (tombstone) {
            erasures++;
        }
        return tombstone;
    }

    boolean commit(long erasuresAtFreeze, MappedObject object) {
        if (object.first() <= lastSequence
                || object.last() > store.state().lastSequence()
                || holdsMessages(lastSequence + 1, object.first() - 1)) {
            return false;
        }
        lastSequence = object.last();
        add(erasuresAtFreeze, object);
        return true;
    }

    boolean replace(long erasuresAtFreeze, MappedObject object) {
        if (!remove(object.first(), object.last())) {
            return false;
        }
        add(erasuresAtFreeze, object);
        return true;
    }

    boolean drop(long first, long last) {
        if (holdsMessages(first, last) || !remove(first, last)) {
            return false;
        }
        updateStore();
        return true;
    }

    private boolean holdsMessages(long first, long last) {
        return store.nextSequence(SubjectFilter.ALL, first, last) != 0;
    }

    private void add(long erasuresAtFreeze, MappedObject object) {
        put(object);
        if (erasures - erasuresAtFreeze > recentErasures.size()
                || recentErasures.tailMap(erasuresAtFreeze, false).values().stream()
                        .anyMatch(sequence -> sequence >= object.first() && sequence <= object.last())) {
            withErased = withErased.plus(object.last());
        }
        updateStore();
    }

    private void put(MappedObject object) {
        objects = objects.plus(object.last(), object);
        writtenBytes += object.bytes();
        objectsHash += object.object().name().hashCode();
    }

    /** Returns false unless the range begins and ends with whole objects. */
    private boolean remove(long first, long last) {
        if (!objects.containsKey(last) || objects.ceilingEntry(first).getValue().first() != first) {
            return false;
        }
        for (MappedObject object : objects.subMap(first, true, last, true).values()) {
            objects = objects.minus(object.last());
            withErased = withErased.minus(object.last());
            writtenBytes -= object.bytes();
            objectsHash -= object.object().name().hashCode();
        }
        return true;
    }

    private void updateStore() {
        store.archive(new Ranges(objects, lastSequence));
    }

    /** Notes that a held message was erased. */
    public void erased(long sequence) {
        if (!exists()) {
            return;
        }
        erasures++;
        recentErasures = recentErasures.plus(erasures, sequence).minus(erasures - MAX_RECENT_ERASURES);
        Long last = objects.ceilingKey(sequence);
        if (last != null) {
            withErased = withErased.plus(last);
        }
    }

    /** Called after each record of the stream. */
    public void recordApplied(long index, boolean changesMap) {
        if (changesMap) {
            changeIndex = index;
        }
        if (watcher != null) {
            watcher.run();
        }
    }

    /** Asserts that the totals agree with the objects, and returns true. */
    @Override
    public boolean checkInvariants() {
        assert objects.isEmpty() || objects.lastKey() <= lastSequence : "an object ends after the archive";
        assert !objects.isEmpty() || (writtenBytes == 0 && objectsHash == 0) : "a removed object is still counted";
        assert withErased.size() <= objects.size() : "a removed object still waits for a rewrite";
        return true;
    }

    /** Sets what runs after each record of the stream, or null. It must not change the stream. */
    public void watch(Runnable afterRecord) {
        watcher = afterRecord;
    }

    /** A checkpoint at this log index or later contains the present epoch and objects. */
    public long changeIndex() {
        return changeIndex;
    }

    /** Whether the stream has ever begun to archive. */
    public boolean exists() {
        return !folder.isEmpty();
    }

    public boolean isTombstone() {
        return tombstone;
    }

    /** The prefix of the objects' names, with its slash. */
    public String folder() {
        return folder;
    }

    public long epoch() {
        return epoch;
    }

    /** Every message up to this sequence is archived or deleted. */
    public long lastSequence() {
        return lastSequence;
    }

    /** The {@link #lastSequence} of a move's source, or 0. Only a leader that imported pages knows it. */
    public long archivedAtSource() {
        return archivedAtSource;
    }

    public void archivedAtSource(long sequence) {
        archivedAtSource = sequence;
    }

    /** Notes that a move of the stream waits for the object store, at a time of the steady clock. */
    public void noteMoveWaits(long now) {
        moveWaitsUntil = now + MOVE_WAIT_NANOS;
    }

    public void noteUploadsFailing(boolean failing) {
        uploadsFailing = failing;
    }

    public boolean uploadsFailing() {
        return uploadsFailing;
    }

    public boolean moveWaits(long now) {
        return now < moveWaitsUntil;
    }

    /** How many messages were erased since the archive began. */
    public long erasures() {
        return erasures;
    }

    /** The objects by their last sequence. */
    public NavigableMap<Long, MappedObject> objects() {
        return objects;
    }

    /** The last sequences of the objects that may contain an erased message. */
    public NavigableSet<Long> withErased() {
        return withErased;
    }

    /** The bytes of all messages in the objects, including deleted ones. */
    public long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public long memoryBytes() {
        return (long) objects.size() * OBJECT_HEAP_BYTES
                + (long) (recentErasures.size() + withErased.size()) * ERASURE_HEAP_BYTES;
    }

    @Override
    public long digest(long sum) {
        long mixed = ((sum * 31 + folder.hashCode()) * 31 + epoch) * 31 + lastSequence;
        // Earlier releases count no erasures in a tombstone.
        return ((mixed * 31 + objectsHash) * 31 + (tombstone ? 0 : erasures)) * 31 + withErased.size();
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        ByteWriter head = new ByteWriter(64).latin(folder).bool(tombstone);
        head.varint(epoch).varint(lastSequence).varint(erasures);
        Collection<Long> recent = recentErasures.values();
        Collection<MappedObject> all = objects.values();
        Set<Long> marked = withErased;
        return out -> {
            out.raw(head).varint(recent.size());
            recent.forEach(out::varint);
            out.varint(all.size());
            all.forEach(object -> object.encode(out).bool(marked.contains(object.last())));
        };
    }

    @Override
    public void decode(ByteReader in) {
        folder = in.latin();
        tombstone = in.bool();
        epoch = in.varint();
        lastSequence = in.varint();
        erasures = in.varint();
        for (long number = erasures - in.varint() + 1; number <= erasures; number++) {
            recentErasures = recentErasures.plus(number, in.varint());
        }
        for (long left = in.varint(); left > 0; left--) {
            MappedObject object = MappedObject.decode(in);
            put(object);
            if (in.bool()) {
                withErased = withErased.plus(object.last());
            }
        }
        updateStore();
    }
}
