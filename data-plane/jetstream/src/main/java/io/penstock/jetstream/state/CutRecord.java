package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.CutConsumers;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.state.cut.KeptCut;
import io.penstock.jetstream.state.cut.OriginTerm;
import io.penstock.jetstream.state.cut.Receivers;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.header.BatchPart;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.olddata.OldCuts;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The records with which a standby takes {@link Cut}s, and what its promotion does with them. A record that does not
 * continue from the standby's state has no effect, and its result is {@link ApplyResult.Status#ABSENT}.
 */
public final class CutRecord {
    private static final int FOLLOW = 1;
    private static final int STOP = 2;
    private static final int PART = 4;
    private static final int TRIM = 6;
    private static final int MESSAGES_V2 = 7;
    private static final int RECORD_DELETIONS = 10;
    private static final int RECEIVER = 11;
    private static final int KEEP_CUT = 13;
    private static final int COMMIT_V3 = 14;
    private static final int EPOCH = 15;

    /** Names the dormant mark that every replica knows {@link StateKind#UNCLAIMED}. */
    static final String KNOWS_UNCLAIMED = "knows unclaimed";

    private CutRecord() {}

    /** From now on the standby applies no rule of its own, and copies only the stream of this identity. */
    public static byte[] follow(long stream, String identity, OriginTerm term) {
        return term.write(begin(stream, FOLLOW).text(identity)).toBytes();
    }

    public static byte[] stop(long stream, String reason) {
        return begin(stream, STOP).text(reason).toBytes();
    }

    /** Stages messages of the next cut, encoded by {@link StreamCopy#addMessage}, behind the standby's last sequence. */
    public static byte[] messages(long stream, long last, byte[] messages) {
        return begin(stream, MESSAGES_V2)
                .varint(last)
                .raw(messages, 0, messages.length)
                .toBytes();
    }

    /**
     * Makes a promotion keep the messages that are staged now, because another standby is about to rely on them. The record
     * holds the last part of their {@link KeptCut}. The parameters are those of {@link #commit}.
     */
    public static byte[] keep(long stream, long base, long last, StatePart part) {
        return withPart(begin(stream, KEEP_CUT).int64(base).varint(last), part);
    }

    /** Makes an origin record its deletions from now on. */
    public static byte[] recordDeletions(long stream) {
        return begin(stream, RECORD_DELETIONS).toBytes();
    }

    /** Adds one of an origin's {@link Receivers}. */
    public static byte[] receiver(long stream, String name, boolean redriven) {
        return begin(stream, RECEIVER).text(name).bool(redriven).toBytes();
    }

    /** Adds one of an origin's {@link Epochs}. */
    public static byte[] epoch(long stream, Epochs.Epoch epoch) {
        return epoch.write(begin(stream, EPOCH)).toBytes();
    }

    /** Stages a part of a large cut. */
    public static byte[] part(long stream, StatePart part) {
        return withPart(begin(stream, PART), part);
    }

    /**
     * Applies a cut with its last part.
     *
     * @param base the id of the standby's cut so far
     * @param last the standby's last sequence, with the staged messages
     * @param refused the new consumers that the account has no room for, each with the reason
     */
    public static byte[] commit(
            long stream, long base, long last, long time, Map<String, String> refused, StatePart part) {
        ByteWriter out =
                begin(stream, COMMIT_V3).int64(base).varint(last).varint(time).varint(refused.size());
        refused.forEach((name, reason) -> out.text(name).text(reason));
        return withPart(out, part);
    }

    /** Applies the standby's limits to a slice of its extra history, and counts its gap again. */
    public static byte[] trim(long stream, boolean byAge) {
        return begin(stream, TRIM).bool(byAge).toBytes();
    }

    /** @param now 0 to ignore the age of messages */
    public static boolean isTrimDue(StreamMachine stream, long now) {
        StandbyState standby = stream.features().standby();
        return standby.config() != null
                && (standby.needsCount(stream.store())
                        || (standby.history().messages() > 0 && new CutRemovals(stream).isTrimDue(now)));
    }

    private static ByteWriter begin(long stream, int operation) {
        return new ByteWriter(64).u8(RecordType.CUT.code()).varint(stream).u8(operation);
    }

    private static byte[] withPart(ByteWriter out, StatePart part) {
        byte[] encoded = part.encode();
        return out.raw(encoded, 0, encoded.length).toBytes();
    }

