package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.CutConsumers;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.Deletions;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.state.cut.RemovalLogs;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.index.DedupeWindow;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An origin's state between two records, without its messages. It is taken on the loop and encoded by any thread, as the
 * difference from an earlier cut:
 *
 * <pre>
 *   head | consumers | configuration | removals | last message id | ids | whether whole | ends of life | schedules
 *   | (name, dormant state)*
 * </pre>
 *
 * Every {@link StateKind} that survives a failover is dormant state, and is sent whole when its digest changes. Only
 * the schedules go row by row.
 */
public final class Cut {
    static final List<StateKind> DORMANT = Stream.of(StateKind.values())
            .filter(kind -> kind.survives(StateKind.Transfer.FAILOVER) && kind != StateKind.SCHEDULES)
            .toList();

    /** The name of the dormant state that holds unread TTLs and an unfinished removal. */
    static final String UNFINISHED = "unfinished";

    private final CutHead head;
    private final StreamConfig config;
    private final Collection<ConsumerState> consumers;
    private final int nextConsumer;
    private final List<ConsumerState> untracked;
    private final ExpiryIndex expiry;
    private final LongTable schedules;
    private final List<Long> digests;
    private final long lastEpoch;
    private final List<Object> version;

    /** @param untracked the durable consumers whose progress only the leader has */
    public Cut(long id, StreamMachine stream, List<ConsumerState> untracked) {
        stream.finishWork();
        StreamState state = stream.store().state();
        this.head = new CutHead(
                id, state.firstSequence(), state.lastSequence(), state.lastTimestampNanos(), state.messages());
        this.config = stream.config();
        this.consumers = stream.consumerTable().snapshot();
        this.nextConsumer = stream.consumerTable().nextId();
        this.untracked = untracked;
        this.expiry = stream.messages().expiry().copy();
        this.schedules = stream.features().schedules().rows();
        this.digests = digests(stream);
        this.lastEpoch = stream.features().epochs().lastLeader();
        this.version = version(stream, untracked);
    }

    public static RemovalLogs removalsOf(StreamMachine stream) {
        return stream.messages().removals();
    }

    /** Adds a mark to an encoded cut. The standby keeps it as dormant state. */
    public static byte[] withMark(byte[] cut, String name) {
        return new ByteWriter(cut.length + name.length() + 8)
                .raw(cut, 0, cut.length)
                .text(name)
                .block(new byte[] {1})
                .toBytes();
    }

    /** The sequence up to which a standby has its origin's message ids. */
    public static long lastIdOf(StreamMachine standby) {
        return standby.features().standby().cut().id() == 0
                ? 0
                : standby.intake().dedupe().lastSequence();
    }

    /** Estimates the parts of a cut that can be large: the ids behind a sequence, and the rest if it is sent whole. */
    public static long estimateBytes(StreamMachine stream, long lastId, boolean whole) {
        DedupeWindow ids = stream.intake().dedupe();
        long newer = Math.clamp(ids.lastSequence() - lastId, 0, ids.held());
        return ids.encodedBytes() * newer / Math.max(1, ids.held())
                + (whole ? stream.encodedBytes() - ids.encodedBytes() : 0);
    }

    public CutHead head() {
        return head;
    }

    /** Whether the stream still has this state, apart from removals. */
    public boolean isCurrent(StreamMachine stream, List<ConsumerState> untrackedNow) {
        return version.equals(version(stream, untrackedNow));
    }

    private static List<Object> version(StreamMachine stream, List<ConsumerState> untracked) {
        return List.of(
                stream.store().state().lastSequence(),
                stream.config(),
                stream.consumerTable().revision(),
                untracked.stream()
                        .map(c -> List.of(c.deliveredConsumer(), c.deliveredStream(), (long)
                                c.pending().size()))
                        .toList(),
                digests(stream),
                stream.features().epochs().lastLeader(),
                stream.features().schedules().digest(0),
                stream.intake().dedupe().firstSequence(),
                stream.lost().count(),
                ByteBuffer.wrap(unfinished(stream)));
    }

    private static List<Long> digests(StreamMachine stream) {
        FeatureState features = stream.features();
        return DORMANT.stream()
                .map(kind -> features.has(kind) ? features.of(kind).digest(1) : 0)
                .toList();
    }

    static byte[] unfinished(StreamMachine stream) {
        ExpiryIndex index = stream.messages().expiry();
        ByteWriter out = new ByteWriter(16).varint(index.firstUnread()).varint(index.lastUnread());
        stream.retention().encode(out);
        return out.toBytes();
    }

    /**
     * Freezes the difference from an earlier cut. Call it in the turn that took this one.
     *
     * @param base null when the standby has no cut of this leader
     * @param missed see {@link Deletions#missed}
     * @param lastId see {@link #lastIdOf}
     * @param pendingChanges see {@link CutConsumers#write}
     */
    public Supplier<byte[]> since(
            Cut base,
            StreamMachine stream,
            byte[] removals,
            Map<String, Long> missed,
            long lastId,
            boolean allConsumers,
            boolean pendingChanges) {
        String lastMessageId = stream.messages().lastMessageId();
        Consumer<ByteWriter> ids = stream.intake().dedupe().freezeAfter(lastId);
        byte[] unfinished = unfinished(stream);
        String epochs = base != null && base.lastEpoch == lastEpoch
                ? null
                : stream.features().epochs().text();
        Map<StateKind, Consumer<ByteWriter>> dormant = new EnumMap<>(StateKind.class);
        for (int i = 0; i < DORMANT.size(); i++) {
            StateKind kind = DORMANT.get(i);
            if (base == null || !base.digests.get(i).equals(digests.get(i))) {
                dormant.put(
                        kind,
                        stream.features().has(kind) ? stream.features().of(kind).freeze() : _ -> {});
            }
        }
        return () -> {
            ByteWriter out = head.write(new ByteWriter(1024));
            CutConsumers.write(base == null || allConsumers ? null : base.durables(), durables(), pendingChanges, out);
            out.block(base != null && base.config.equals(config) ? new byte[0] : JetStreamJson.write(config));
            ids.accept(out.block(removals).text(lastMessageId));
            out.bool(base == null);
            expiry.writeChanges(base == null ? null : base.expiry, out);
            schedules.writeChanges(base == null ? null : base.schedules, out);
            dormant.forEach((kind, frozen) -> {
                ByteWriter encoded = new ByteWriter(256);
                frozen.accept(encoded);
                out.text(kind.name()).varint(encoded.length()).raw(encoded);
            });
            missed.forEach((name, last) ->
                    out.text(name).block(new ByteWriter(10).varint(last).toBytes()));
            if (epochs != null) {
                out.text(Epochs.NAME).block(epochs.getBytes(StandardCharsets.US_ASCII));
            }
            out.text(StandbyState.NEXT_CONSUMER)
                    .block(new ByteWriter(16)
                            .int64(head.id())
                            .varint(nextConsumer)
                            .toBytes());
            return out.text(UNFINISHED).block(unfinished).toBytes();
        };
    }

    private Map<String, ConsumerState> durables() {
        Map<String, ConsumerState> byName = new LinkedHashMap<>();
        Stream.concat(consumers.stream(), untracked.stream())
                .filter(consumer -> !consumer.isMirrorReader() && ConsumerRules.failsOver(consumer.config(), config))
                .forEach(consumer -> byName.put(consumer.name(), consumer));
        return byName;
    }
}
