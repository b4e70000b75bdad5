package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;

/**
 * The messages of one subject. While they are few their sequences are listed, so that first, last and next cost no
 * search. Of many, only some ranges are known that together contain them all, and {@code first} may lag behind the true
 * first. Only {@link SubjectIndex} changes it.
 */
public final class Subject {
    private static final int FIRST_CAPACITY = 4;

    /** Heap of this object, its string and the header of the string's array. */
    private static final int OBJECT_BYTES = 108;

    private static final int ARRAY_BYTES = 16;
    private static final int UNLISTED = 1;
    private static final int FIRST_STALE = 2;

    private final String name;
    private long messages;
    private long first;
    private long last;

    /** Whether the message at {@code first} is gone and the true first lies behind it. */
    private boolean firstStale;

    /** Whether first, last and the list between them are all the sequences. */
    private boolean listed = true;

    /** Listed: all sequences from head on, null while first and last say it all. Otherwise the ends of the ranges. */
    private long[] sequences;

    /** Listed: where the list begins. Otherwise the number of ranges. */
    private int head;

    /** Whether an older level has messages of this subject, so that a removal must be recorded. */
    boolean inOlderLevel;

    /** Kept by {@link SubjectTable}, as are the four below. */
    boolean inTable;

    boolean changed;
    boolean packed;
    int hash;
    Subject nextInBucket;

