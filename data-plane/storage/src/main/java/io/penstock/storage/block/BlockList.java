package io.penstock.storage.block;

import io.penstock.storage.subject.Subject;
import io.penstock.storage.subject.SubjectIndex;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.LongPredicate;

/** The blocks of a store in order, their heap, and what can be told of sequences without a subject. Owned by the loop. */
public final class BlockList extends AbstractList<Block> implements RandomAccess {
    private final List<Block> blocks = new ArrayList<>(1);
    private long countedBytes;

    @Override
    public Block get(int place) {
        return blocks.get(place);
    }

    @Override
    public int size() {
        return blocks.size();
    }

    @Override
    public void add(int place, Block block) {
        if (!blocks.isEmpty()) {
            recount(blocks.getLast());
        }
        blocks.add(place, block);
        block.countedBytes = 0;
        recount(block);
        modCount++;
    }

    @Override
    public Block remove(int place) {
        Block block = blocks.get(place);
        removeRange(place, place + 1);
        return block;
    }

    @Override
    protected void removeRange(int from, int to) {
        List<Block> going = blocks.subList(from, to);
        for (Block block : going) {
            countedBytes -= block.countedBytes;
            block.countedBytes = -1;
        }
        going.clear();
        modCount++;
    }

    /** Takes note of a change in a block's heap. The last block may grow without it. */
    public void recount(Block block) {
        if (block.inStore()) {
            long now = block.memoryBytes();
            countedBytes += now - block.countedBytes;
            block.countedBytes = now;
        }
    }

    long memoryBytes() {
        if (!blocks.isEmpty()) {
            recount(blocks.getLast());
        }
        return countedBytes;
    }

