package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.EarlierJobs;
import io.penstock.jetstream.state.feature.UnclaimedMessages;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.store.MemoryStreamStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Gathers what a stream that comes from a backup is beside its messages: consumers, message ids, ends of life. Nothing of
 * the node's own streams takes part. Not thread-safe.
 */
public final class RestoredStream {
    /** The control plane puts the snapshot's or export's id into the stream's metadata under this key. */
    public static final String RESTORED_FROM = "penstock.restored_from";

    /** Marks a republishing stream while its whole account is restored or imported, so that its receiver may come later. */
    public static final String AWAITS_RESTORE = "penstock.awaits_restore";

    private final StreamMachine scratch;
    private final long now;

    /** The sequence of the schedule on each subject that has one. */
    private final Map<String, Long> scheduled = new HashMap<>();

    private final UnclaimedMessages.Builder unclaimed = new UnclaimedMessages.Builder();
    private final Set<String> origins;
    private boolean mayLackConsumers;
    private int earlier;

    /**
     * @param config as the stream will have it
     * @param now nanoseconds since the epoch
     */
    public RestoredStream(String account, StreamConfig config, long now) {
        MemoryStreamStore nothing = new MemoryStreamStore();
        scratch = new StreamMachine(
                0, account, now, config.toBuilder().firstSeq(0).build(), nothing, nothing, false);
        this.now = now;
        origins = Source.originsOf(scratch.sources().keySet());
        mayLackConsumers = config.metadata().containsKey(RESTORED_FROM);
    }

    /** Notes, before the messages, that the stream had such a list at its backup. */
    public void hadUnclaimed() {
        mayLackConsumers = true;
    }

    /** Says whether every node has {@code ClusterFeature.SAFE_DEFAULTS}. Otherwise the state that needs it is left out. */
    public void safeRules(boolean safe) {
        scratch.messages().safeRules(safe);
    }

    /** Notes that a worker has acknowledged one of the messages. */
    public void finishedJob(long sequence) {
        if (scratch.messages().safeRules()) {
            scratch.features().finishedJobs().add(sequence);
        }
    }

    /** Takes what the receiver lacked at the backup. If this stream is restored alone, the receiver has long had that. */
    public void unconfirmed(long confirmed, boolean imported, long lastSequence, List<Outbox.Entry> held) {
        StreamConfig config = scratch.config();
        if (scratch.messages().safeRules()
                && config.republish() != null
                && config.metadata().containsKey(AWAITS_RESTORE)) {
            long producer = (now ^ (long) config.name().hashCode() << 31) >>> 1 | 1;
            scratch.features()
                    .outbox()
                    .restore(producer, confirmed, imported ? confirmed : lastSequence, lastSequence, held);
        }
    }

    /** Undoes {@link ConsumerState#portable} for a consumer that was taken in. Throws as {@link #consumer} does. */
    public void lookBack(String name, ConsumerProgress progress, EarlierJobs earlier, long lastSequence) {
        ConsumerState taken = scratch.consumer(name);
        if (scratch.consumerRecords().takesEarlierJobs(taken)) {
            ConsumerProgress checked =
                    progress.within(lastSequence, taken.config().ackPolicy());
            scratch.consumerTable().edit(taken, consumer -> {
                consumer.take(checked);
                consumer.earlierJobs(earlier);
            });
        }
    }

    private boolean isNeeded(long sequence, String subject) {
        return scratch.consumerTable()
                .byFilter()
                .anyMatching(subject, consumer -> consumer.needs(sequence) && Retention.retains(consumer));
    }

    /**
     * Takes a consumer in.
     *
     * @param limit how many there may be, 0 for any number
     * @throws io.penstock.protocol.jetstream.JsException when it does not fit the stream or the others
     * @throws IllegalArgumentException when its progress makes no sense
     */
    public void consumer(String name, ConsumerConfig config, ConsumerProgress progress, long lastSequence, int limit) {
        if (scratch.consumer(name) != null) {
            throw new IllegalArgumentException("consumer " + name + " is in the archive twice");
        }
        scratch.consumerRecords().put(name, config, ConsumerAction.CREATE, now, limit, null);
        // A consumer may wait for a start sequence beyond the stream's end.
        long furthest = Math.max(lastSequence, config.optStartSeq() - 1);
        ConsumerProgress checked = progress.within(furthest, config.ackPolicy());
        scratch.consumerTable().edit(scratch.consumer(name), consumer -> consumer.take(checked));
    }

