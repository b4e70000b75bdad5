package io.penstock.jetstream.state;

import io.penstock.consensus.Checkpointed;
import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.consumer.StartSearches;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.index.LostSequences;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.jetstream.state.resend.MoveArrival;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PersistMode;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StoreCompression;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One stream with its consumers: the same records in the same order with the same times give the same state. Nothing
 * here reads a clock, draws a random number or talks to a client.
 *
 * <p>Owned by the group's loop.
 */
public final class StreamMachine implements Checkpointed {
    /** The limit that a leader gives its ticks. */
    public static final int EXPIRED_PER_TICK = 500;

    /** Heap of a stream without messages and consumers, its store apart. */
    private static final int FIXED_BYTES = 2_500;

    /** Fewer expired message ids than this wait for the next publish; they are not worth a record. */
    private static final int IDS_WORTH_A_RECORD = 1_000;

    private final long id;
    private final String account;
    private final long created;
    private final StreamStore store;

    /** Where checkpoints go: the store itself, or for a stream in memory one that never holds a message. */
    private final StreamStore checkpoints;

    private final boolean inMemory;

    /** Whether other nodes keep the stream too. */
    private final boolean replicated;

    private final DedupeWindow dedupe = new DedupeWindow();
    private final ConsumerTable consumers;
    private final StartSearches searches;
    private final StreamMessages messages;
    private final Retention retention;
    private final MessageIntake intake;
    private final StreamConsumers consumerRecords;
    private final StateEncoding encoding;

    private StreamPlacement placement = StreamPlacement.ALONE;
    private String failure;

    /** Null unless this replica applied the stream's import, and the log has tracked its direct publishes since. */
    MoveArrival arrival;

    /** Set by the checkpointer when a write failed: what was frozen is not on disk. */
    private volatile boolean checkpointFailed;

    /** A new, empty stream, or one whose log is about to be applied from its beginning. */
    public StreamMachine(
            long id,
            String account,
            long created,
            StreamConfig config,
            StreamStore store,
            StreamStore checkpoints,
            boolean replicated) {
        this.id = id;
        this.replicated = replicated;
        this.account = account;
        this.created = created;
        this.store = store;
        this.checkpoints = checkpoints;
        this.inMemory = store != checkpoints;
        this.consumers = new ConsumerTable(replicated);
        this.searches = new StartSearches(store, consumers, this::consumerStarted);
        this.messages = new StreamMessages(store, replicated, searches);
        this.retention = new Retention(messages, consumers, searches);
        this.intake = new MessageIntake(messages, dedupe, retention);
        this.consumerRecords = new StreamConsumers(messages, consumers, searches, retention);
        this.encoding = new StateEncoding(messages, consumers, dedupe, retention);
        configure(config);
        if (config.firstSeq() > 1 && store.state().lastSequence() == 0) {
            store.skip(config.firstSeq() - 1, created);
        }
    }

    /** Takes a configuration over, and nothing follows from it. */
    void configure(StreamConfig next) {
        messages.configure(next);
        checkpoints.compress(next.compression() == StoreCompression.S2 && next.storage() == StorageType.FILE);
    }

    /** Takes over a configuration that was checked before. */
    public void reconfigure(StreamConfig next) {
        StreamConfig before = config();
        Set<String> sourced = sources().keySet();
        configure(next);
        if (StreamRole.of(before).isStandby() || (before.mirror() == null && next.mirror() != null)) {
            before = CutRecord.reconfigured(this, before);
        } else {
            long first = store.state().firstSequence();
            features().positions().reconfigured(sourced, sources().keySet(), first, messages.safeRules());
        }
        retention.reconfigured(before);
        messages.events().reconfigured();
    }

    // --- messages ---------------------------------------------------------------------------------------------

    /** Takes a message or refuses it; {@code result} says which. */
    public void publish(
            long now,
            String subject,
            byte[] bytes,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength,
            PublishResult result) {
        intake.publish(false, now, subject, bytes, headersOffset, headersLength, payloadOffset, payloadLength, result);
    }

    /** What a publish would meet, for a message that is only traced. It changes nothing. */
    public PublishResult preview(long now, String subject, byte[] record, int headersOffset, int payloadOffset) {
        return intake.preview(now, subject, record, headersOffset, payloadOffset);
    }

    /** The subject under which the stream stores a message that comes on this one. */
    public String storedSubject(String subject) {
        return intake.transformed(subject, 0);
    }