    /** Place of the last block that begins at or before {@code sequence}, -1 when there is none. */
    public int placeOf(long sequence) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).base <= sequence) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Place of the first block that may hold {@code sequence} or a later one. */
    public int placeFrom(long sequence) {
        return Math.max(0, placeOf(sequence));
    }

    /** The first sequence held at or behind this one; 0 when there is none. */
    public long nextLive(long from) {
        for (int at = placeFrom(from); at < blocks.size(); at++) {
            Block block = blocks.get(at);
            int ordinal = block.live == 0 ? block.count : block.nextLive(block.ceiling(from));
            if (ordinal < block.count) {
                return block.sequenceAt(ordinal);
            }
        }
        return 0;
    }

    /** The last sequence held at or before this one; 0 when there is none. */
    long previousLive(long upTo) {
        for (int at = placeOf(upTo); at >= 0; at--) {
            Block block = blocks.get(at);
            int ordinal = block.live == 0 ? -1 : block.previousLive(block.end(upTo) - 1);
            if (ordinal >= 0) {
                return block.sequenceAt(ordinal);
            }
        }
        return 0;
    }

    /** How many messages a range holds, both ends included. */
    long liveBetween(long from, long to) {
        long sum = 0;
        for (int at = placeFrom(from); at < blocks.size() && blocks.get(at).base <= to; at++) {
            Block block = blocks.get(at);
            sum += (to >= block.last ? block.live : block.liveBefore(block.end(to)))
                    - block.liveBefore(block.ceiling(from));
        }
        return sum;
    }

    /** The counted bytes of a range, both ends included. */
    long bytesBetween(long from, long to) {
        long sum = 0;
        for (int at = placeFrom(from); at < blocks.size() && blocks.get(at).base <= to; at++) {
            Block block = blocks.get(at);
            int start = block.ceiling(from);
            int end = block.end(to);
            sum += 2 * (end - start) > block.count
                    ? block.liveBytes - bytesOf(block, 0, start) - bytesOf(block, end, block.count)
                    : bytesOf(block, start, end);
        }
        return sum;
    }

    private static long bytesOf(Block block, int start, int end) {
        long sum = 0;
        for (int i = block.nextLive(start); i < end; i = block.nextLive(i + 1)) {
            sum += block.sizeAt(i);
        }
        return sum;
    }

    /** The message with which the counted bytes from {@code from} on reach {@code bytes}; 0 when they do not. */
    long reaching(long from, long bytes) {
        long left = bytes;
        for (int at = placeFrom(from); at < blocks.size(); at++) {
            Block block = blocks.get(at);
            if (block.base >= from && block.liveBytes < left) {
                left -= block.liveBytes;
                continue;
            }
            for (int i = block.nextLive(block.ceiling(from)); i < block.count; i = block.nextLive(i + 1)) {
                left -= block.sizeAt(i);
                if (left <= 0) {
                    return block.sequenceAt(i);
                }
            }
        }
        return 0;
    }

    /** The sequence of the nth message from {@code from} on, counted from 1; 0 when there are fewer. */
    long nthLive(long from, int n) {
        int left = n;
        for (int at = placeFrom(from); at < blocks.size(); at++) {
            Block block = blocks.get(at);
            int ordinal = block.ceiling(from);
            int held = block.live - block.liveBefore(ordinal);
            if (held >= left) {
                return block.sequenceAt(nthLive(block, ordinal, left));
            }
            left -= held;
        }
        return 0;
    }

    private static int nthLive(Block block, int from, int n) {
        if (block.deleted == null) {
            return from + n - 1;
        }
        int ordinal = block.nextLive(from);
        for (int i = 1; i < n; i++) {
            ordinal = block.nextLive(ordinal + 1);
        }
        return ordinal;
    }

    /** The first message stored at or after a time; 0 when there is none. */
    long atTime(long timestampNanos) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (blocks.get(middle).lastTimestamp < timestampNanos) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        if (low == blocks.size()) {
            return 0;
        }
        Block block = blocks.get(low);
        int first = block.firstTimestamp >= timestampNanos ? 0 : firstAt(block, timestampNanos);
        return nextLive(first == block.count ? block.last + 1 : block.sequenceAt(first));
    }

    private static int firstAt(Block block, long timestampNanos) {
        int low = 0;
        int high = block.count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (block.timestampAt(middle) < timestampNanos) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Visits the sequences of a range that are not held, until the visitor answers false. */
    void missing(long from, long to, LongPredicate visitor) {
        long expected = from;
        for (int at = placeFrom(from); at < blocks.size() && blocks.get(at).base <= to; at++) {
            Block block = blocks.get(at);
            if (expected == block.base && block.live == block.last - block.base + 1) {
                expected = block.last + 1;
                continue;
            }
            int end = block.end(to);
            for (int i = block.nextLive(block.ceiling(from)); i < end; i = block.nextLive(i + 1)) {
                long sequence = block.sequenceAt(i);
                if (!visitAll(expected, sequence - 1, visitor)) {
                    return;
                }
                expected = sequence + 1;
            }
        }
        visitAll(expected, to, visitor);
    }

    private static boolean visitAll(long from, long to, LongPredicate visitor) {
        for (long sequence = from; sequence <= to; sequence++) {
            if (!visitor.test(sequence)) {
                return false;
            }
        }
        return true;
    }

    /** Adds every held message to an empty subject index. */
    void addAllTo(SubjectIndex index) {
        Subject[] byNumber = new Subject[SubjectMatcher.REMEMBERED];
        for (Block block : blocks) {
            long numbering = -1;
            int table = index.tableNumber();
            for (int i = block.nextLive(0); i < block.count; i = block.nextLive(i + 1)) {
                int number = block.subjectNumber(i);
                if (numbering != block.numbering() || table != index.tableNumber()) {
                    Arrays.fill(byNumber, null);
                    numbering = block.numbering();
                    table = index.tableNumber();
                }
                boolean remembered = number >= 0 && number < byNumber.length;
                Subject subject = remembered ? byNumber[number] : null;
                String name = subject == null ? block.subjectAt(i) : null;
                if (name != null) {
                    subject = index.entry(name);
                }
                if (subject != null) {
                    index.add(subject, block.sequenceAt(i));
                    if (remembered && !subject.packed()) {
                        byNumber[number] = subject;
                    }
                }
            }
        }
    }
}
