package io.penstock.storage;

import io.penstock.protocol.SubjectFilter;
import java.io.IOException;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The messages of one stream, in files or in memory, with their indexes by sequence, time and subject.
 *
 * <p>One thread, the loop that applies the stream's log, calls every method; only the task that
 * {@link #beginCheckpoint} returns runs elsewhere. Nothing here reads a clock. What is appended is durable when the log
 * entry it came from is (the journal); the store is the log's materialisation and becomes durable by checkpoints: after
 * a crash it opens as of its last checkpoint and the log entries behind {@link #checkpointIndex()} are applied again.
 *
 * <p>A disk error surfaces as {@link StorageException}; a damaged record as {@link CorruptRecordException} with file and
 * offset. Neither changes the state in memory.
 */
public interface StreamStore extends AutoCloseable {
    /**
     * Appends a message. Headers and payload are copied out of {@code source}.
     *
     * @param sequence must be above the last sequence; a gap counts as deleted
     */
    void append(
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength);

    /** Uses up {@code sequence} without keeping a message: last sequence and last time move, nothing is held. */
    void skip(long sequence, long timestampNanos);

    /** What one message counts for {@code max_bytes} and {@code state.bytes} in this kind of store. */
    long sizeOf(int subjectLength, int headersLength, int payloadLength);

    StreamState state();

    /** {@link StreamState#lastTimestampNanos}, without the cost of the other figures. */
    default long lastTimestampNanos() {
        return state().lastTimestampNanos();
    }

    /** The bytes of {@link #state}, which may have to read a file for the time of the first message; this does not. */
    default long bytes() {
        return state().bytes();
    }

    /** The part of {@link #bytes} up to the last archived sequence. Constant time; equal on all replicas. */
    default long archivedBytes() {
        return 0;
    }

    /**
     * The part of {@link #bytes} that is not archived, plus the local index files of the rest. Constant time; differs
     * between replicas. The disk follows within two checkpoints.
     */
    default long localBytes() {
        return bytes();
    }

    /** The counted bytes of a range, both ends included. Costs its segments, and the messages of the outer two. */
    default long bytesBetween(long fromSequence, long toSequence) {
        long sum = 0;
        for (long sequence = nextSequence(SubjectFilter.ALL, fromSequence, toSequence);
                sequence != 0;
                sequence = nextSequence(SubjectFilter.ALL, sequence + 1, toSequence)) {
            sum += storedSize(sequence);
        }
        return sum;
    }

    /**
     * The message with which a range from {@code fromSequence} reaches {@code bytes}, or the stream's last sequence when
     * it holds fewer. Costs as much as {@link #bytesBetween}.
     */
    default long rangeEnd(long fromSequence, long bytes) {
        long left = bytes;
        for (long sequence = nextSequence(SubjectFilter.ALL, fromSequence);
                sequence != 0;
                sequence = nextSequence(SubjectFilter.ALL, sequence + 1)) {
            left -= storedSize(sequence);
            if (left <= 0) {
                return sequence;
            }
        }
        return state().lastSequence();
    }

    /**
     * Tells a file store which objects hold its messages; called after opening and after each change. Every message up to
     * the last archived sequence must be in one. The next checkpoints, whose attachments must contain these ranges, drop
     * the covered segments.
     */
    default void archive(ArchivedRanges ranges) {}

    /**
     * The message at {@code sequence}, or null when it is not held.
     *
     * @throws NotCachedException when it is archived and needs a {@link #prefetch}
     */
    StoredMessage load(long sequence);

    /** As {@link #load}, without a copy of the payload where the store can avoid one. */
    default MessageView view(long sequence) {
        return MessageView.of(load(sequence));
    }

    /** The time of a message, or -1 when it is not held. Never uses the archive. */
    default long timestampOf(long sequence) {
        StoredMessage message = load(sequence);
        return message == null ? -1 : message.timestampNanos();
    }

    /** Whether a message is held and {@link StoredMessage#isDeleteMarker()}. Never uses the archive. */
    default boolean isDeleteMarker(long sequence) {
        StoredMessage message = load(sequence);
        return message != null && message.isDeleteMarker();
    }

    /**
     * The subject of a message, from the index, so that it is known for a damaged record too. Null when the message is
     * not held; empty when index and record are both damaged.
     */
    default String subjectOf(long sequence) {
        StoredMessage message = load(sequence);
        return message == null ? null : message.subject();
    }

    /** What a message counts for (see {@link #sizeOf}), from the index; 0 when it is not held. */
    default long storedSize(long sequence) {
        StoredMessage message = load(sequence);
        return message == null
                ? 0
                : sizeOf(message.subject().length(), message.headers().length, message.payload().length);
    }

    /**
     * Whether a message is held and its record is damaged.
     *
     * @throws StorageException when that cannot be told: the disk gives an error, or the stream's directory is gone
     */
    default boolean isDamaged(long sequence) {
        return false;
    }

    /**
     * The first sequences of a segment for which {@link #isDamaged} holds, in rising order. Reads the whole segment.
     *
     * @param segment the file, as {@link StorageListener#damaged} names it
     */
    default long[] damagedIn(String segment, int most) {
        return new long[0];
    }

    /** File and error of a read that the disk failed and that has not succeeded since; null when there is none. */
    default String readFailure() {
        return null;
    }

    /** Repeats the reads behind {@link #readFailure}. Removes no message. */
    default void retryFailedReads() {}

    /** The first message at or behind {@code fromSequence} that matches, or null. */
    StoredMessage next(SubjectFilter filter, long fromSequence);

    /** Sequence of the first message at or behind {@code fromSequence} that matches, 0 when there is none. */
    default long nextSequence(SubjectFilter filter, long fromSequence) {
        return nextSequence(filter, fromSequence, Long.MAX_VALUE);
    }

    /** The first match in a range, both ends included; 0 when there is none. Costs at most the range's messages. */
    long nextSequence(SubjectFilter filter, long fromSequence, long toSequence);

    /**
     * The end of a range that begins at {@code fromSequence} and holds {@code messages} messages, or the stream's last
     * sequence when there are fewer. It depends only on what is held, so replicas agree on it.
     */
    long sliceEnd(long fromSequence, int messages);

    /** Sequence of the last message at or before {@code upToSequence} that matches, 0 when there is none. */
    default long lastSequence(SubjectFilter filter, long upToSequence) {
        return lastSequence(filter, 0, upToSequence);
    }

    /** The last match in a range, both ends included; 0 when there is none. Costs at most the range's messages. */
    long lastSequence(SubjectFilter filter, long fromSequence, long toSequence);

    /** Whether the message is held and no later one has its subject. */
    default boolean isLastOfSubject(long sequence) {
        String name = subjectOf(sequence);
        SubjectState held = name == null ? null : subject(name);
        return held != null && held.lastSequence() == sequence;
    }

    /** The state of one literal subject, or null when no message of it is held. */
    SubjectState subject(String subject);

    /** Visits the subjects that match in the order of their bytes, until the visitor answers false. */
    default void subjects(SubjectFilter filter, BiPredicate<String, SubjectState> visitor) {
        subjects(filter, "", null, Integer.MAX_VALUE, visitor);
    }

    /**
     * Visits one page of the subjects that match and begin with {@code prefix}, in the order of their bytes. The visitor
     * must not change the store. Where {@code mostScanned} ends a page may differ between replicas.
     *
     * @param prefix plain text; empty for all
     * @param after the page begins behind this subject, which need not be held; null for the first page
     * @param mostScanned how many index entries are looked at, whether they match or not
     * @param visitor answers false to end the page with this subject
     * @return {@code after} for the next page, or null at the end
     */
    String subjects(
            SubjectFilter filter,
            String prefix,
            String after,
            int mostScanned,
            BiPredicate<String, SubjectState> visitor);

    /** Visits, in rising order, the last message of each matching subject at or before {@code upToSequence}. */
    void lastPerSubject(SubjectFilter filter, long upToSequence, LongPredicate visitor);

    /**
     * How many held messages at or behind {@code fromSequence} match; with {@code lastPerSubject}, only those that are
     * the last of their subject.
     */
    default long pending(SubjectFilter filter, long fromSequence, boolean lastPerSubject) {
        return pending(filter, fromSequence, Long.MAX_VALUE, lastPerSubject);
    }

    /**
     * The same for a range, both ends included. Costs at most the range's messages. The last of a subject is the last in
     * the stream, not in the range.
     */
    long pending(SubjectFilter filter, long fromSequence, long toSequence, boolean lastPerSubject);

    /**
     * How many messages from a sequence on match, or -1 when only a scan can tell. Replicas differ in when they answer -1.
     */
    long pendingWithoutScan(SubjectFilter filter, long fromSequence);

    /** The first sequence whose message was stored at or after this time; last + 1 when there is none. */
    long sequenceAt(long timestampNanos);

    /**
     * As {@link #sequenceAt}, which ends too early in a segment whose file is missing.
     *
     * @throws DamagedMessageException when the search ends at a message that cannot be read
     */
    default long exactSequenceAt(long timestampNanos) {
        long sequence = sequenceAt(timestampNanos);
        if (isDamaged(sequence)) {
            // The read reports the damage.
            var _ = load(sequence);
        }
        return sequence;
    }

    /** Visits the missing sequences between first and last in rising order, until the visitor answers false. */
    default void deleted(LongPredicate visitor) {
        deleted(0, Long.MAX_VALUE, visitor);
    }

    /** The same for a range, both ends included. */
    void deleted(long fromSequence, long toSequence, LongPredicate visitor);

    /**
     * Removes one message.
     *
     * @param erase overwrite its bytes on disk too
     * @return false when it is not held
     */
    boolean remove(long sequence, boolean erase);

    /**
     * Removes messages.
     *
     * @param filter which subjects
     * @param belowSequence only sequences below this; 0 for no bound
     * @param keep leave the newest {@code keep} that match; 0 to keep none
     * @return how many were removed
     */
    long purge(SubjectFilter filter, long belowSequence, long keep);

    /** Removes the matches in a range, both ends included; answers how many. Costs at most the range's messages. */
    default long purgeRange(SubjectFilter filter, long fromSequence, long toSequence) {
        long removed = 0;
        for (long sequence = nextSequence(filter, fromSequence, toSequence);
                sequence != 0;
                sequence = nextSequence(filter, sequence + 1, toSequence)) {
            remove(sequence, false);
            removed++;
        }
        return removed;
    }

    /**
     * Null when {@link #load} would neither wait for the disk nor decompress. Otherwise a task for any thread that reads
     * the message, and those behind it for a reader that goes in order, into a bounded cache. Call {@code load} after
     * the task without asking again: the task never throws, and {@code load} reports what is wrong.
     *
     * <p>For an archived message the task is a {@link RemoteRead}. After any task {@code load} may still throw
     * {@link NotCachedException}; the caller then asks again.
     */
    default Runnable prefetch(long sequence) {
        return null;
    }

    /** Heap that this store holds beyond the node's shared index memory. Constant time; differs between replicas. */
    long memoryBytes();

    /** Index of the last log entry contained in the durable checkpoint the store was opened from or has written since. */
    long checkpointIndex();

    /**
     * The attachment of the last durable checkpoint; empty for a new store. A file store keeps it only until the first
     * call and reads it from the disk after that.
     */
    byte[] checkpointAttachment();

    /**
     * Freezes the present state for a checkpoint. The task makes it durable and may run on another thread while this
     * store goes on; at most one is under way.
     *
     * @param appliedIndex the last log entry contained in the state
     * @param attachment the state machine's own state (configuration, consumers, dedupe window), kept with the files
     */
    Checkpoint beginCheckpoint(long appliedIndex, byte[] attachment);

    /** The same, with an attachment that a file store asks for once, on the thread that writes the checkpoint. */
    default Checkpoint beginCheckpoint(long appliedIndex, Supplier<byte[]> attachment) {
        return beginCheckpoint(appliedIndex, attachment.get());
    }

    /**
     * The messages held now, to be read by another thread while the store goes on. What is removed meanwhile takes its
     * room until the answer is closed.
     */
    FrozenMessages freeze();

    /**
     * The same for a range, both ends included. Archived messages are read from their objects. The state
     * has the range's ends, messages and bytes only.
     */
    FrozenMessages freeze(long fromSequence, long toSequence);

    /** Whether a result of {@link #freeze()} is open. It may read any object that the stream had at that time. */
    default boolean isFrozen() {
        return false;
    }

    /**
     * Whether segments are compressed on disk from now on, once they are full and in a checkpoint; what is there already
     * follows, a part with each checkpoint. What was compressed before is read all the same. Not kept with the store.
     * Does nothing in memory.
     */
    default void compress(boolean wanted) {}

    /** Asserts that the totals agree, and returns true. Takes constant time and reads no file. */
    boolean checkInvariants();

    /** Whether anything changed since the last checkpoint was begun. */
    boolean dirty();

    /**
     * Whether the next checkpoint has few bytes to write, and no erasure or deletion of a file depends on it. If so, the store
     * frees the memory that the checkpoint would.
     */
    default boolean checkpointCanWait() {
        return false;
    }

    /** Removes every trace of the stream from the disk; the store is closed. */
    void delete();

    @Override
    void close();

    /** A frozen state on its way to the disk. */
    interface Checkpoint {
        /** Writes and forces it; when this returns, a crash finds this state. Any thread. */
        void write() throws IOException;
    }
}