    static ApplyResult apply(StreamMachine stream, long now, ByteReader in) {
        StandbyState standby = stream.features().standby();
        int operation = in.u8();
        if (operation == RECORD_DELETIONS || operation == RECEIVER || operation == EPOCH) {
            switch (operation) {
                case RECORD_DELETIONS -> stream.features().deletions().begin();
                case RECEIVER -> stream.features().receivers().add(in.text(), in.bool());
                default -> stream.features().epochs().begin(Epochs.Epoch.read(in));
            }
            stream.messages().touched();
            return ApplyResult.Status.DONE;
        }
        if (!StreamRole.of(stream.config()).isStandby()
                || stream.config().sealed()
                || !(standby.takesCuts() || operation == FOLLOW)) {
            return ApplyResult.Status.ABSENT;
        }
        stream.messages().touched();
        if (operation == FOLLOW) {
            applyFollow(stream, in.text(), OriginTerm.read(in));
            return ApplyResult.Status.DONE;
        }
        boolean counted = !standby.needsCount(stream.store());
        standby.history().recount(stream.store());
        ApplyResult result = ApplyResult.Status.DONE;
        switch (operation) {
            case STOP -> standby.stop(in.text());
            case OldCuts.MESSAGES, MESSAGES_V2 -> result = stage(stream, operation == MESSAGES_V2, in);
            case KEEP_CUT -> result = ApplyResult.Status.found(applyKeep(stream, in));
            case OldCuts.KEEP, OldCuts.KEEP_BOUNDED ->
                OldCuts.keep(standby, operation, stream.store().state().lastSequence());
            case PART -> result = ApplyResult.Status.found(addPart(stream, in));
            case OldCuts.COMMIT, OldCuts.COMMIT_V2, COMMIT_V3 ->
                result = ApplyResult.Status.found(applyCommit(stream, operation, now, in));
            case TRIM -> new CutRemovals(stream).trim(in.bool() ? now : 0);
            default -> throw new IllegalStateException("cut record of a newer version");
        }
        if (operation == OldCuts.COMMIT || operation == OldCuts.COMMIT_V2 || operation == COMMIT_V3 || !counted) {
            standby.count(stream.store());
        } else {
            standby.history().counted(stream.store());
        }
        return result;
    }

    static void applyFollow(StreamMachine stream, String identity, OriginTerm term) {
        stream.features()
                .standby()
                .follow(identity, term, stream.store().state().messages() > 0);
        notePosition(stream);
        stream.retention().abandon();
        stream.features().unclaimed().clear();
        stream.features().finishedJobs().clear();
        stream.messages().expiry().unread(0, 0);
    }

    /** A backup keeps this position, so that a restored standby knows its origin. */
    private static void notePosition(StreamMachine stream) {
        StreamState state = stream.store().state();
        long last = state.lastSequence();
        String origin = stream.features().standby().origin();
        stream.features()
                .positions()
                .put(new SourcePosition(Source.MIRROR_KEY, origin, last, state.lastTimestampNanos(), last));
    }

    private static ApplyResult stage(StreamMachine stream, boolean v2, ByteReader in) {
        if (in.varint() != stream.store().state().lastSequence()) {
            return ApplyResult.Status.ABSENT;
        }
        MessageBytes message = new MessageBytes();
        StagedEndings endings = new StagedEndings(stream);
        int taken = 0;
        for (; in.hasMore(); taken++) {
            long sequence = in.varint();
            long time = in.varint();
            String subject = in.latin();
            message.read(in);
            long previous = stream.messages().previousOn(subject);
            stream.messages().append(sequence, time, subject, message);
            stream.messages().republish(sequence, time, subject, message, previous);
            stream.listener().stored(sequence, subject);
            endings.note(sequence, time, message);
        }
        endings.save();
        if (v2 && taken > 0 && stream.features().standby().config() == null) {
            keepWholeBatches(stream, message);
        }
        notePosition(stream);
        return new SourcedRecord.Result(taken, 0, null);
    }

