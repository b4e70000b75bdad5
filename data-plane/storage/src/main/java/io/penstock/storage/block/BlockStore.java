package io.penstock.storage.block;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.MessageView;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import io.penstock.storage.subject.Subject;
import io.penstock.storage.subject.SubjectIndex;
import io.penstock.storage.subject.SubjectLevels;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;

/**
 * What file and memory stores have in common: blocks of records in order, the subjects, the sums. Owned by the loop.
 */
public abstract class BlockStore implements StreamStore {
    /** Heap of an empty store, roughly. */
    private static final int OBJECT_BYTES = 1024;

    public final BlockList blocks = new BlockList();
    protected final SubjectIndex subjects;
    private final SequenceSearch search;
    protected long messages;
    protected long bytes;
    protected long first = 1;
    protected long last;
    protected long lastTimestamp;

    /** Time of the message at firstTimestampOf, to spare reading it again. */
    private long firstTimestamp;

    private long firstTimestampOf;
    private boolean changed;
    private boolean touched;

    /** @param levels null when all subjects stay in memory */
    protected BlockStore(int listedMessages, SubjectLevels levels) {
        this.subjects = new SubjectIndex(listedMessages, blocks::addAllTo, levels);
        this.search = new SequenceSearch(blocks, subjects);
    }

    /** The block that takes the next record of this size, a new one at the end of {@link #blocks} if need be. */
    protected abstract Block blockFor(long sequence, int subjectLength, int bodyLength);

    /** Keeps the record's content in the block, before it is noted there. */
    protected abstract void keep(
            Block block,
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength);

    /** Whether records may still be added, so that an empty block is kept. */
    protected abstract boolean takesMore(Block block);

    /** A block without live records has left {@link #blocks}. */
    protected abstract void dropped(Block block);

    @Override
    public void append(
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength) {
        if (sequence <= last) {
            throw new IllegalArgumentException("sequence " + sequence + " is not above the last, " + last);
        }
        Subject entry = subjects.entry(subject);
        Block block = blockFor(sequence, subject.length(), headersLength + payloadLength);
        keep(
                block,
                sequence,
                timestampNanos,
                subject,
                source,
                headersOffset,
                headersLength,
                payloadOffset,
                payloadLength);
        long size = sizeOf(subject.length(), headersLength, payloadLength);
        block.add(sequence, timestampNanos, size);
        subjects.add(entry, sequence);
        if (messages == 0) {
            first = sequence;
        }
        messages++;
        bytes += size;
        last = sequence;
        lastTimestamp = timestampNanos;
        changed = true;
    }

    @Override
    public void skip(long sequence, long timestampNanos) {
        if (sequence <= last) {
            throw new IllegalArgumentException("sequence " + sequence + " is not above the last, " + last);
        }
        last = sequence;
        lastTimestamp = Math.max(lastTimestamp, timestampNanos);
        if (messages == 0) {
            first = last + 1;
        }
        changed = true;
    }

    @Override
    public StreamState state() {
        long missing = messages == 0 ? 0 : last - first + 1 - messages;
        return new StreamState(messages, bytes, first, firstTimestamp(), last, lastTimestamp, subjects.size(), missing);
    }

