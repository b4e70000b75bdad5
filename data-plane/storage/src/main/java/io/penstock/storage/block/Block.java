package io.penstock.storage.block;

import io.penstock.storage.MessageView;
import io.penstock.storage.StoredMessage;
import java.util.Arrays;

/**
 * A run of records in the order of their sequences, each known by its ordinal. Deleted ones stay, marked in a bitmap,
 * until the whole block goes or is compacted. Owned by the store's loop.
 */
public abstract class Block {
    /** The sequences of one block span less than this. */
    public static final long MAX_SPAN = 1L << 30;

    public final long base;
    public int count;
    public long last;
    public int live;
    public long liveBytes;
    public long firstTimestamp;
    public long lastTimestamp;

    /** One bit for each deleted record, by ordinal; null when there is none. */
    public long[] deleted;

    /** Whether another thread reads the bitmap, so that it is copied before it changes. */
    private boolean deletedShared;

    /** What the {@link BlockList} counts for this block; -1 while it is in none. */
    long countedBytes = -1;

    protected Block(long base) {
        this.base = base;
        this.last = base - 1;
    }

    public abstract long sizeAt(int ordinal);

    public abstract long timestampAt(int ordinal);

    public abstract StoredMessage messageAt(int ordinal);

    protected MessageView viewAt(int ordinal) {
        return MessageView.of(messageAt(ordinal));
    }

    /** The record's time. Unlike {@link #timestampAt}, it throws for a damaged record. */
    protected long verifiedTimestampAt(int ordinal) {
        return messageAt(ordinal).timestampNanos();
    }

    protected boolean isDeleteMarker(int ordinal) {
        return messageAt(ordinal).isDeleteMarker();
    }

    /** The record's subject; null when both index and record are damaged. */
    public abstract String subjectAt(int ordinal);

    public abstract boolean hasSubject(int ordinal, String name);

    /** A number that only records of this subject have while {@link #numbering} stays the same; -1 for none. */
    public int subjectNumber(int ordinal) {
        return -1;
    }

    /** Copies the subject numbers of some records from this one on, at least one; answers how many. */
    public int subjectNumbers(int ordinal, int[] target) {
        target[0] = subjectNumber(ordinal);
        return 1;
    }

    /** Differs between any two blocks that number their subjects. */
    public long numbering() {
        return 0;
    }

    /** The distance of a record's sequence from base; asked only when there are gaps. */
    protected abstract int deltaAt(int ordinal);

    /** The first record whose delta is not below this one; asked only when there are gaps. */
    protected abstract int ceilingOf(int delta);

    /** Overwrites the record's bytes. */
    public abstract void erase(int ordinal);

    /** The block's heap, without its bitmap. */
    protected abstract long ownBytes();

    /** Called once a record is marked. A block may drop its deleted records here, which changes the ordinals. */
    protected void onDeleted() {}

    final long memoryBytes() {
        return ownBytes() + (deleted == null ? 0 : 16 + 8L * deleted.length);
    }

    /** Whether the block is still a part of its store. */
    public final boolean inStore() {
        return countedBytes >= 0;
    }

    /** Counts a record; the subclass has kept its content. */
    public final void add(long sequence, long timestampNanos, long size) {
        if (deleted != null && count >>> 6 >= deleted.length) {
            deleted = Arrays.copyOf(deleted, deleted.length * 2);
            deletedShared = false;
        }
        if (count == 0) {
            firstTimestamp = timestampNanos;
        }
        count++;
        last = sequence;
        lastTimestamp = timestampNanos;
        live++;
        liveBytes += size;
    }

    protected final boolean hasGaps() {
        return last - base + 1 != count;
    }

    public final long sequenceAt(int ordinal) {
        return base + (hasGaps() ? deltaAt(ordinal) : ordinal);
    }

    /** The ordinal of the first record at or behind {@code sequence}; count when there is none. */
    public final int ceiling(long sequence) {
        if (sequence <= base) {
            return 0;
        }
        if (sequence > last) {
            return count;
        }
        int delta = (int) (sequence - base);
        return hasGaps() ? ceilingOf(delta) : delta;
    }

    /** The ordinal behind the last record at or before {@code sequence}. */
    public final int end(long sequence) {
        return sequence >= last ? count : ceiling(sequence + 1);
    }

    /** The ordinal of the live record at {@code sequence}, -1 when it is not held. */
    public final int liveOrdinal(long sequence) {
        int ordinal = ceiling(sequence);
        return ordinal < count && sequenceAt(ordinal) == sequence && isLive(ordinal) ? ordinal : -1;
    }

    public final boolean isLive(int ordinal) {
        return deleted == null || (deleted[ordinal >>> 6] & (1L << ordinal)) == 0;
    }

    /** The first live record at or behind the ordinal; count when there is none. */
    public final int nextLive(int from) {
        if (deleted == null || from >= count) {
            return Math.min(from, count);
        }
        int word = from >>> 6;
        long free = ~deleted[word] & (-1L << from);
        while (free == 0) {
            word++;
            if ((word << 6) >= count) {
                return count;
            }
            free = ~deleted[word];
        }
        return Math.min(count, (word << 6) + Long.numberOfTrailingZeros(free));
    }

    /** The last live record at or before the ordinal; -1 when there is none. */
    public final int previousLive(int from) {
        if (deleted == null || from < 0) {
            return from;
        }
        int word = from >>> 6;
        long free = ~deleted[word] & (-1L >>> (63 - (from & 63)));
        while (free == 0) {
            word--;
            if (word < 0) {
                return -1;
            }
            free = ~deleted[word];
        }
        return (word << 6) + 63 - Long.numberOfLeadingZeros(free);
    }

    /** How many live records lie before the ordinal. */
    public final int liveBefore(int ordinal) {
        if (deleted == null) {
            return ordinal;
        }
        int dead = 0;
        int words = ordinal >>> 6;
        for (int i = 0; i < words; i++) {
            dead += Long.bitCount(deleted[i]);
        }
        if ((ordinal & 63) != 0) {
            dead += Long.bitCount(deleted[words] & ((1L << ordinal) - 1));
        }
        return ordinal - dead;
    }

    /** The bitmap as it is now, for another thread; null when nothing is deleted. */
    public final long[] shareDeleted() {
        deletedShared = true;
        return deleted;
    }

    public final void markDeleted(int ordinal, long size) {
        if (deleted == null) {
            deleted = new long[(count + 63) >>> 6];
            deletedShared = false;
        } else if (deletedShared) {
            deleted = deleted.clone();
            deletedShared = false;
        }
        deleted[ordinal >>> 6] |= 1L << ordinal;
        live--;
        liveBytes -= size;
        onDeleted();
    }
}