    /** Takes all messages of an atomic batch or none; the answer says which, and why. */
    public BatchResult publishBatch(long now, BatchRecord batch) {
        return intake.publishBatch(now, batch);
    }

    /** Removes one message, whose subject may be given as null; answers whether it was held. */
    public boolean remove(long sequence, String subject, boolean erase) {
        return messages.delete(sequence, subject, erase);
    }

    /** Removes messages; see {@link StreamMessages#purge}. Answers how many. */
    public long purge(SubjectFilter filter, long belowSequence, long keep) {
        return messages.purge(filter, belowSequence, keep);
    }

    /** The same when nothing below {@code from} matches; with {@code from} above 0, {@code keep} must be 0. */
    public long purge(SubjectFilter filter, long belowSequence, long keep, long from) {
        return messages.purge(filter, belowSequence, keep, from);
    }

    /** Removes up to {@link #EXPIRED_PER_TICK} messages that have come to their end by {@code now}. */
    public void expire(long now) {
        MessageExpiry.expire(messages, now, false, EXPIRED_PER_TICK);
    }

    /** When the next message ends; {@link Long#MAX_VALUE} when none does. */
    public long nextExpiry() {
        try {
            return MessageExpiry.nextExpiry(messages);
        } catch (CorruptRecordException e) {
            // The time of a damaged message is unknown. A tick is due, and deals with the damage.
            return 0;
        }
    }

    /** Whether a record that may concern every message should be {@link RecordType#DEFERRED}. */
    public boolean worthDeferring() {
        return retention.unfinished() || store.state().messages() > Retention.SLICE;
    }

    /** Whether a deferred removal waits for {@link RecordType#CLEANUP} records. */
    public boolean cleanupUnfinished() {
        return retention.cleanupDue();
    }

    /** When a {@link RecordType#CLEANUP} is due: 0 for at once, {@link Long#MAX_VALUE} for never. */
    public long nextCleanup() {
        if (retention.cleanupDue()) {
            return 0;
        }
        return dedupe.held() < IDS_WORTH_A_RECORD
                ? Long.MAX_VALUE
                : dedupe.lastAdded() + Math.clamp(messages.idWindow(), 0, GoTime.LONGEST_WAIT);
    }

    /** Applies a {@link RecordType#CLEANUP}. */
    public void cleanUp(long now) {
        dedupe.expire(now, messages.idWindow());
        retention.slice();
    }

    /** For reading only. */
    public FeatureState features() {
        return messages.features();
    }

    /** The mirror or the sources, by key. */
    public Map<String, Source> sources() {
        return messages.sources();
    }

    public ArchiveMap archive() {
        return features().archive;
    }

    /** The bytes of the held messages that are in objects. Equal on all replicas; constant time. */
    public long archivedBytes() {
        return store.archivedBytes();
    }

    public LostSequences lost() {
        return messages.lost();
    }

    // --- consumers --------------------------------------------------------------------------------------------

    private void consumerStarted(ConsumerState consumer) {
        messages.events().consumerAdded(consumer);
    }

    /** Applies what a consumer delivered and what came back, in its order. */
    public void consumerOps(ByteReader in, long now) {
        consumerRecords.apply(in, now);
    }

    /** The consumer of this name, or null. Its progress means nothing while it {@link #isStarting}. */
    public ConsumerState consumer(String name) {
        return consumers.get(name);
    }

    /** The consumers by name. */
    public Collection<ConsumerState> consumers() {
        return consumers.all();
    }

    /** For reading only. */
    public ConsumerTable consumerTable() {
        return consumers;
    }

    /** How many of the consumers have more than one replica. */
    public int replicatedConsumers() {
        return consumers.replicated(config());
    }

    /** Whether a consumer's progress is kept here, and not by the leader alone. */
    public boolean tracks(ConsumerState consumer) {
        return replicated || !consumer.config().memStorage() || config().retention() != RetentionPolicy.LIMITS;
    }

    /** Whether the start of this consumer is still being searched for; see {@link StartSearches}. */
    public boolean isStarting(String consumer) {
        return searches.contains(consumer);
    }

    /** Whether the start of any consumer is. A purge with wildcards has to complete these searches first. */
    public boolean hasWork() {
        return !searches.isEmpty();
    }

    /** Does one slice of these searches, between records; answers whether to call again. */
    public boolean work() {
        try {
            return searches.advance();
        } catch (StorageException e) {
            // Whoever needs the outcome meets the error again, and reports it.
            return false;
        }
    }

    /** Completes the searches now, however long it takes. */
    public void finishWork() {
        searches.finishAll();
    }

