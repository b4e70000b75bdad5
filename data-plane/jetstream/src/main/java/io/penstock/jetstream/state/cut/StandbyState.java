package io.penstock.jetstream.state.cut;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What a standby knows of its origin and its last cut. After the promotion only the origin's identity and the cut's head
 * remain, by which the origin's other standbys recognise the successor.
 */
public final class StandbyState implements OptionalState {
    /** Names the dormant sequence up to which the extra history may have messages that the origin has deleted. */
    public static final String MISSED_DELETIONS = "missed deletions";

    /** The same for messages that the origin has erased, and whose bytes the standby has not overwritten. */
    public static final String MISSED_ERASURES = "missed erasures";

    /** Names the dormant pair of a cut's id and the id that the origin's next consumer was to get then. */
    public static final String NEXT_CONSUMER = "next consumer";

    /** Names the dormant mark that every replica knows {@code ConsumerState.isMirrorReader}. */
    public static final String KNOWS_READERS = "knows readers";

    private static final String KEPT = "kept";
    private static final int FIXED_BYTES = 1_500;
    private static final int ENTRY_BYTES = 120;

    private boolean takesCuts;
    private String origin = "";
    private OriginTerm term = OriginTerm.NONE;
    private boolean heldMessages;
    private String stopped = "";
    private CutHead cut = CutHead.NONE;
    private long cutAt;
    private long gap;
    private byte[] encodedConfig = {};
    private StreamConfig config;
    private ExtraHistory history;

    /** State that has no use before the promotion, encoded and by name. */
    private final Map<String, byte[]> dormant = new TreeMap<>();

    private final Map<String, String> missingConsumers = new TreeMap<>();
    private long dormantBytes;
    private long missingBytes;

    public boolean exists() {
        return !origin.isEmpty();
    }

    /** Whether cuts decide what the stream holds, in place of its own rules. */
    public boolean takesCuts() {
        return takesCuts;
    }

    /** The identity of the stream that it copies, or has replaced. */
    public String origin() {
        return origin;
    }

    public OriginTerm term() {
        return term;
    }

    /** Why it copies no more; empty while it does. */
    public String stopped() {
        return stopped;
    }

    public CutHead cut() {
        return cut;
    }

    /** When the last cut was taken, by the standby's clock. */
    public long cutAt() {
        return cutAt;
    }

    /** The origin's configuration; null before the first cut. */
    public StreamConfig config() {
        return config;
    }

    /** How many of the cut's messages the standby lacked when it last counted. */
    public long gap() {
        return gap;
    }

    /** Whether somebody has removed messages from the standby since then. */
    public boolean needsCount(StreamStore store) {
        return history.removedSince(store) != 0;
    }

    public ExtraHistory history() {
        return history;
    }

    /** Whether what the origin discards stays until the standby's own limits remove it. */
    public boolean keepsHistory(StreamConfig own) {
        return config != null
                && CutConfig.allowsHistory(config)
                && (heldMessages || history.messages() > 0 || CutConfig.hasLongerLimits(own, config));
    }

    /** The cut's consumers that the standby lacks, each with the reason. */
    public Map<String, String> missingConsumers() {
        return Collections.unmodifiableMap(missingConsumers);
    }

    /** The last sequence that a promotion keeps. */
    public OptionalLong kept() {
        return number(KEPT);
    }

    /** Also forgets the {@link KeptCut} of the earlier sequence. */
    public void keep(long sequence) {
        putDormant(KeptCut.NAME, new byte[0]);
        putDormant(KEPT, new ByteWriter(10).varint(sequence).toBytes());
    }

    /** How many entries the origin's {@link Deletions} or {@link Receivers} had counted at the last cut. */
    public long seen(StateKind kind) {
        return number(kind.name()).orElse(0);
    }

    /** All consumers that the origin had at the last cut have a lower id there. It is 0 if the origin did not say. */
    public long nextConsumer() {
        byte[] encoded = dormant.get(NEXT_CONSUMER);
        ByteReader in = encoded == null ? null : new ByteReader(encoded);
        // The cuts of an earlier release leave the pair as it is, although they may come from another stream.
        return in != null && in.int64() == cut.id() ? in.varint() : 0;
    }

    /** The {@link Epochs#text} of the last cut; empty if the origin sent none. */
    public String epochs() {
        return new String(dormant.getOrDefault(Epochs.NAME, new byte[0]), StandardCharsets.US_ASCII);
    }

    public boolean knowsReaders() {
        return dormant.containsKey(KNOWS_READERS);
    }

    public boolean mayHoldErased() {
        return dormant.containsKey(MISSED_ERASURES);
    }

    public boolean mayHoldDeleted(StreamStore store) {
        long upTo = number(MISSED_DELETIONS).orElse(0);
        return upTo > 0 && history.messages() > 0 && store.state().firstSequence() <= upTo;
    }