    /** Before the first cut, a promotion keeps all but the atomic batch that the last message leaves open. */
    private static void keepWholeBatches(StreamMachine stream, MessageBytes last) {
        StandbyState standby = stream.features().standby();
        BatchPart part =
                last.headersLength == 0 ? null : BatchPart.of(last.array, last.headersOffset, last.headersLength);
        long open = part != null && part.commit() == BatchPart.Commit.NONE ? Math.max(0, part.sequence()) : 0;
        standby.keep(Math.max(standby.kept().orElse(0), stream.store().state().lastSequence() - open));
    }

    private static boolean addPart(StreamMachine stream, ByteReader in) {
        StatePart part = StatePart.decode(in);
        boolean fits = stream.features().parts.accepts(part);
        if (fits) {
            stream.features().parts.add(part);
        }
        return fits;
    }

    /** Reads the cut and the last sequence that a record builds on, and compares them with the standby's. */
    private static boolean continues(StreamMachine stream, ByteReader in) {
        return in.int64() == stream.features().standby().cut().id()
                && in.varint() == stream.store().state().lastSequence();
    }

    private static boolean applyKeep(StreamMachine stream, ByteReader in) {
        boolean whole = continues(stream, in) && addPart(stream, in);
        if (whole) {
            StandbyState standby = stream.features().standby();
            standby.keep(stream.store().state().lastSequence());
            standby.putDormant(KeptCut.NAME, stream.features().parts.take());
            // The leader counts the stream's memory again.
            stream.listener().skipped(stream.store().state().lastSequence());
        }
        return whole;
    }

    private static boolean applyCommit(StreamMachine stream, int operation, long now, ByteReader in) {
        if (!continues(stream, in)) {
            return false;
        }
        long time = in.varint();
        Map<String, String> refused = new HashMap<>();
        for (long left = in.varint(); left > 0; left--) {
            refused.put(in.text(), in.text());
        }
        boolean whole = addPart(stream, in);
        if (whole) {
            take(
                    stream,
                    time,
                    now,
                    refused,
                    new ByteReader(stream.features().parts.take()));
            if (operation == COMMIT_V3) {
                stream.features().standby().putDormant(KNOWS_UNCLAIMED, new byte[] {1});
            }
            if (operation != OldCuts.COMMIT) {
                stream.features()
                        .standby()
                        .keep(stream.features().standby().cut().last());
            }
        }
        return whole;
    }

    private static void take(StreamMachine stream, long time, long now, Map<String, String> refused, ByteReader in) {
        StandbyState standby = stream.features().standby();
        CutHead before = standby.cut();
        CutHead head = CutHead.read(in);
        CutConsumers consumers = CutConsumers.read(in);
        standby.took(head, time, in.block());
        if (head.last() > stream.store().state().lastSequence()) {
            stream.store().skip(head.last(), head.lastTime());
        }
        CutRemovals removals = new CutRemovals(stream);
        removals.apply(new ByteReader(in.block()), before.last());
        stream.consumerRecords().take(consumers, refused);
        stream.messages().lastMessageId(in.text());
        stream.intake().dedupe().takeChanges(before.id() == 0, in);
        ByteReader staged = StagedEndings.take(standby);
        if (in.bool()) {
            if (stream.messages().safeRules()) {
                removals.removeEnded(staged, before.first(), now);
            }
            stream.messages().expiry().clear();
            stream.features().schedules().clear();
        }
        stream.messages().expiry().takeChanges(in);
        stream.features().schedules().takeChanges(in);
        while (in.hasMore()) {
            standby.putDormant(in.text(), in.block());
        }
        notePosition(stream);
        // The leader counts the stream's memory again.
        stream.listener().skipped(head.last());
    }

    /** Follows a demotion, or an update or promotion of a standby. Returns the configuration that its messages obey. */
    static StreamConfig reconfigured(StreamMachine stream, StreamConfig before) {
        if (before.mirror() == null) {
            DemotedState.apply(stream, before);
        }
        if (stream.config().mirror() != null) {
            return before;
        }
        StreamConfig obeyed = stream.features().standby().takesCuts() ? promote(stream, before) : before;
        Set<String> sources = stream.sources().keySet();
        StreamState state = stream.store().state();
        stream.features()
                .positions()
                .reconfigured(
                        sources,
                        sources,
                        state.firstSequence(),
                        stream.messages().safeRules());
        long skipped = SkippedSequences.of(stream.config()).last();
        if (skipped > state.lastSequence()) {
            stream.features().resends().makeRoom();
            stream.store().skip(skipped, state.lastTimestampNanos());
        }
        return obeyed;
    }

