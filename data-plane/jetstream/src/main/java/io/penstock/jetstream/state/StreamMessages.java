package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.StartSearches;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.cut.RemovalLogs;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.state.index.LostSequences;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongPredicate;
import org.agrona.collections.Hashing;

/**
 * The messages of a stream under its configuration. Every change of the store goes through here, so that the indexes, the
 * checksum and the listener follow it.
 */
final class StreamMessages {
    /** So far a purge may move the next sequence: there is always room for more. */
    private static final long LAST_SKIP = 1L << 62;

    /** A roll-up of up to this many messages reports each, which spares consumers a recount. */
    private static final int MOST_REPORTED_SINGLY = 64;

    /** How long a mirror without a duplicate window keeps message ids, for the time after its promotion. */
    private static final long MIRROR_ID_WINDOW_NANOS = 120_000_000_000L;

    private final StreamStore store;
    private final boolean replicated;
    private final StartSearches searches;
    private final ExpiryIndex expiry = new ExpiryIndex();
    private final LostSequences lost = new LostSequences();

    private final RemovalLogs removals;
    private final ForgottenSubjects forgotten;
    private final FeatureState features;
    private Map<String, Source> sources = Map.of();

    private StreamConfig config;
    private SubjectTransform transform;

    /** Built when a schedule first needs it. */
    private PatternSet subjects;

    private StreamEvents events = StreamEvents.NONE;
    private String lastMessageId = "";

    /** Comes from every message ever stored, in order, and from each that was removed singly: equal on equal replicas. */
    private long rolling;

    /** The pattern of the subjects that are republished, or null. */
    private String republished;

    private boolean changed = true;
    private boolean keepOrder = true;
    private boolean safeRules = true;

    StreamMessages(StreamStore store, boolean replicated, StartSearches searches) {
        this.store = store;
        this.replicated = replicated;
        this.searches = searches;
        this.forgotten = new ForgottenSubjects(store);
        this.features = new FeatureState(store, (subject, sequence) -> remove(sequence, subject, false));
        this.removals = new RemovalLogs(features.erasures());
    }

    void configure(StreamConfig next) {
        if (config != null && config.republish() != null && next.republish() == null) {
            features.outbox().clear();
        }
        config = next;
        republished = next.republish() == null ? null : Outbox.source(next.republish());
        forgotten.configure(next);
        sources = Source.allOf(next);
        transform = null;
        subjects = null;
        features.schedules().forgetDerived();
        if (next.subjectTransform() != null) {
            try {
                String source = next.subjectTransform().src();
                transform = SubjectTransform.of(
                        source.isEmpty() ? ">" : Subjects.fromUtf8(source),
                        Subjects.fromUtf8(next.subjectTransform().dest()));
            } catch (InvalidTransformException e) {
                throw new IllegalStateException("stream " + next.name() + " has an invalid subject transform", e);
            }
        }
        changed = true;
    }

    void keepOrder(boolean keep) {
        keepOrder = keep;
    }

    /** Whether the record that is being applied has the bit {@link RecordType#SAFE_RULES}. */
    boolean safeRules() {
        return safeRules;
    }

    void safeRules(boolean safe) {
        safeRules = safe;
    }

    /** The time of a new message: {@code now}, unless the stream holds messages and its last time is later. */
    long timeOfNext(long now) {
        long last = store.lastTimestampNanos();
        // A mirror keeps its origin's times.
        return now < last && keepOrder && store.bytes() > 0 && config.mirror() == null ? last + 1 : now;
    }

    void append(long sequence, long now, String subject, MessageBytes message) {
        searches.beforeChange(subject);
        store.append(
                sequence,
                now,
                subject,
                message.array,
                message.headersOffset,
                message.headersLength,
                message.payloadOffset,
                message.payloadLength);
        if (replicated) {
            long mixed = (rolling * 31 + sequence) * 31 + now;
            mixed = (mixed * 31 + subject.hashCode()) * 31 + message.checksum();
            rolling = mixed & Long.MAX_VALUE;
        }
    }

    /** What {@link #republish} needs to know from before a message is stored. */
    long previousOn(String subject) {
        return republishes(subject) ? lastOn(subject) : 0;
    }

