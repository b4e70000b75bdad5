package io.penstock.jetstream.state;

import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;

/**
 * When a stream of last values may have lost every trace of a subject, by a purge, a deletion or a TTL. A value that a
 * failover left behind before then must not come back. In doubt the answer is too late. It is not replicated. Owned by the loop.
 */
public final class ForgottenSubjects {
    private static final int SLOTS = 512;

    private final StreamStore store;
    private boolean keepsLastValues;
    private boolean promoted;
    private long ofAll;

    /** By the hash of the subject. Null until a promoted stream forgets one; other streams tell no subjects apart. */
    private long[] slots;

    ForgottenSubjects(StreamStore store) {
        this.store = store;
    }

    /** The stream's last sequence at that time; 0 for never. */
    public static long sequenceOf(StreamMachine stream, String subject) {
        ForgottenSubjects forgotten = stream.messages().forgotten();
        return Math.max(forgotten.ofAll, forgotten.slots == null ? 0 : forgotten.slots[slotOf(subject)]);
    }

    void configure(StreamConfig config) {
        promoted = StreamRole.of(config).isPromoted();
        // A promoted standby may have longer limits than the stream that will come back.
        keepsLastValues = config.maxMsgsPerSubject() > 0
                || Failover.isBucket(config)
                || (promoted && config.retention() == RetentionPolicy.LIMITS);
    }

    /** Also for a stream that was loaded, because its past is not known. */
    void all() {
        ofAll = store.state().lastSequence();
    }

    void purged(SubjectFilter filter) {
        if (filter.isLiteral()) {
            filter.patterns().forEach(this::removedFrom);
        } else {
            all();
        }
    }

    /** @param subject null if it is not known */
    void removedFrom(String subject) {
        if (!keepsLastValues || (subject != null && (isChunk(subject) || store.subject(subject) != null))) {
            return;
        }
        if (subject == null || !promoted) {
            all();
            return;
        }
        slots = slots == null ? new long[SLOTS] : slots;
        slots[slotOf(subject)] = store.state().lastSequence();
    }

    /** Every replaced object has its chunks purged, and its metadata remains. */
    private static boolean isChunk(String subject) {
        return subject.startsWith("$O.") && subject.contains(".C.");
    }

    private static int slotOf(String subject) {
        return Math.floorMod(subject.hashCode(), SLOTS);
    }

    long memoryBytes() {
        return slots == null ? 0 : (long) Long.BYTES * SLOTS;
    }
}