    /** The heap that the gathered state takes. */
    public long memoryBytes() {
        return scratch.memoryBytes() + unclaimed.memoryBytes();
    }

    public int consumers() {
        return scratch.consumers().size();
    }

    /** Notes what a message's headers say of it; sequences rise. */
    public void message(long sequence, long timestampNanos, String subject, byte[] block) {
        if (mayLackConsumers && scratch.config().retention() == RetentionPolicy.INTEREST) {
            unclaimed.add(sequence, isNeeded(sequence, subject));
        }
        PublishHeaders headers = scratch.intake().restored(sequence, timestampNanos, block, now);
        StreamConfig config = scratch.config();
        SourcePosition position =
                headers.source == null ? null : SourcePosition.ofHeader(headers.source, timestampNanos, sequence);
        if (config.mirror() != null) {
            position = new SourcePosition(Source.MIRROR_KEY, "", sequence, timestampNanos, sequence);
        }
        if (position != null) {
            position(position);
        }
        if (config.allowMsgSchedules() || config.mirror() != null) {
            long scheduler = headers.scheduler == null ? 0 : scheduled.getOrDefault(headers.scheduler, 0L);
            Long replaced = headers.schedule ? scheduled.put(subject, sequence) : scheduled.remove(subject);
            scratch.features()
                    .schedules()
                    .follow(headers, sequence, timestampNanos, replaced == null ? 0 : replaced, scheduler);
        }
    }

    /**
     * Takes a position that the archive states, after its messages: the message that showed it may be gone. That of an
     * earlier filter stays while the stream copies from its origin.
     */
    public void statedPosition(SourcePosition position) {
        if (Source.isKey(position.key())
                && origins.contains(Source.originOf(position.key()))
                && earlier++ < 2 * SourcePositions.MAX_SOURCES) {
            scratch.features().positions().put(position);
        } else {
            position(position);
        }
    }

    private void position(SourcePosition position) {
        String source = Objects.requireNonNullElse(SourcePositions.sourceThatLeft(position), position.key());
        source = source.equals(SourcePositions.KEPT) ? Source.MIRROR_KEY : source;
        if (scratch.sources().containsKey(source) || position.key().equals(SourcePositions.FORMER_ORIGIN)) {
            scratch.features().positions().put(position);
        }
    }

    /** The optional state, to be filled with what the archive states. */
    public FeatureState features() {
        return scratch.features();
    }

    /** The body of the record that makes the stream whole, once its messages are there. */
    public byte[] end(StreamConfig config, long firstSequence, long lastSequence, long lastTimestampNanos) {
        scratch.configure(config);
        unclaimed.fill(scratch.features().unclaimed());
        ByteWriter out = new ByteWriter(4096);
        out.varint(firstSequence).varint(lastSequence).varint(lastTimestampNanos);
        // Nothing was sent that is missing here.
        out.varint(0);
        return StreamCopy.withState(out, scratch, true, StreamCopy::moves).get();
    }

    /** The body of a record that brings messages: how one message is added to it. */
    public static void addMessage(
            ByteWriter out, long sequence, long timestampNanos, String subject, byte[] body, int headers) {
        out.varint(sequence).varint(timestampNanos).latin(subject);
        out.varint(headers).raw(body, 0, headers);
        out.varint(body.length - headers).raw(body, headers, body.length - headers);
    }

    /** The body of the record that makes the stream, not to be seen yet. */
    public static byte[] creation(String account, byte[] config, long created) {
        return new ByteWriter(512)
                .text(account)
                .block(config)
                .varint(0)
                .varint(0)
                .varint(created)
                .bool(true)
                .toBytes();
    }
}