    private boolean republishes(String subject) {
        return republished != null && Subjects.matches(republished, subject);
    }

    /** Has a message republished that was just appended, if the stream does that. */
    void republish(long sequence, long time, String subject, MessageBytes message, long previous) {
        republish(sequence, time, subject, message, previous, Outbox.Keep.UNTIL_CONFIRMED);
    }

    private void republish(
            long sequence, long time, String subject, MessageBytes message, long previous, Outbox.Keep ifReplaced) {
        if (republishes(subject)) {
            var stored = new StoredMessage(sequence, time, subject, message.copyHeaders(), message.copyPayload());
            Outbox.Entry entry = new Outbox.Entry(stored, previous);
            boolean inOutbox =
                    features.outbox().add(entry, Outbox.replaces(config) ? ifReplaced : Outbox.Keep.WHILE_NEW);
            changed |= inOutbox;
            events.toRepublish(entry, inOutbox);
        }
    }

    /** Applies a {@link RecordType#REPUBLISHED}. */
    void republished(ByteReader in) {
        if (config.republish() != null) {
            features.outbox().apply(in, store.state().lastSequence());
            changed = true;
        }
    }

    /** Leaves a note that the last message of a subject came to its end. */
    void storeMarker(String subject, long ttl, long now) {
        String lines =
                "Nats-Marker-Reason: MaxAge\r\nNats-TTL: " + GoTime.formatDuration(ttl) + "\r\nNats-Rollup: sub\r\n";
        byte[] block = Headers.of(lines);
        long sequence = store.state().lastSequence() + 1;
        MessageBytes marker = new MessageBytes().of(block, 0, block.length, block.length, 0);
        long time = timeOfNext(now);
        long previous = previousOn(subject);
        append(sequence, time, subject, marker);
        republish(sequence, time, subject, marker, previous, Outbox.Keep.IF_ROOM);
        expiry.add(sequence, now + ttl);
        changed = true;
        events.stored(sequence, subject);
    }

    /** Removes one message, whose subject may be given as null; answers whether it was held. */
    boolean remove(long sequence, String subject, boolean erase) {
        return remove(sequence, subject, erase ? Removal.Cause.ERASED : Removal.Cause.DELETED);
    }

    /** The same at a client's request. */
    boolean delete(long sequence, String subject, boolean erase) {
        Removal.Cause cause = erase ? Removal.Cause.ERASED : Removal.Cause.DELETED;
        boolean held = remove(sequence, subject, cause);
        if (held) {
            features.deletions().add(config, cause, sequence, sequence, SubjectFilter.ALL);
            forgotten.removedFrom(subject);
        }
        return held;
    }

    /** Erases a message at a client's request, and remembers that for the mirrors; see {@link DeleteRecord}. */
    boolean erase(long sequence, long confirmed) {
        boolean held = remove(sequence, null, Removal.Cause.ERASED);
        if (held) {
            features.erasures().add(sequence);
            features.erasures().forget(confirmed);
            features.deletions().add(config, Removal.Cause.DELETED, sequence, sequence, SubjectFilter.ALL);
            forgotten.removedFrom(null);
            changed = true;
        }
        return held;
    }

    /** Removes a message because of a limit. */
    void discard(long sequence, String subject) {
        remove(sequence, subject, Removal.Cause.DISCARDED);
    }

    boolean remove(long sequence, String subject, Removal.Cause cause) {
        boolean erase = cause == Removal.Cause.ERASED;
        String known = subject;
        if (known == null && (!searches.isEmpty() || events.wantsSubject(sequence))) {
            known = store.subjectOf(sequence);
        }
        searches.beforeChange(known);
        unscheduling(sequence);
        if (!store.remove(sequence, erase)) {
            return false;
        }
        if (replicated) {
            // Added, so that the order of removals between two messages is of no account.
            rolling = (rolling + Hashing.hash(sequence)) & Long.MAX_VALUE;
        }
        if (erase) {
            features.archive.erased(sequence);
            features.outbox().erased(sequence);
            events.erased(sequence);
        }
        removals.removed(cause, sequence);
        expiry.removed(sequence);
        features.schedules().gone(sequence);
        events.removed(sequence, known);
        // The listener asks whether it was a finished job.
        features.finishedJobs().remove(sequence);
        features.forgetGone();
        return true;
    }

