package io.penstock.jetstream.state;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.StoreNames;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All streams of a placement group: their creation, deletion and repair, and the way of a record to its stream. Owned by the group's loop. */
public final class StreamSet {
    /** Hears of streams coming and going; how the leader keeps its runtime in step. */
    public interface Listener {
        void streamAdded(StreamMachine stream);

        void streamRemoved(StreamMachine stream);

        default void streamReconfigured(StreamMachine stream) {}

        /** A record changed the map of a stream's archive. */
        default void archiveChanged(StreamMachine stream) {}

        /** A stream cannot be opened, or cannot follow the log any more. */
        default void streamDamaged(long id, String reason) {}

        /** Messages that cannot be read were removed from a stream. */
        default void messagesLost(StreamMachine stream, long[] sequences) {}

        /** A stream has work to do between records: {@link StreamMachine#work} is to be called until it is done. */
        default void workPending(StreamMachine stream) {}

        /** The record that was just applied has made a change with this event. */
        default void audited(AuditEvent event) {}

        /** A check of the replicas was applied. */
        default void checked(CheckResult result) {}
    }

    /** Positions in one entry, above what a batch can hold. */
    private static final int POSITIONS = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(StreamSet.class);

    private final StoreFactory stores;
    private final Long2ObjectHashMap<StreamMachine> streams = new Long2ObjectHashMap<>();
    /** Streams that wait for a copy, by id. */
    private final Long2ObjectHashMap<Backlog> backlogs = new Long2ObjectHashMap<>();

    /** Streams without replicas that cannot be opened, until they are deleted or replaced. */
    private final List<StoreFactory.StoredStream> unopened = new CopyOnWriteArrayList<>();

    /** Streams that differ from the other replicas, until they are replaced or deleted. */
    private final Set<Long> diverged = new HashSet<>();

    /** The ids of {@link #streams}, in order. */
    private final LongTable ids = LongTable.ofWidth(1);

    private final RecordApplier applier;
    private final StoredBytes storedBytes = new StoredBytes();
    private final Listener listener;

    /** Whether other nodes keep the same streams: then nothing is left to memory alone. */
    private final boolean replicated;

    /** Streams that the cluster's metadata knows, by their generation in it. */
    private final Long2ObjectHashMap<StreamMachine> byGeneration = new Long2ObjectHashMap<>();

    /** Written by the loop only. */
    private volatile int replicatedConsumers;

    public StreamSet(StoreFactory stores, Listener listener, boolean replicated) {
        this.stores = stores;
        this.listener = listener;
        this.replicated = replicated;
        this.applier = new RecordApplier(replicated, listener::messagesLost);
    }

    /** Opens what checkpoints left on disk; to be called before the log is applied. */
    public void recover() {
        for (StoreFactory.StoredStream stored : stores.list()) {
            if (stored.damaged()) {
                LOG.error(
                        "stream {}/{} can not be opened and stays offline: {}",
                        stored.account(),
                        stored.stream(),
                        stored.damage());
                if (replicated) {
                    backlogs.put(stored.incarnation(), new Backlog());
                    listener.streamDamaged(stored.incarnation(), stored.damage());
                } else {
                    unopened.add(stored);
                }
                continue;
            }
            StreamStore store = stores.open(stored);
            add(StreamMachine.recover(
                    stored.incarnation(), stored.account(), store, replicated ? null : stores::createInMemory));
        }
        streams.values().forEach(this::supersede);
    }

    /** Streams without replicas that cannot be opened. Any thread. */
    public List<StoreFactory.StoredStream> unopened() {
        return List.copyOf(unopened);
    }

    /** Deletes the streams of an account that cannot be opened. */
    public void discardUnopened(String account) {
        List<Long> discarded = stores.discardUnopened(account);
        unopened.removeIf(stream -> discarded.contains(stream.incarnation()));
    }

    /** Deletes one stream that cannot be opened. */
    public void discardUnopened(long id) {
        stores.discardUnopened(id);
        unopened.removeIf(stream -> stream.incarnation() == id);
    }

    /** The stream of this name that cannot be opened, or null. Any thread. */
    public StoreFactory.StoredStream unopened(String account, String name) {
        for (StoreFactory.StoredStream old : unopened) {
            if (StoreNames.standsFor(old.account(), account) && StoreNames.standsFor(old.stream(), name)) {
                return old;
            }
        }
        return null;
    }

    /** Stops missing a stream that cannot be opened. Its files go into quarantine. */
    public void abandon(StoreFactory.StoredStream old) {
        unopened.remove(old);
        stores.forget(old.incarnation());
    }