    Subject(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public long messages() {
        return messages;
    }

    /** No message lies before this sequence; it is that of the first unless {@link #firstStale}. */
    public long first() {
        return first;
    }

    public long last() {
        return last;
    }

    public boolean firstStale() {
        return firstStale;
    }

    /** Whether the table holds this subject encoded, so that each look-up returns another copy. */
    public boolean packed() {
        return packed;
    }

    public boolean listed() {
        return listed;
    }

    /** How many ranges contain the messages; only when not listed. */
    public int ranges() {
        return head;
    }

    public long rangeStart(int range) {
        return Math.max(first, sequences[2 * range]);
    }

    /** Below the range's start when its messages are gone. */
    public long rangeEnd(int range) {
        return Math.min(last, sequences[2 * range + 1]);
    }

    /** Whether this is known to be the subject's first or last message. */
    public boolean beginsOrEndsWith(long sequence) {
        return messages > 0 && (sequence == last || (sequence == first && !firstStale));
    }

    /** Whether removing this message needs a search for the one before it. */
    public boolean needsPrevious(long sequence) {
        return !listed && messages > 1 && sequence == last;
    }

    long memoryBytes() {
        return OBJECT_BYTES + name.length() + (sequences == null ? 0 : ARRAY_BYTES + 8L * sequences.length);
    }

    /**
     * Notes a message behind all others.
     *
     * @param mostListed messages above which the sequences are no longer listed
     */
    void add(long sequence, int mostListed) {
        if (messages == 0) {
            first = sequence;
        } else if (listed && messages >= mostListed) {
            toRanges(mostListed);
            cover(sequence, mostListed);
        } else if (!listed) {
            cover(sequence, mostListed);
        } else if (messages >= 2) {
            list(sequence);
        }
        messages++;
        last = sequence;
    }

    private void list(long sequence) {
        int size = (int) messages;
        if (sequences == null) {
            sequences = new long[FIRST_CAPACITY];
            head = 0;
            sequences[0] = first;
            sequences[1] = last;
        } else if (head + size == sequences.length) {
            long[] from = sequences;
            if (head == 0) {
                sequences = new long[size * 2];
            }
            System.arraycopy(from, head, sequences, 0, size);
            head = 0;
        }
        sequences[head + size] = sequence;
    }

    private void toRanges(int mostListed) {
        long[] all = sequences == null
                ? new long[] {first, last}
                : Arrays.copyOfRange(sequences, head, head + (int) messages);
        listed = false;
        sequences = new long[2];
        head = 0;
        for (long sequence : all) {
            cover(sequence, mostListed);
        }
    }

    /** Extends the last range over a short gap, and begins a new one behind a long gap. */
    private void cover(long sequence, int mostListed) {
        if (head > 0 && sequence - sequences[2 * head - 1] <= (long) mostListed * mostListed / 4) {
            sequences[2 * head - 1] = sequence;
            return;
        }
        if (head >= Math.max(2, mostListed / 2)) {
            dropOneRange();
        } else if (2 * head == sequences.length) {
            sequences = Arrays.copyOf(sequences, 4 * head);
        }
        sequences[2 * head] = sequence;
        sequences[2 * head + 1] = sequence;
        head++;
    }

    /** Drops the oldest range when it is empty, and otherwise joins the two that are closest. */
    private void dropOneRange() {
        int cut = 0;
        if (sequences[1] >= first) {
            cut = 1;
            for (int end = 3; end < 2 * head - 1; end += 2) {
                if (sequences[end + 1] - sequences[end] < sequences[cut + 1] - sequences[cut]) {
                    cut = end;
                }
            }
        }
        System.arraycopy(sequences, cut + 2, sequences, cut, 2 * head - cut - 2);
        head--;
    }

    /** @param previous the subject's message before this one, when {@link #needsPrevious} */
    void remove(long sequence, long previous) {
        messages--;
        if (messages > 0 && listed) {
            unlist(sequence);
            return;
        }
        if (sequence == last) {
            last = previous;
        } else if (sequence == first) {
            firstStale = true;
        }
        if (messages <= 1) {
            first = last;
            firstStale = false;
            listed = true;
            sequences = null;
        }
    }

    void resolveFirst(long sequence) {
        first = sequence;
        firstStale = false;
    }

    /** A copy that belongs to no table. */
    Subject copy() {
        Subject copy = new Subject(name);
        copy.messages = messages;
        copy.first = first;
        copy.last = last;
        copy.firstStale = firstStale;
        copy.listed = listed;
        copy.sequences = sequences == null ? null : sequences.clone();
        copy.head = head;
        return copy;
    }

    /**
     * Writes varints: the messages and, unless there are none, the first sequence. For several follow the distance to the
     * last, flags, the number of ranges when not listed, and the list or the ranges' ends as differences.
     */
    void encode(ByteWriter out) {
        out.varint(messages);
        if (messages > 0) {
            out.varint(first);
        }
        if (messages < 2) {
            return;
        }
        out.varint(last - first).u8((listed ? 0 : UNLISTED) | (firstStale ? FIRST_STALE : 0));
        if (!listed) {
            out.varint(head);
        }
        int start = listed ? head : 0;
        long previous = 0;
        for (int i = 0; i < encodedSequences(); i++) {
            out.varint(sequences[start + i] - previous);
            previous = sequences[start + i];
        }
    }

    static Subject decode(String name, ByteReader in) {
        Subject subject = new Subject(name);
        subject.messages = in.varint();
        subject.first = subject.messages > 0 ? in.varint() : 0;
        subject.last = subject.first;
        if (subject.messages < 2) {
            return subject;
        }
        subject.last += in.varint();
        int flags = in.u8();
        subject.listed = (flags & UNLISTED) == 0;
        subject.firstStale = (flags & FIRST_STALE) != 0;
        subject.head = subject.listed ? 0 : (int) in.varint();
        int count = subject.encodedSequences();
        subject.sequences = count == 0 ? null : new long[count];
        long previous = 0;
        for (int i = 0; i < count; i++) {
            previous += in.varint();
            subject.sequences[i] = previous;
        }
        return subject;
    }

    private int encodedSequences() {
        if (listed) {
            return messages > 2 ? (int) messages : 0;
        }
        return 2 * head;
    }

    private void unlist(long sequence) {
        if (sequences == null) {
            if (sequence == first) {
                first = last;
            } else {
                last = first;
            }
            return;
        }
        int size = (int) messages + 1;
        int at = Arrays.binarySearch(sequences, head, head + size, sequence);
        if (at == head) {
            head++;
        } else {
            System.arraycopy(sequences, at + 1, sequences, at, head + size - at - 1);
        }
        first = sequences[head];
        last = sequences[head + size - 2];
        if (messages <= 2) {
            sequences = null;
        }
    }

    /** The first sequence at or behind {@code from}, 0 when there is none; only when listed. */
    public long listedFrom(long from) {
        int at = (int) (messages - listedCountFrom(from));
        if (at == messages) {
            return 0;
        }
        return at == 0 ? first : sequences == null ? last : sequences[head + at];
    }

    /** The last sequence at or before {@code upTo}, 0 when there is none; only when listed. */
    public long listedUpTo(long upTo) {
        int at = (int) (messages - listedCountFrom(upTo + 1)) - 1;
        if (at < 0) {
            return 0;
        }
        return at == 0 ? first : sequences == null ? last : sequences[head + at];
    }

    /** How many sequences are at or behind {@code from}; only when listed. */
    public long listedCountFrom(long from) {
        if (from <= first) {
            return messages;
        }
        if (from > last) {
            return 0;
        }
        if (sequences == null) {
            return 1;
        }
        int at = Arrays.binarySearch(sequences, head, head + (int) messages, from);
        return messages - ((at < 0 ? -at - 1 : at) - head);
    }
}