    /** Removes a message that cannot be read, and lists it as lost; answers whether it was held. */
    boolean lose(long sequence) {
        long size = store.storedSize(sequence);
        removals.beforeLoss();
        boolean held = remove(sequence, null, false);
        if (held) {
            lost.add(sequence, size);
        }
        return held;
    }

    /**
     * Removes messages; see {@link StreamStore#purge}. Answers how many. All below a sequence that is yet to come: the next
     * message gets that sequence, as nats-server has it.
     */
    long purge(SubjectFilter filter, long belowSequence, long keep) {
        long first = store.state().firstSequence();
        searches.beforePurge(filter);
        long[] scheduled = scheduledOn(filter);
        long purged = store.purge(filter, belowSequence, keep);
        features.forgetGone();
        dropSchedules(scheduled, 0, belowSequence == 0 ? Long.MAX_VALUE : belowSequence - 1);
        long last = store.state().lastSequence();
        if (purged > 0 && (!removals.isEmpty() || features.deletions().exists())) {
            long below = keep == 0 ? belowSequence : store.nextSequence(filter, 1);
            notePurge(filter, first, below <= 0 ? last : below - 1);
        }
        boolean skips = filter.isAll() && keep == 0 && belowSequence > last + 1 && belowSequence <= LAST_SKIP;
        if (skips) {
            store.skip(belowSequence - 1, store.state().lastTimestampNanos());
        }
        if (filter.isAll() && keep == 0 && belowSequence == 0 && lost.count() > 0) {
            lost.clear();
            changed = true;
        }
        if (purged > 0 || skips) {
            events.purged();
        }
        return purged;
    }

    /** A purge at a client's request. Nothing below {@code from} matches; if that is above 0, {@code keep} must be 0. */
    long purge(SubjectFilter filter, long belowSequence, long keep, long from) {
        long purged = from == 0 ? purge(filter, belowSequence, keep) : purgeRange(filter, from, belowSequence - 1);
        forgotten.purged(filter);
        return purged;
    }

    /** A purge without a filter counts as a limit, so that extra history survives a mistaken one. */
    private void notePurge(SubjectFilter filter, long from, long to) {
        if (!filter.isAll()) {
            long end = Math.min(to, store.state().lastSequence());
            features.deletions().add(config, Removal.Cause.DELETED, from, end, filter);
            removals.removed(Removal.Cause.DELETED, from, end, filter);
        } else {
            removals.purged(from, Math.min(to, store.state().lastSequence()));
        }
    }

    /** Removes every message, before a roll-up message is stored: emptying a store costs its segments, not its messages. */
    void rollUpAll() {
        searches.finishAll();
        forgotten.all();
        features.schedules().clear();
        if (store.purge(SubjectFilter.ALL, 0, 0) > 0) {
            features.forgetGone();
            removals.removed(Removal.Cause.DELETED, 1, store.state().lastSequence(), SubjectFilter.ALL);
            events.purged();
        }
    }

    /** Lets the next message follow this sequence, unless the stream has passed it. */
    void skip(long sequence) {
        if (sequence > store.state().lastSequence()) {
            store.skip(sequence, store.lastTimestampNanos());
            events.skipped(sequence);
        }
    }

    /** Removes the matches in a range, both ends included; answers how many. */
    long purgeRange(SubjectFilter filter, long from, long to) {
        searches.beforePurge(filter);
        long[] scheduled = scheduledOn(filter);
        long purged = store.purgeRange(filter, from, to);
        features.forgetGone();
        dropSchedules(scheduled, from, to);
        if (purged > 0) {
            notePurge(filter, from, to);
            events.purged();
        }
        return purged;
    }

    /** Removes the messages that match and came before a roll-up message. */
    void rollUp(SubjectFilter filter, long sequence) {
        searches.beforePurge(filter);
        String subject = filter.patterns().getFirst();
        SubjectState held = filter.isLiteral() ? store.subject(subject) : null;
        if (held == null || held.messages() > MOST_REPORTED_SINGLY) {
            if (store.purge(filter, sequence, 0) > 0) {
                removals.removed(Removal.Cause.DELETED, 1, sequence - 1, filter);
                events.purged();
            }
            return;
        }
        // As in a purge, the checksum and the expiry index stay as they are.
        for (; held != null && held.firstSequence() < sequence; held = store.subject(subject)) {
            store.remove(held.firstSequence(), false);
            removals.removed(Removal.Cause.DELETED, held.firstSequence());
            events.removed(held.firstSequence(), subject);
        }
    }