    /** Stops missing an earlier stream of the same name that could not be opened. */
    private void supersede(StreamMachine stream) {
        StoreFactory.StoredStream old =
                unopened(stream.account(), stream.config().name());
        if (old != null && old.incarnation() <= stream.id()) {
            abandon(old);
        }
    }

    private void add(StreamMachine machine) {
        streams.put(machine.id(), machine);
        ids.add(machine.id());
        countReplicated(machine.replicatedConsumers());
        storedBytes.add(machine);
        if (machine.generation() > 0) {
            byGeneration.put(machine.generation(), machine);
        }
        listener.streamAdded(machine);
    }

    /** Closes every stream; nothing is applied afterwards. */
    public void close() {
        streams.values().forEach(StreamMachine::close);
        streams.keySet().forEach(ids::removeKey);
        replicatedConsumers = 0;
        streams.clear();
        storedBytes.clear();
        byGeneration.clear();
        backlogs.clear();
    }

    /** The stream of this generation in the cluster's metadata, or null. */
    public StreamMachine byGeneration(long generation) {
        return byGeneration.get(generation);
    }

    /**
     * Applies one record.
     *
     * @param position of the record in its entry
     */
    public ApplyResult apply(long index, int position, long now, byte[] bytes, int offset, int end) {
        ByteReader in = new ByteReader(bytes, offset, end);
        int code = in.u8();
        RecordType type = RecordType.of(code & ~RecordType.FLAGS);
        if (type == RecordType.AUDITED) {
            return audited(index, position, now, code & RecordType.FLAGS, in);
        }
        if (type == RecordType.STREAM_CREATE) {
            return create(index * POSITIONS + position, now, in);
        }
        if (type == RecordType.CHECK) {
            in.varint();
            return check(index, in.varint(), (int) in.varint());
        }
        long id = in.varint();
        if (type == RecordType.STREAM_DELETE && in.hasMore()) {
            createTombstone(index * POSITIONS + position, now, in.text(), in.latin(), in.hasMore() ? in.varint() : 0);
        }
        Backlog backlog = backlogs.get(id);
        if (backlog != null) {
            if (type != RecordType.STREAM_DELETE) {
                backlog.hold(index, position, now, bytes, offset, end);
                return ApplyResult.Status.BEHIND;
            }
            giveUpRepair(id);
        }
        StreamMachine stream = streams.get(id);
        if (stream == null) {
            return ApplyResult.GONE;
        }
        if (index <= stream.checkpointIndex() && type != RecordType.STREAM_DELETE) {
            // The log was not released up to this checkpoint, perhaps because its fsync failed. It is written again.
            stream.messages().touched();
            return ApplyResult.Status.SKIPPED;
        }
        if (stream.failure() != null && type != RecordType.STREAM_DELETE) {
            return new ApplyResult.Refused(JsError.STREAM_OFFLINE_REASON.of(stream.failure()));
        }
        stream.intake().keepOrder((code & RecordType.KEEP_ORDER) != 0 || stream.isVolatile());
        stream.messages().safeRules((code & RecordType.SAFE_RULES) != 0 || stream.isVolatile());
        try {
            return type == RecordType.STREAM_DELETE ? delete(stream) : change(type, stream, now, in);
        } catch (JsException e) {
            return new ApplyResult.Refused(e.error());
        } catch (StorageException e) {
            LOG.error("stream {} stops: {}", stream.name(), e.getMessage(), e);
            stream.fail(e.getMessage());
            if (replicated) {
                beginRepair(id);
                backlogs.get(id).hold(index, position, now, bytes, offset, end);
                listener.streamDamaged(id, e.getMessage());
                return ApplyResult.Status.BEHIND;
            }
            return new ApplyResult.Refused(JsError.STREAM_STORE_FAILED.of(e.getMessage()));
        } finally {
            storedBytes.changed(stream);
            stream.archive().recordApplied(index, type == RecordType.ARCHIVE);
        }
    }

    private ApplyResult audited(long index, int position, long now, int flags, ByteReader in) {
        int code = in.u8();
        ByteWriter record = new ByteWriter(256).u8(code | flags);
        AuditEvent event = AuditEvent.read(in);
        record.raw(in.array(), in.position(), in.end() - in.position());
        ApplyResult result = apply(index, position, now, record.array(), 0, record.length());
        // A replay finds that a stream's files were already made or removed.
        boolean made = (code == RecordType.STREAM_CREATE.code() && result == ApplyResult.Status.SKIPPED)
                || (code == RecordType.STREAM_DELETE.code() && result == ApplyResult.GONE);
        if (made || AuditEvent.isDue(result)) {
            listener.audited(event);
        }
        return result;
    }