    /**
     * Gives a standby that has just been promoted the state of its last cut. Without a cut it has only messages.
     *
     * @return the configuration whose rules its messages obey
     */
    private static StreamConfig promote(StreamMachine stream, StreamConfig asStandby) {
        StandbyState standby = stream.features().standby();
        StreamStore store = stream.store();
        StreamConfig obeyed = standby.config();
        var _ = stream.features().parts.take();
        if (obeyed == null) {
            standby.kept().ifPresent(kept -> dropAbove(stream, kept));
            stream.messages().expiry().clear();
            if (stream.config().allowMsgTtl()) {
                stream.messages()
                        .expiry()
                        .unread(store.state().firstSequence(), store.state().lastSequence());
            }
            obeyed = asStandby.toBuilder().maxMsgsPerSubject(-1).build();
        } else {
            standby.history().recount(store);
            standby.count(store);
            long kept = Math.max(standby.cut().last(), standby.kept().orElse(0));
            dropAbove(stream, kept);
            if (standby.gap() > 0) {
                stream.features().schedules().removeGone(0, Long.MAX_VALUE, sequence -> store.storedSize(sequence) > 0);
            }
            boolean finalCut = standby.kept().isPresent()
                    && SkippedSequences.of(stream.config()).isEmpty();
            stream.consumerRecords()
                    .resumeCopies(
                            standby.history().messages() > 0 ? standby.cut().first() - 1 : 0, finalCut);
            if (standby.knowsReaders()) {
                stream.consumerRecords().markReaders();
            }
            byte[] keptCut = standby.dormant(KeptCut.NAME);
            if (keptCut != null && kept > standby.cut().last()) {
                KeptCut cut = KeptCut.read(keptCut);
                cut.addTo(
                        standby,
                        store,
                        stream.messages()::lastOn,
                        stream.intake().dedupe(),
                        stream.features().schedules());
                stream.messages().lastMessageId(cut.lastMessageId());
                wake(stream, standby);
                readTtlsLater(stream, standby.cut().last() + 1, kept);
            } else {
                wake(stream, standby);
                long unread =
                        OldCuts.lastUnread(standby, store, stream.archive().lastSequence(), kept);
                readTtlsLater(stream, standby.cut().last() + 1, unread);
                OldCuts.adopt(
                        store,
                        unread,
                        stream.intake()::restored,
                        stream.config().allowMsgSchedules() ? stream.features().schedules() : null);
            }
        }
        standby.promoted();
        return obeyed;
    }

    private static void readTtlsLater(StreamMachine stream, long from, long to) {
        if (to >= from && stream.config().allowMsgTtl()) {
            ExpiryIndex expiry = stream.messages().expiry();
            expiry.unread(expiry.firstUnread() > 0 ? expiry.firstUnread() : from, to);
        }
    }

    private static void dropAbove(StreamMachine stream, long sequence) {
        long last = stream.store().state().lastSequence();
        if (last > sequence) {
            stream.messages().purgeRange(SubjectFilter.ALL, sequence + 1, last);
        }
    }

    private static void wake(StreamMachine stream, StandbyState standby) {
        FeatureState features = stream.features();
        features.positions().clear();
        features.finishedJobs().clear();
        for (StateKind kind : Cut.DORMANT) {
            // A cut of the first record types has these kinds too, but replicas of that time ignored them.
            boolean known = switch (kind) {
                case DELETIONS, RECEIVERS -> standby.kept().isPresent();
                case FINISHED_JOBS, ERASURES, RESENDS -> stream.messages().safeRules();
                case UNCLAIMED -> standby.dormant(KNOWS_UNCLAIMED) != null;
                default -> true;
            };
            byte[] encoded = known ? standby.dormant(kind.name()) : null;
            // Schemas that were bound to the standby stay, because the control plane counts their generations.
            if (encoded != null && (kind == StateKind.ERASURES || !features.has(kind))) {
                features.of(kind).decode(new ByteReader(encoded));
            }
        }
        if (features.has(StateKind.SCHEMAS)) {
            stream.listener().schemasChanged();
        }
        ByteReader unfinished = new ByteReader(standby.dormant(Cut.UNFINISHED));
        stream.messages().expiry().unread(unfinished.varint(), unfinished.varint());
        stream.retention().decode(unfinished);
    }
}