    /** The sequences that may be schedules on a filter's subjects; null when it has wildcards. */
    private long[] scheduledOn(SubjectFilter filter) {
        return features.schedules().isEmpty() || !filter.isLiteral()
                ? null
                : filter.patterns().stream().mapToLong(this::lastOn).toArray();
    }

    /** Drops the schedules that a purge removed: among the candidates, or without any in a range. */
    private void dropSchedules(long[] candidates, long from, long to) {
        if (features.schedules().isEmpty()) {
            return;
        }
        LongPredicate held = sequence -> store.storedSize(sequence) > 0;
        if (store.bytes() == 0) {
            features.schedules().clear();
        } else if (candidates == null) {
            features.schedules().removeGone(from, to, held);
        } else {
            Arrays.stream(candidates).filter(held.negate()).forEach(features.schedules()::gone);
        }
    }

    /** Whether schedules outlast acks, lack of interest and the other messages at a limit. */
    boolean keepsSchedules() {
        return safeRules && config.allowMsgSchedules();
    }

    /** Whether a message stays because it is a schedule. */
    boolean keeps(long sequence) {
        return keepsSchedules() && features.schedules().contains(sequence);
    }

    /** The sequence of the schedule on a literal subject; 0 when there is none. */
    long scheduleOn(String subject) {
        long last = features.schedules().isEmpty() ? 0 : lastOn(subject);
        return features.schedules().contains(last) ? last : 0;
    }

    /** Call while a message that may be a schedule is still held, before it leaves the index. */
    void unscheduling(long sequence) {
        if (!features.schedules().isEmpty() && features.schedules().contains(sequence)) {
            events.unscheduling(sequence);
        }
    }

    /** The last sequence on a literal subject; 0 when there is none. */
    long lastOn(String subject) {
        SubjectState held = store.subject(subject);
        return held == null ? 0 : held.lastSequence();
    }

    /** Notes that something which belongs into the next checkpoint has changed. */
    void touched() {
        changed = true;
    }

    boolean changed() {
        return changed;
    }

    void checkpointed() {
        changed = false;
    }

    StreamEvents events() {
        return events;
    }

    void listen(StreamEvents listener) {
        events = listener;
    }

    /** The id of the message that came last; empty when it had none. */
    String lastMessageId() {
        return lastMessageId;
    }

    void lastMessageId(String id) {
        if (!id.equals(lastMessageId)) {
            lastMessageId = id;
            changed = true;
        }
    }

    long rolling() {
        return rolling;
    }

    void rolling(long checksum) {
        rolling = checksum;
    }

    StreamConfig config() {
        return config;
    }

    StreamStore store() {
        return store;
    }

    /** Whether a subject is among those of the configuration. */
    boolean takes(String subject) {
        if (subjects == null) {
            subjects = new PatternSet(
                    config.subjects().stream().map(Subjects::fromUtf8).toList());
        }
        return subjects.matches(subject);
    }

    /** How subjects change on their way in; null when they do not. */
    SubjectTransform transform() {
        return transform;
    }

    ExpiryIndex expiry() {
        return expiry;
    }

    RemovalLogs removals() {
        return removals;
    }

    ForgottenSubjects forgotten() {
        return forgotten;
    }

    /** What only this replica remembers of removals. */
    long removalBytes() {
        return forgotten.memoryBytes();
    }

    LostSequences lost() {
        return lost;
    }

    FeatureState features() {
        return features;
    }

    /** The mirror or the sources, by key. */
    Map<String, Source> sources() {
        return sources;
    }

    /** For how long message ids are kept. */
    long idWindow() {
        if (features.standby().config() != null) {
            return features.standby().config().duplicateWindow();
        }
        return config.mirror() != null && config.duplicateWindow() == 0
                ? MIRROR_ID_WINDOW_NANOS
                : config.duplicateWindow();
    }

    boolean replicated() {
        return replicated;
    }
}