    // --- placement --------------------------------------------------------------------------------------------

    void place(StreamPlacement next) {
        placement = next;
        messages.touched();
    }

    private void enter(StreamPlacement next) {
        place(next);
        messages.events().phaseChanged();
    }

    public MoveArrival arrival() {
        return arrival;
    }

    /** Takes no more changes, because of this version of the metadata. */
    void fence(long by) {
        if (phase() != Phase.IMPORTING) {
            // Every release finishes a deferred removal here, and replicas must stay alike.
            retention.finish();
            enter(placement.fenced(by));
        }
    }

    /** Whether it rests for a move that an older version of the metadata asked for. */
    public boolean fencedBefore(long newer) {
        return phase() == Phase.FENCED && newer > placement.fencedBy();
    }

    /** Goes on, if this version of the metadata is newer than the one that fenced the stream. */
    void unfence(long by) {
        if (fencedBefore(by)) {
            enter(placement.serving());
        }
    }

    /** Configuration, consumers, message ids and ends of life, for another group. */
    Consumer<ByteWriter> freezeWhole() {
        searches.finishAll();
        Consumer<ByteWriter> state = encoding.freeze(true);
        byte[] config = JetStreamJson.write(config());
        return out -> state.accept(out.block(config));
    }

    /** Takes over what {@link #freezeWhole} gave, and is at work from then on. */
    void adopt(ByteReader in) {
        configure(JetStreamJson.readOwn(in.block(), StreamConfig.class));
        encoding.decode(in, true);
        enter(placement.serving());
    }

    public Phase phase() {
        return placement.phase();
    }

    /** Index of the entry of the cluster's metadata that made the stream; 0 when none did. */
    public long generation() {
        return placement.generation();
    }

    /** Index of the entry of the cluster's metadata whose configuration the stream has. */
    public long version() {
        return placement.version();
    }

    /** Whether it is being restored or is a tombstone: in the log, but invisible to clients. */
    public boolean isHidden() {
        return generation() == 0 && phase() == Phase.IMPORTING;
    }

    // --- checkpoints ------------------------------------------------------------------------------------------

    /**
     * The stream as its checkpoint left it.
     *
     * @param file the store that holds the checkpoint
     * @param memory makes the store of messages that are kept in memory; null in a replicated group, where all are kept
     *     in files
     */
    public static StreamMachine recover(long id, String account, StreamStore file, Supplier<StreamStore> memory) {
        ByteReader in = new ByteReader(file.checkpointAttachment());
        int format = StateEncoding.readFormat(id, in);
        long created = in.varint();
        StreamConfig config = JetStreamJson.readOwn(in.block(), StreamConfig.class);
        boolean inMemory = config.storage() == StorageType.MEMORY && memory != null;
        StreamMachine machine =
                new StreamMachine(id, account, created, config, inMemory ? memory.get() : file, file, memory == null);
        if (format != StateEncoding.FIRST_FORMAT) {
            machine.placement = StreamPlacement.decode(in);
            machine.messages.rolling(in.varint());
        }
        machine.encoding.decodeCheckpoint(format, in, !inMemory);
        machine.messages.checkpointed();
        return machine;
    }

    /** The state of now, to be encoded by any thread. */
    Supplier<byte[]> freeze() {
        searches.finishAll();
        StreamConfig config = config();
        StreamPlacement placed = placement;
        long rolling = messages.rolling();
        int capacity = encoding.capacity();
        int format = encoding.formatUpTo(StateEncoding.LAST_FORMAT, !inMemory);
        Consumer<ByteWriter> state = encoding.freezeCheckpoint(format, !inMemory);
        return () -> {
            ByteWriter out = new ByteWriter(capacity);
            out.u8(format).varint(created).block(JetStreamJson.write(config));
            placed.encode(out);
            state.accept(out.varint(rolling));
            return out.toBytes();
        };
    }

    @Override
    public String name() {
        return account + "/" + config().name();
    }

    @Override
    public boolean dirty() {
        return failure == null && (messages.changed() || checkpointFailed || checkpoints.dirty());
    }

    /** Checkpoints also make asynchronous publishes durable, and release archived objects. */
    @Override
    public boolean canWait() {
        return config().persistMode() != PersistMode.ASYNC
                && !archive().exists()
                && !checkpointFailed
                && checkpoints.checkpointCanWait();
    }

    @Override
    public boolean broken() {
        return failure != null;
    }

    @Override
    public boolean prepare() {
        return work();
    }