    @Override
    public long lastTimestampNanos() {
        return lastTimestamp;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    private long firstTimestamp() {
        if (messages == 0) {
            return 0;
        }
        if (firstTimestampOf != first) {
            Block block = blocks.get(blocks.placeOf(first));
            int ordinal = block.liveOrdinal(first);
            firstTimestamp = ordinal == 0 ? block.firstTimestamp : block.timestampAt(ordinal);
            firstTimestampOf = first;
        }
        return firstTimestamp;
    }

    /** The block in whose range a sequence lies, or null. */
    protected final Block blockOf(long sequence) {
        if (sequence < first || sequence > last || messages == 0) {
            return null;
        }
        int at = blocks.placeOf(sequence);
        return at < 0 ? null : blocks.get(at);
    }

    @Override
    public StoredMessage load(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal < 0 ? null : block.messageAt(ordinal);
    }

    @Override
    public MessageView view(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal < 0 ? null : block.viewAt(ordinal);
    }

    @Override
    public long timestampOf(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal < 0 ? -1 : block.verifiedTimestampAt(ordinal);
    }

    @Override
    public boolean isDeleteMarker(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal >= 0 && block.isDeleteMarker(ordinal);
    }

    @Override
    public long bytesBetween(long from, long to) {
        return misses(from, to) ? 0 : blocks.bytesBetween(from, to);
    }

    @Override
    public long rangeEnd(long from, long wanted) {
        long end = blocks.reaching(from, wanted);
        return end == 0 ? last : end;
    }

    @Override
    public String subjectOf(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        if (ordinal < 0) {
            return null;
        }
        String subject = block.subjectAt(ordinal);
        return subject == null ? "" : subject;
    }

    @Override
    public long storedSize(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal < 0 ? 0 : block.sizeAt(ordinal);
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES + blocks.memoryBytes() + subjects.memoryBytes() + search.memoryBytes();
    }

    /** Whether a range lies outside the messages held. */
    private boolean misses(long from, long to) {
        return messages == 0 || Math.max(from, first) > Math.min(to, last);
    }

    @Override
    public StoredMessage next(SubjectFilter filter, long fromSequence) {
        long sequence = nextSequence(filter, fromSequence);
        return sequence == 0 ? null : load(sequence);
    }

    @Override
    public long nextSequence(SubjectFilter filter, long from, long to) {
        return misses(from, to) ? 0 : search.next(filter, Math.max(from, first), Math.min(to, last));
    }

    @Override
    public long lastSequence(SubjectFilter filter, long from, long to) {
        return misses(from, to) ? 0 : search.last(filter, Math.max(from, first), Math.min(to, last));
    }

    @Override
    public long sliceEnd(long fromSequence, int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a slice holds at least one message, not " + count);
        }
        long end = blocks.nthLive(fromSequence, count);
        return end == 0 ? last : end;
    }

    @Override
    public boolean isLastOfSubject(long sequence) {
        Block block = blockOf(sequence);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        return ordinal >= 0 && search.isLastOfSubject(block, ordinal);
    }

    @Override
    public SubjectState subject(String name) {
        Subject subject = subjects.get(name);
        if (subject != null && subject.firstStale()) {
            long found = search.nextOf(subject, subject.first() + 1, subject.last());
            if (found == 0) {
                // The scan met damage that hides the subject's messages.
                subjects.invalidate();
                return subject(name);
            }
            subjects.resolveFirst(subject, found);
        }
        return subject == null ? null : new SubjectState(subject.messages(), subject.first(), subject.last());
    }

    @Override
    public String subjects(
            SubjectFilter filter,
            String prefix,
            String after,
            int mostScanned,
            BiPredicate<String, SubjectState> visitor) {
        long most = mostScanned == Integer.MAX_VALUE ? Long.MAX_VALUE : mostScanned;
        return subjects.page(filter, prefix, after, most, subject -> {
            SubjectState state = subject.firstStale()
                    ? subject(subject.name())
                    : new SubjectState(subject.messages(), subject.first(), subject.last());
            return state == null || visitor.test(subject.name(), state);
        });
    }

    @Override
    public void lastPerSubject(SubjectFilter filter, long upToSequence, LongPredicate visitor) {
        for (long sequence : search.lastPerSubject(filter, Math.min(upToSequence, last))) {
            if (!visitor.test(sequence)) {
                return;
            }
        }
    }

    @Override
    public long pending(SubjectFilter filter, long from, long to, boolean lastPerSubject) {
        if (filter.isAll() && from <= first && to >= last) {
            return lastPerSubject ? subjects.size() : messages;
        }
        return misses(from, to) ? 0 : search.count(filter, Math.max(from, first), Math.min(to, last), lastPerSubject);
    }