    private OptionalLong number(String name) {
        byte[] encoded = dormant.get(name);
        return encoded == null ? OptionalLong.empty() : OptionalLong.of(new ByteReader(encoded).varint());
    }

    /** Null when no cut has brought it. */
    public byte[] dormant(String name) {
        return dormant.get(name);
    }

    /**
     * @param hasMessages whether the standby holds any. Those that it had before it took cuts were stored under rules that
     *     follow no purge or deletion, so the first cut keeps them as extra history.
     */
    public void follow(String identity, OriginTerm next, boolean hasMessages) {
        heldMessages |= hasMessages && !takesCuts;
        cut = identity.equals(origin) ? cut : cut.withoutId();
        history = takesCuts ? history : new ExtraHistory();
        takesCuts = true;
        origin = identity;
        term = next;
    }

    public void stop(String reason) {
        stopped = reason;
    }

    /** Takes a demoted stream's own state as its last cut. The time of that state is not known. */
    public void tookOwn(StreamStore store, StreamConfig before) {
        StreamState state = store.state();
        took(
                new CutHead(
                        0, state.firstSequence(), state.lastSequence(), state.lastTimestampNanos(), state.messages()),
                0,
                JetStreamJson.write(before));
        keep(state.lastSequence());
        count(store);
    }

    /** @param changedConfig empty when it is that of the cut before */
    public void took(CutHead head, long time, byte[] changedConfig) {
        cut = head;
        cutAt = time;
        if (changedConfig.length > 0) {
            encodedConfig = changedConfig;
            config = JetStreamJson.readOwn(changedConfig, StreamConfig.class);
        }
    }

    /** Compares the store with the cut. If the store has too many messages, the next cut starts from scratch. */
    public void count(StreamStore store) {
        history.counted(store);
        heldMessages &= config == null;
        long lacking = cut.messages() + history.messages() - store.pending(SubjectFilter.ALL, 0, cut.last(), false);
        gap = Math.max(0, lacking);
        cut = lacking < 0 ? cut.withoutId() : cut;
    }

    /** @param encoded empty for none */
    public void putDormant(String name, byte[] encoded) {
        byte[] before = encoded.length == 0 ? dormant.remove(name) : dormant.put(name, encoded);
        dormantBytes += encoded.length - (before == null ? 0 : before.length);
    }

    /** @param reason null when the consumer is not missing any more */
    public void missConsumer(String name, String reason) {
        String before = reason == null ? missingConsumers.remove(name) : missingConsumers.put(name, reason);
        missingBytes += bytesOf(name, reason) - bytesOf(name, before);
    }

    private static int bytesOf(String name, String reason) {
        return reason == null ? 0 : ENTRY_BYTES + name.length() + reason.length();
    }

    public void missNoConsumer() {
        missingConsumers.clear();
        missingBytes = 0;
    }

    /** Another standby must not follow a successor that lacks messages, because it would remove them too. */
    public void promoted() {
        origin = config != null && gap == 0 ? origin : "";
        takesCuts = false;
        term = OriginTerm.NONE;
        heldMessages = false;
        stopped = "";
        config = null;
        encodedConfig = new byte[0];
        history = null;
        dormant.clear();
        dormantBytes = 0;
        missNoConsumer();
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        ByteWriter head = cut.write(new ByteWriter(64).text(origin)).bool(takesCuts);
        if (!takesCuts) {
            return out -> out.raw(head);
        }
        term.write(head.varint(cutAt).block(encodedConfig));
        head.bool(heldMessages).text(stopped).varint(gap);
        head.varint(missingConsumers.size());
        missingConsumers.forEach((name, reason) -> head.text(name).text(reason));
        Map<String, byte[]> frozen = new TreeMap<>(dormant);
        Consumer<ByteWriter> frozenHistory = history.freeze();
        return out -> {
            out.raw(head).varint(frozen.size());
            frozen.forEach((name, bytes) -> out.text(name).block(bytes));
            frozenHistory.accept(out);
        };
    }

    @Override
    public void decode(ByteReader in) {
        origin = in.text();
        cut = CutHead.read(in);
        takesCuts = in.bool();
        if (!takesCuts) {
            return;
        }
        took(cut, in.varint(), in.block());
        term = OriginTerm.read(in);
        heldMessages = in.bool();
        stopped = in.text();
        gap = in.varint();
        for (long left = in.varint(); left > 0; left--) {
            missConsumer(in.text(), in.text());
        }
        for (long left = in.varint(); left > 0; left--) {
            putDormant(in.text(), in.block());
        }
        history = new ExtraHistory();
        history.decode(in);
    }

    @Override
    public long digest(long sum) {
        return ((sum * 31 + origin.hashCode()) * 31 + cut.id()) * 31 + stopped.hashCode();
    }

    @Override
    public long memoryBytes() {
        return takesCuts
                ? FIXED_BYTES + 3L * encodedConfig.length + dormantBytes + missingBytes + history.memoryBytes()
                : ENTRY_BYTES;
    }
}