    @Override
    public StreamStore.Checkpoint begin(long appliedIndex) {
        // While the log is replayed, the state is that of the last checkpoint.
        long index = Math.max(appliedIndex, checkpointIndex());
        StreamStore.Checkpoint checkpoint = checkpoints.beginCheckpoint(index, freeze());
        messages.checkpointed();
        checkpointFailed = false;
        return () -> {
            try {
                checkpoint.write();
            } catch (IOException | RuntimeException e) {
                checkpointFailed = true;
                throw e;
            }
        };
    }

    @Override
    public long checkpointIndex() {
        return checkpoints.checkpointIndex();
    }

    /** One number that is equal on replicas that have applied the same records, whatever their release. */
    long digest() {
        searches.finishAll();
        StreamState state = store.state();
        long sum = messages.rolling() * 31 + state.messages();
        sum = (sum * 31 + state.bytes()) * 31 + state.firstSequence();
        sum = (sum * 31 + state.lastSequence()) * 31 + state.subjects();
        sum = (sum * 31 + version()) * 31 + phase().code();
        return consumers.digest(features().digest(sum));
    }

    /** A number that two equal states share: state, messages and consumers. */
    public long stateHash() {
        return StateHash.of(freeze().get(), store);
    }

    // --- life -------------------------------------------------------------------------------------------------

    /** Why the stream takes no more records until the process is started again, or null. */
    public String failure() {
        return failure;
    }

    /** Stops the stream: its store could not follow the log. What the log holds is applied again at the next start. */
    public void fail(String reason) {
        failure = reason;
    }

    /** Takes records again; for a stream that was stopped though its store could follow. */
    void resume() {
        failure = null;
    }

    /** Removes every trace of the stream from memory and disk. */
    public void delete() {
        searches.cancelAll();
        store.delete();
        if (isVolatile()) {
            checkpoints.delete();
        }
    }

    /** Closes the stores. */
    public void close() {
        searches.cancelAll();
        store.close();
        if (isVolatile()) {
            checkpoints.close();
        }
    }

    public StreamEvents listener() {
        return messages.events();
    }

    /** Who hears of changes from now on. */
    public void listen(StreamEvents listener) {
        messages.listen(listener);
    }

    /**
     * Estimated heap that the stream holds, with room to encode its consumers for a checkpoint. Reads running totals;
     * differs between replicas.
     */
    public long memoryBytes() {
        long indexes = store.memoryBytes() + dedupe.memoryBytes() + messages.removalBytes();
        return coreBytes() + indexes + features().memoryBytes();
    }

    /** Estimates what a move carries beside the messages. */
    public long encodedBytes() {
        return coreBytes() + dedupe.encodedBytes() + features().encodedBytes(StreamCopy::moves);
    }

    /** The state whose heap also serves as the estimate of its encoding. */
    private long coreBytes() {
        long ofConsumers = consumers.memoryBytes()
                + (long) consumers.size() * StateEncoding.CONSUMER_BYTES
                + searches.memoryBytes();
        return FIXED_BYTES + messages.expiry().memoryBytes() + lost().memoryBytes() + ofConsumers;
    }

    /** By how much {@link #memoryBytes} will grow with a new consumer. */
    public long memoryBytesOf(String name, ConsumerConfig consumer) {
        boolean listsSubjects =
                consumer.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT && config().maxMsgsPerSubject() != 1;
        SubjectFilter filter = ConsumerState.filterOf(consumer);
        long subjects =
                filter.isLiteral() ? filter.patterns().size() : store.state().subjects();
        long span = store.state().lastSequence() - store.state().firstSequence();
        long initial = listsSubjects ? SequenceBitmap.memoryBytesOf(subjects, span) : 0;
        return ConsumerState.memoryBytes(name, consumer) + StateEncoding.CONSUMER_BYTES + initial;
    }

    public long id() {
        return id;
    }

    public String account() {
        return account;
    }

    /** Nanoseconds since the epoch. */
    public long created() {
        return created;
    }

    public StreamConfig config() {
        return messages.config();
    }

    public StreamStore store() {
        return store;
    }

    /** Whether messages are lost with the process, and so are not worth a log. */
    public boolean isVolatile() {
        return inMemory;
    }

    StreamPlacement placement() {
        return placement;
    }

    StreamMessages messages() {
        return messages;
    }

    MessageIntake intake() {
        return intake;
    }

    Retention retention() {
        return retention;
    }

    StreamConsumers consumerRecords() {
        return consumerRecords;
    }
}
