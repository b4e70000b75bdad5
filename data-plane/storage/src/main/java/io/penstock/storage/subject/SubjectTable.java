package io.penstock.storage.subject;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Subjects in memory: all by name, and the changed ones in order too. The hash table grows by one bucket at a time
 * (linear hashing), so no insert moves more than one chain. Once it is frozen, any thread may call {@link #from}.
 *
 * <p>A large table of a file stream keeps further small subjects in {@link PackedSubjects} instead.
 */
final class SubjectTable {
    /** Packing begins at this many subjects. Fewer are faster as objects, and add little to a collection. */
    private static final int PACK_FROM_SUBJECTS = 4096;

    private static final int PAGE_BITS = 12;
    private static final int PAGE_BUCKETS = 1 << PAGE_BITS;
    private static final int FIRST_BUCKETS = 4;
    private static final int BUCKETS_PER_SUBJECT = 2;
    private static final int OBJECT_BYTES = 192;

    /** Unknown to tenants, who could otherwise choose subjects that share a bucket. */
    private static final long SEED = new SplittableRandom().nextLong();

    private final SortedSubjects changed = new SortedSubjects();
    private Subject[][] pages = {new Subject[FIRST_BUCKETS]};
    private int buckets = FIRST_BUCKETS;
    private int mask = FIRST_BUCKETS - 1;
    private int size;
    private long subjectBytes;
    private final boolean packs;

    /** Null until the first subject is packed. */
    private PackedSubjects packed;

    /** @param packs only for a table that can move to disk, because removals leave packed pages sparse */
    SubjectTable(boolean packs) {
        this.packs = packs;
    }

    long memoryBytes() {
        long packedBytes = packed == null ? 0 : packed.memoryBytes();
        return OBJECT_BYTES + subjectBytes + 4L * buckets + changed.memoryBytes() + packedBytes;
    }

    boolean hasChanges() {
        return !changed.isEmpty() || hasPacked();
    }

    private boolean hasPacked() {
        return packed != null && !packed.isEmpty();
    }

    /** The changed subjects from this name on. */
    SubjectCursor from(String name) throws IOException {
        return hasPacked() ? new MergingCursor(List.of(changed.from(name), packed.from(name))) : changed.from(name);
    }

    Subject get(String name, int hash) {
        Subject subject = head(bucketOf(hash));
        while (subject != null && (subject.hash != hash || !subject.name().equals(name))) {
            subject = subject.nextInBucket;
        }
        return subject == null && hasPacked() ? packed.get(name) : subject;
    }

    static int hash(String name) {
        return (int) SubjectHash.of(name, SEED);
    }

    /** Keeps a subject that is as an older level has it. Its hash is set. */
    void add(Subject subject) {
        link(subject);
        subject.inTable = true;
        subjectBytes += subject.memoryBytes();
        size++;
        while (BUCKETS_PER_SUBJECT * size > buckets) {
            split();
        }
    }

    /**
     * Notes a change of a subject, which need not be in the table yet.
     *
     * @param bytesBefore its heap before the change
     */
    void changed(Subject subject, long bytesBefore) {
        if (subject.inTable) {
            subjectBytes += subject.memoryBytes() - bytesBefore;
        }
        if (subject.changed) {
            return;
        }
        if (packs && size >= PACK_FROM_SUBJECTS && PackedSubjects.fits(subject)) {
            pack(subject);
            return;
        }
        if (subject.packed) {
            packed.remove(subject);
        }
        if (!subject.inTable) {
            add(subject);
        }
        subject.changed = true;
        changed.add(subject);
    }

    private void pack(Subject subject) {
        if (subject.inTable) {
            unlink(subject);
        }
        if (packed == null) {
            packed = new PackedSubjects();
        }
        packed.put(subject);
    }

    /** Forgets a changed subject. */
    void remove(Subject subject) {
        if (subject.packed) {
            packed.remove(subject);
            return;
        }
        changed.remove(subject);
        subject.changed = false;
        unlink(subject);
    }

    private void unlink(Subject subject) {
        int bucket = bucketOf(subject.hash);
        Subject before = head(bucket);
        if (before == subject) {
            setHead(bucket, subject.nextInBucket);
        } else {
            while (before.nextInBucket != subject) {
                before = before.nextInBucket;
            }
            before.nextInBucket = subject.nextInBucket;
        }
        subject.nextInBucket = null;
        subject.inTable = false;
        subjectBytes -= subject.memoryBytes();
        size--;
    }

    private int bucketOf(int hash) {
        int bucket = hash & mask;
        return bucket < buckets ? bucket : bucket & (mask >>> 1);
    }

    private Subject head(int bucket) {
        return pages[bucket >>> PAGE_BITS][bucket & (PAGE_BUCKETS - 1)];
    }

    private void setHead(int bucket, Subject subject) {
        pages[bucket >>> PAGE_BITS][bucket & (PAGE_BUCKETS - 1)] = subject;
    }

    private void link(Subject subject) {
        int bucket = bucketOf(subject.hash);
        subject.nextInBucket = head(bucket);
        setHead(bucket, subject);
    }

    private void split() {
        int added = buckets++;
        if (added > mask) {
            mask = 2 * mask + 1;
        }
        makeRoom(added);
        int source = added & (mask >>> 1);
        Subject subject = head(source);
        setHead(source, null);
        while (subject != null) {
            Subject next = subject.nextInBucket;
            link(subject);
            subject = next;
        }
    }

    private void makeRoom(int bucket) {
        int page = bucket >>> PAGE_BITS;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, 2 * page);
        }
        if (pages[page] == null) {
            pages[page] = new Subject[PAGE_BUCKETS];
        } else if (page == 0 && bucket == pages[0].length) {
            pages[0] = Arrays.copyOf(pages[0], 2 * bucket);
        }
    }
}