    private ApplyResult change(RecordType type, StreamMachine stream, long now, ByteReader in) {
        if (type.carriesTraffic()) {
            return applier.apply(type, stream, now, in);
        }
        int replicatedBefore = stream.replicatedConsumers();
        StreamConfig config = stream.config();
        boolean hadWork = stream.hasWork();
        long generation = stream.generation();
        try {
            return applier.apply(type, stream, now, in);
        } finally {
            countReplicated(stream.replicatedConsumers() - replicatedBefore);
            if (type == RecordType.ADOPT && stream.generation() > 0) {
                byGeneration.remove(generation, stream);
                byGeneration.put(stream.generation(), stream);
            }
            if (!config.equals(stream.config())) {
                listener.streamReconfigured(stream);
            }
            if (type == RecordType.ARCHIVE) {
                listener.archiveChanged(stream);
            }
            if (!hadWork && stream.hasWork()) {
                listener.workPending(stream);
            }
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // One writer.
    private void countReplicated(int more) {
        replicatedConsumers += more;
    }

    /** How many consumers of the group have more than one replica. Any thread. */
    public int replicatedConsumers() {
        return replicatedConsumers;
    }

    private CheckResult check(long index, long from, int limit) {
        TreeMap<Long, Long> digests = new TreeMap<>();
        for (int at = ids.ceiling(from); at != LongTable.NONE && digests.size() <= limit; at = ids.next(at)) {
            digests.put(ids.get(at, 0), CheckResult.UNKNOWN);
        }
        backlogs.keySet().stream().filter(id -> id >= from).forEach(id -> digests.put(id, CheckResult.UNKNOWN));
        long next = 0;
        while (digests.size() > limit) {
            next = digests.pollLastEntry().getKey();
        }
        digests.replaceAll((id, unknown) -> {
            StreamMachine stream = streams.get((long) id);
            // Applied again after a restart, the log has yet to come to where the checkpoint is.
            boolean known = !backlogs.containsKey((long) id) && index > stream.checkpointIndex() && !stream.hasWork();
            return known ? Long.valueOf(stream.digest() & Long.MAX_VALUE) : unknown;
        });
        CheckResult result = new CheckResult(index, digests, next);
        listener.checked(result);
        return result;
    }

    /** From here on what the log brings for a stream is kept until a copy is there; its present state stays as it is. */
    public void beginRepair(long id) {
        StreamMachine stream = streams.get(id);
        boolean works = stream != null && stream.failure() == null;
        backlogs.computeIfAbsent(id, i -> new Backlog()).begin(works);
        if (works) {
            // No checkpoint may claim what is kept here and not applied.
            stream.fail("a copy from another replica is on its way");
        }
    }

    /** No copy came: a stream that was stopped only to wait for it goes on as it is. Answers whether it does. */
    public boolean resume(long id) {
        Backlog backlog = backlogs.get(id);
        if (backlog == null || !backlog.resumable() || !streams.containsKey(id)) {
            return false;
        }
        backlogs.remove(id);
        streams.get(id).resume();
        applyHeld(backlog);
        return true;
    }

    /** The others do not have the stream any more: the record that removes it is on its way, or came. */
    public void giveUpRepair(long id) {
        backlogs.remove(id);
        if (!streams.containsKey(id)) {
            stores.forget(id);
        }
    }

    /** Records how far a move's source had archived. The target archives up to that sequence regardless of its settings. */
    public void archiveAsAtSource(StreamMachine stream, long sequence) {
        if (sequence > stream.archive().archivedAtSource()) {
            stream.archive().archivedAtSource(sequence);
            listener.streamReconfigured(stream);
        }
    }

    /** Keeps a stream from answering reads until a copy replaces it. */
    public void markDiverged(long id) {
        if (streams.containsKey(id)) {
            diverged.add(id);
        }
    }

    public boolean diverged(long id) {
        return diverged.contains(id);
    }

    /** Whether a stream waits for a copy. */
    public boolean repairing(long id) {
        return backlogs.containsKey(id);
    }

    /** Whether streams that should be here are not, until a copy of them comes. */
    public boolean incomplete() {
        for (long id : backlogs.keySet()) {
            if (!streams.containsKey(id)) {
                return true;
            }
        }
        return false;
    }

    /** Whether what was kept for a stream is not enough: the repair begins anew. */
    public boolean overflown(long id) {
        return backlogs.get(id) != null && backlogs.get(id).overflown();
    }

    /** Lets a stream's files go, so that a copy can take their place. */
    public void closeForRepair(long id) {
        StreamMachine stream = streams.get(id);
        if (stream != null) {
            remove(stream);
            stream.close();
        }
    }

    /**
     * Opens the copy, and applies to it what was kept.
     *
     * @return whether there is a stream now
     */
    public boolean finishRepair(long id) {
        Backlog backlog = backlogs.get(id);
        StoreFactory.StoredStream stored = stores.find(id);
        if (backlog == null || stored == null || stored.damaged()) {
            return false;
        }
        backlogs.remove(id);
        add(StreamMachine.recover(id, stored.account(), stores.open(stored), null));
        applyHeld(backlog);
        return true;
    }

    private void applyHeld(Backlog backlog) {
        for (Backlog.Held held : backlog.records()) {
            apply(held.index(), held.position(), held.now(), held.bytes(), 0, held.bytes().length);
        }
    }

    private ApplyResult create(long id, long now, ByteReader in) {
        String account = in.text();
        StreamConfig config = JetStreamJson.readOwn(in.block(), StreamConfig.class);
        if (streams.containsKey(id)) {
            return ApplyResult.Status.SKIPPED;
        }
        long generation = in.hasMore() ? in.varint() : 0;
        long version = in.hasMore() ? in.varint() : 0;
        long created = in.hasMore() ? in.varint() : now;
        if (generation > 0 && byGeneration.containsKey(generation)) {
            // An earlier leader put it into the log too.
            return new ApplyResult.Stream(byGeneration.get(generation));
        }
        StreamStore file = stores.create(account, config.name(), id);
        StreamStore store = config.storage() == StorageType.MEMORY && !replicated ? stores.createInMemory() : file;
        StreamMachine machine = new StreamMachine(id, account, created, config, store, file, replicated);
        Phase phase = in.hasMore() && in.bool() ? Phase.IMPORTING : Phase.SERVING;
        machine.place(new StreamPlacement(generation, version, phase, 0));
        supersede(machine);
        add(machine);
        return new ApplyResult.Stream(machine);
    }

    /** The body of a stream's {@link RecordType#STREAM_DELETE}. It names the archive, as a replay may not find the stream. */
    public static byte[] deletionOf(StreamMachine stream) {
        ByteWriter body = new ByteWriter(128);
        if (stream.archive().exists() && !stream.archive().isTombstone()) {
            body.text(stream.account()).latin(stream.archive().folder());
            // A copy that moved away or never served counts as erased, since later erasures would not reach it.
            body.varint(stream.archive().erasures() + (stream.phase() == Phase.SERVING ? 0 : 1));
        }
        return body.toBytes();
    }

    /** Adds a hidden stream that remembers a deleted stream's folder. No client can use its name, which has a dot. */
    private void createTombstone(long id, long now, String account, String folder, long erasures) {
        if (streams.containsKey(id) || backlogs.containsKey(id)) {
            return;
        }
        StreamConfig config = StreamConfig.builder()
                .name("deleted." + id)
                .storage(StorageType.FILE)
                .build();
        try {
            StreamStore store = stores.create(account, config.name(), id);
            StreamMachine machine = new StreamMachine(id, account, now, config, store, store, replicated);
            machine.place(new StreamPlacement(0, 0, Phase.IMPORTING, 0));
            machine.archive().markTombstone(folder, erasures);
            add(machine);
        } catch (StorageException e) {
            // The deletion must succeed on a full disk.
            LOG.error("the objects of a deleted stream may remain in {}: {}", folder, e.getMessage());
        }
    }

    private ApplyResult delete(StreamMachine stream) {
        remove(stream);
        stream.delete();
        return ApplyResult.Status.DONE;
    }

    private void remove(StreamMachine stream) {
        streams.remove(stream.id());
        diverged.remove(stream.id());
        ids.removeKey(stream.id());
        byGeneration.remove(stream.generation(), stream);
        countReplicated(-stream.replicatedConsumers());
        storedBytes.remove(stream);
        listener.streamRemoved(stream);
    }

    public StoredBytes storedBytes() {
        return storedBytes;
    }

    public StreamMachine get(long id) {
        return streams.get(id);
    }

    public Collection<StreamMachine> all() {
        return streams.values();
    }

    /** Asserts that the indexes agree with the streams, and returns true. */
    public boolean checkInvariants() {
        assert ids.size() == streams.size() : ids.size() + " ids for " + streams.size() + " streams";
        assert byGeneration.size() <= streams.size() : "a removed stream is still listed by its generation";
        assert streams.isEmpty() ? replicatedConsumers == 0 : replicatedConsumers >= 0
                : "replicated consumers are miscounted";
        return true;
    }

    /** A number that two equal states share; streams in memory are left out. */
    public long stateHash() {
        long hash = 0;
        for (StreamMachine stream : streams.values()) {
            if (!stream.isVolatile()) {
                hash += stream.stateHash() * (stream.id() | 1);
            }
        }
        return hash;
    }
}
