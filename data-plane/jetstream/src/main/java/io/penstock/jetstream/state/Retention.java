package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.consumer.StartSearches;
import io.penstock.jetstream.state.feature.MessageHolder;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes messages at the stream's limits, and when no consumer waits for them any more.
 *
 * <p>A lowered limit or a change of interest can concern every message. An ordinary record does all of that work at once.
 * A {@link RecordType#DEFERRED} record does one slice and notes where to go on, and each {@link RecordType#CLEANUP} record
 * does the next. Slices are counted, never timed, so replicas agree on them.
 */
final class Retention {
    /** Messages or subjects that one slice looks at. */
    static final int SLICE = 1_000;

    /** What a publish removes at most while limits are being enforced in slices. */
    private static final int PER_PUBLISH = 4;

    private final StreamMessages stream;
    private final StreamStore store;
    private final FeatureState features;
    private final ConsumerTable consumers;
    private final StartSearches searches;
    private boolean deferring;

    /** The sequence from which messages are yet to be checked for interest; 0 when none are. */
    private long sweepFrom;

    /** The subject behind which the limit per subject is yet to be enforced, empty for all; null when it holds. */
    private String trimAfter;

    /** Whether the stream may exceed its limits of messages and bytes. */
    private boolean trimming;

    Retention(StreamMessages stream, ConsumerTable consumers, StartSearches searches) {
        this.stream = stream;
        this.store = stream.store();
        this.features = stream.features();
        this.consumers = consumers;
        this.searches = searches;
    }

    // --- limits ---------------------------------------------------------------------------------------------------

    /** Applies the limits after a message was stored. */
    void stored(String subject) {
        if (stream.config().maxMsgsPerSubject() > 0) {
            trimSubject(subject, trimAfter == null ? Integer.MAX_VALUE : PER_PUBLISH);
        }
        trim(trimming ? PER_PUBLISH : Integer.MAX_VALUE);
    }

    /** Applies a new configuration to the messages that are there. */
    void reconfigured(StreamConfig before) {
        if (features.standby().takesCuts()) {
            return;
        }
        StreamConfig next = stream.config();
        if (next.maxMsgsPerSubject() > 0
                && (before.maxMsgsPerSubject() <= 0 || next.maxMsgsPerSubject() < before.maxMsgsPerSubject())) {
            trimAfter = "";
        }
        trimming = true;
        // A failover mirror may lack consumers that its origin kept messages for.
        boolean keepsAll = StreamRole.of(before).isStandby() && next.retention() == RetentionPolicy.INTEREST;
        if (next.retention() != before.retention() && !keepsAll) {
            features.unclaimed().clear();
            features.finishedJobs().clear();
            sweepFrom = 1;
        }
        start();
    }

    /** Applies all limits, to messages that came under others. */
    void enforceAll() {
        trimAfter = "";
        trimming = true;
        start();
    }

    /** Answers how many messages it removed. */
    private int trimSubject(String subject, int most) {
        int removed = 0;
        for (SubjectState held = store.subject(subject);
                removed < most
                        && held != null
                        && held.messages() > stream.config().maxMsgsPerSubject();
                held = store.subject(subject)) {
            stream.discard(held.firstSequence(), subject);
            if (stream.config().discard() == DiscardPolicy.OLD) {
                stream.events().discarded();
            }
            removed++;
        }
        return removed;
    }

    /** Answers whether the limits hold. Where new messages are refused, those that are there stay. */
    private boolean trim(int most) {
        StreamConfig config = stream.config();
        if (features.holder() != null && stream.safeRules() && config.maxMsgs() <= 0) {
            // The leader of a queue of sessions chooses what goes for max_bytes.
            return true;
        }
        for (int left = most; config.discard() == DiscardPolicy.OLD && exceeds(config, store.state()); left--) {
            if (left == 0) {
                return false;
            }
            if (features.holder() != null) {
                features.holder().discarding(store.state().firstSequence());
                stream.touched();
            }
            // Schedules go last, which only a lowered limit brings about.
            long other = stream.keepsSchedules() ? features.schedules().oldestOther(store) : 0;
            long first = other > 0 ? other : store.state().firstSequence();
            stream.events().discarding(first);
            stream.discard(first, null);
            stream.events().discarded();
        }
        return true;
    }

    static boolean exceeds(StreamConfig config, StreamState state) {
        return state.messages() > 0
                && ((config.maxMsgs() > 0 && state.messages() > config.maxMsgs())
                        || (config.maxBytes() > 0 && state.bytes() > config.maxBytes()));
    }

    private void trimSubjects(boolean atOnce) {
        if (stream.config().maxMsgsPerSubject() <= 0) {
            trimAfter = null;
            return;
        }
        List<String> page = new ArrayList<>();
        String after = trimAfter.isEmpty() ? null : trimAfter;
        store.subjects(SubjectFilter.ALL, "", after, Integer.MAX_VALUE, (subject, _) -> {
            page.add(subject);
            return page.size() < SLICE;
        });
        int left = SLICE;
        for (String subject : page) {
            if (!atOnce) {
                left -= trimSubject(subject, left);
            } else if (trimSubject(subject, Integer.MAX_VALUE) > 0) {
                // Every release applies the other limits at this point, and the order decides what stays.
                trim(Integer.MAX_VALUE);
            }
            if (left == 0) {
                return;
            }
            trimAfter = subject;
        }
        if (page.size() < SLICE) {
            trimAfter = null;
        }
    }

    // --- interest -------------------------------------------------------------------------------------------------

    /** Whether some consumer or the {@link MessageHolder} waits for messages on this subject. */
    boolean hasInterest(String subject) {
        return consumers.byFilter().anyMatching(subject, Retention::retains)
                || (features.holder() != null && features.holder().needs(Long.MAX_VALUE, subject));
    }

    /** A consumer is done with a message. */
    void acknowledged(ConsumerState consumer, long sequence) {
        if (!retains(consumer) || stream.keeps(sequence)) {
            return;
        }
        switch (stream.config().retention()) {
            case LIMITS -> {}
            case WORKQUEUE -> {
                // Only a mirror or source shares messages with a worker. Earlier releases have no such consumers.
                // A promoted stream may also have consumers from its time as a mirror.
                if (consumers.anyFlowControlled()
                        || StreamRole.of(stream.config()).isPromoted()) {
                    noteFinished(consumer, sequence);
                    removeUnlessNeeded(sequence);
                } else {
                    stream.remove(sequence, null, false);
                }
            }
            case INTEREST -> removeUnlessNeeded(sequence);
        }
    }

    private void noteFinished(ConsumerState consumer, long sequence) {
        // Reading a job on the mirror does not do it.
        boolean ran = ConsumerRules.runsJobs(consumer)
                && (consumer.origin() != null || !StreamRole.of(stream.config()).isPromoted());
        if (ran && stream.safeRules() && store.nextSequence(SubjectFilter.ALL, sequence, sequence) != 0) {
            features.finishedJobs().add(sequence);
        }
    }

    private void removeUnlessNeeded(long sequence) {
        if (features.holder() != null || stream.keeps(sequence)) {
            // The holder alone decides what its stream keeps, and a schedule waits for no consumer.
            return;
        }
        searches.finishFor(sequence);
        boolean finished = features.finishedJobs().contains(sequence);
        Predicate<ConsumerState> needs = consumer -> (consumer.needs(sequence) || looksBackFor(consumer, sequence))
                && retains(consumer)
                && !(finished && ConsumerRules.runsJobs(consumer));
        if (consumers.byFilter().anyUnfiltered(needs)) {
            return;
        }
        String subject = consumers.allUnfiltered() ? null : store.subjectOf(sequence);
        if (subject == null || !consumers.byFilter().anyMatching(subject, needs)) {
            stream.remove(sequence, subject, false);
        }
    }

    private boolean looksBackFor(ConsumerState consumer, long sequence) {
        return consumer.earlierJobs() != null && consumer.earlierJobs().includes(sequence, store.subjectOf(sequence));
    }

    /** Interest changed: removes what nobody waits for any more. */
    void interestChanged() {
        if (stream.config().retention() == RetentionPolicy.INTEREST) {
            sweepFrom = 1;
            start();
        }
    }

    /** The consumer of a mirror or source is gone: a work queue removes what it kept for that one alone. */
    void flowControlledRemoved() {
        if (stream.config().retention() == RetentionPolicy.WORKQUEUE) {
            sweepFrom = 1;
            start();
        }
    }

    /** Whether a consumer has come past a message. A work queue keeps the others for consumers to come. */
    private boolean wasReached(long sequence) {
        if (features.finishedJobs().contains(sequence)) {
            return true;
        }
        String subject = store.subjectOf(sequence);
        return subject != null && consumers.byFilter().anyMatching(subject, consumer -> hasPassed(consumer, sequence));
    }

    private boolean hasPassed(ConsumerState consumer, long sequence) {
        // Reading a job on the mirror did not do it. A copy's start is its last ack floor.
        boolean covers = StreamRole.of(stream.config()).isPromoted()
                ? consumer.origin() != null && ConsumerRules.counts(consumer.config())
                : consumer.startSequence() <= sequence;
        return covers && sequence <= consumer.deliveredStream() && retains(consumer);
    }

    static boolean retains(ConsumerState consumer) {
        return !consumer.isMirrorReader() && !ConsumerRules.feedsFailover(consumer.config());
    }

    private void sweep() {
        RetentionPolicy policy = stream.config().retention();
        if (policy == RetentionPolicy.LIMITS
                || features.holder() != null
                || (policy == RetentionPolicy.WORKQUEUE
                        && consumers.size() == 0
                        && !features.finishedJobs().exists())) {
            sweepFrom = 0;
        } else if (policy == RetentionPolicy.INTEREST
                && consumers.size() == 0
                && !features.unclaimed().exists()
                && (!stream.keepsSchedules() || features.schedules().isEmpty())) {
            sweepFrom = 0;
            stream.purge(SubjectFilter.ALL, 0, 0);
        } else {
            sweepFrom = store.nextSequence(SubjectFilter.ALL, sweepFrom);
            for (int left = SLICE; left > 0 && sweepFrom > 0; left--) {
                long next = features.unclaimed().skip(sweepFrom);
                if (next == sweepFrom && (policy == RetentionPolicy.INTEREST || wasReached(sweepFrom))) {
                    removeUnlessNeeded(sweepFrom);
                }
                sweepFrom = store.nextSequence(SubjectFilter.ALL, Math.max(next, sweepFrom + 1));
            }
        }
    }

    // --- slices ---------------------------------------------------------------------------------------------------

    /** Applies a record that leaves what exceeds one slice to later records. */
    ApplyResult deferring(Supplier<ApplyResult> record) {
        deferring = true;
        try {
            return record.get();
        } finally {
            deferring = false;
        }
    }

    private void start() {
        if (!deferring) {
            finish();
            return;
        }
        slice();
        if (unfinished()) {
            stream.events().cleanupDeferred();
        }
    }

    boolean unfinished() {
        return trimAfter != null || trimming || sweepFrom > 0;
    }

    /** Whether a {@link RecordType#CLEANUP} has messages to check. A holder's sweep may move unfinished. */
    boolean cleanupDue() {
        return unfinished() || (features.holder() != null && features.holder().sweepUnfinished());
    }

    /** Gives up an unfinished removal. */
    void abandon() {
        trimAfter = null;
        trimming = false;
        sweepFrom = 0;
    }

    void finish() {
        while (unfinished()) {
            slice(true);
        }
    }

    void slice() {
        slice(false);
        if (features.holder() != null) {
            features.holder().sweep(SLICE);
        }
    }

    /** The limit per subject comes first, then the other limits, then interest. */
    private void slice(boolean atOnce) {
        stream.touched();
        if (trimAfter != null) {
            trimSubjects(atOnce);
        }
        if (trimAfter == null && trimming) {
            trimming = !trim(SLICE);
        }
        if (trimAfter == null && !trimming && sweepFrom > 0) {
            sweep();
        }
    }

    /** Where the next slice goes on, for a checkpoint. */
    void encode(ByteWriter out) {
        out.varint(sweepFrom).bool(trimming).bool(trimAfter != null).latin(trimAfter == null ? "" : trimAfter);
    }

    void decode(ByteReader in) {
        if (in.hasMore()) {
            sweepFrom = in.varint();
            trimming = in.bool();
            boolean perSubject = in.bool();
            String after = in.latin();
            trimAfter = perSubject ? after : null;
        }
    }
}