    @Override
    public long pendingWithoutScan(SubjectFilter filter, long from) {
        return misses(from, last) ? 0 : search.countWithoutScan(filter, Math.max(from, first), last);
    }

    @Override
    public long sequenceAt(long timestampNanos) {
        long found = blocks.atTime(timestampNanos);
        return found == 0 ? last + 1 : found;
    }

    @Override
    public void deleted(long from, long to, LongPredicate visitor) {
        if (!misses(from, to)) {
            blocks.missing(Math.max(from, first), Math.min(to, last), visitor);
        }
    }

    @Override
    public boolean remove(long sequence, boolean erase) {
        int at = misses(sequence, sequence) ? -1 : blocks.placeOf(sequence);
        Block block = at < 0 ? null : blocks.get(at);
        int ordinal = block == null ? -1 : block.liveOrdinal(sequence);
        if (ordinal < 0) {
            return false;
        }
        // Whatever may read a file comes first, so that a failure changes nothing.
        long size = block.sizeAt(ordinal);
        long newFirst = sequence != first ? first : messages == 1 ? last + 1 : blocks.nextLive(sequence + 1);
        Subject subject = subjectAt(block, ordinal, sequence);
        long previous =
                subject != null && subject.needsPrevious(sequence) ? search.lastOf(subject, 0, sequence - 1) : 0;
        if (erase) {
            block.erase(ordinal);
        }
        block.markDeleted(ordinal, size);
        messages--;
        bytes -= size;
        first = newFirst;
        changed = true;
        if (subject != null) {
            subjects.remove(subject, sequence, previous);
        }
        if (block.live == 0 && !takesMore(block)) {
            dropped(blocks.remove(at));
        } else {
            blocks.recount(block);
        }
        return true;
    }

    private Subject subjectAt(Block block, int ordinal, long sequence) {
        Subject recent = subjects.recent();
        if (recent != null && (recent.beginsOrEndsWith(sequence) || block.hasSubject(ordinal, recent.name()))) {
            return recent.messages() == 0 ? null : recent;
        }
        String name = block.subjectAt(ordinal);
        return name == null ? null : subjects.get(name);
    }

    @Override
    public long purge(SubjectFilter filter, long belowSequence, long keep) {
        if (messages == 0) {
            return 0;
        }
        long upTo = belowSequence == 0 ? last : Math.min(last, belowSequence - 1);
        if (filter.isAll() && keep == 0 && upTo == last) {
            return removeAll();
        }
        long most = keep == 0 ? Long.MAX_VALUE : pending(filter, 0, false) - keep;
        long removed = 0;
        long sequence = 0;
        while (removed < most) {
            sequence = nextSequence(filter, sequence + 1, upTo);
            if (sequence == 0) {
                break;
            }
            remove(sequence, false);
            removed++;
        }
        return removed;
    }

    private long removeAll() {
        long removed = messages;
        List<Block> all = List.copyOf(blocks);
        blocks.clear();
        all.forEach(this::dropped);
        subjects.clear();
        messages = 0;
        bytes = 0;
        first = last + 1;
        changed = true;
        return removed;
    }

    @Override
    public boolean checkInvariants() {
        assert messages >= 0 && messages <= last - first + 1 : messages + " messages from " + first + " to " + last;
        assert messages > 0 || (bytes == 0 && first == last + 1) : "an empty store has bytes or a first message";
        assert archivedBytes() >= 0 && archivedBytes() <= bytes : archivedBytes() + " archived bytes of " + bytes;
        return true;
    }

    @Override
    public boolean dirty() {
        return changed;
    }

    /** Asks for a checkpoint at the next round. */
    public final void touch() {
        changed = true;
        touched = true;
    }

    protected final boolean isTouched() {
        return touched;
    }

    protected final void clean() {
        changed = false;
        touched = false;
    }
}
