package io.penstock.storage.subject;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Subjects in order, in a list of short arrays. Strings hold bytes as characters, so their order is that of the bytes. */
final class SortedSubjects {
    private static final int LEAF_SUBJECTS = 128;
    private static final int FIRST_CAPACITY = 4;
    private static final int LEAF_BYTES = 48;

    /** Never empty while it is in the list. */
    private static final class Leaf {
        private Subject[] subjects;
        private int size;

        /** The place of the first subject that is not below the name. */
        int ceiling(String name) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (subjects[middle].name().compareTo(name) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }

    private final List<Leaf> leaves = new ArrayList<>(1);
    private long memoryBytes;

    boolean isEmpty() {
        return leaves.isEmpty();
    }

    long memoryBytes() {
        return memoryBytes;
    }

    /** The last leaf that begins at or before the name, or the first. */
    private int leafOf(String name) {
        int low = 1;
        int high = leaves.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (leaves.get(middle).subjects[0].name().compareTo(name) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    void add(Subject subject) {
        if (leaves.isEmpty()) {
            addLeaf(0, new Subject[FIRST_CAPACITY], 0);
        }
        int place = leafOf(subject.name());
        Leaf leaf = leaves.get(place);
        if (leaf.size == leaf.subjects.length) {
            resize(leaf, 2 * leaf.size);
        }
        int at = leaf.ceiling(subject.name());
        System.arraycopy(leaf.subjects, at, leaf.subjects, at + 1, leaf.size - at);
        leaf.subjects[at] = subject;
        if (++leaf.size == LEAF_SUBJECTS) {
            int half = LEAF_SUBJECTS / 2;
            addLeaf(place + 1, Arrays.copyOfRange(leaf.subjects, half, half + LEAF_SUBJECTS), half);
            Arrays.fill(leaf.subjects, half, LEAF_SUBJECTS, null);
            leaf.size = half;
        }
    }

    private void addLeaf(int place, Subject[] subjects, int size) {
        Leaf leaf = new Leaf();
        leaf.subjects = subjects;
        leaf.size = size;
        leaves.add(place, leaf);
        memoryBytes += LEAF_BYTES + 4L * subjects.length;
    }

    private void resize(Leaf leaf, int capacity) {
        memoryBytes += 4L * (capacity - leaf.subjects.length);
        leaf.subjects = Arrays.copyOf(leaf.subjects, capacity);
    }

    void remove(Subject subject) {
        int place = leafOf(subject.name());
        Leaf leaf = leaves.get(place);
        int at = leaf.ceiling(subject.name());
        System.arraycopy(leaf.subjects, at + 1, leaf.subjects, at, leaf.size - at - 1);
        leaf.subjects[--leaf.size] = null;
        if (leaf.size == 0) {
            leaves.remove(place);
            memoryBytes -= LEAF_BYTES + 4L * leaf.subjects.length;
        } else if (leaf.subjects.length > FIRST_CAPACITY && leaf.size <= leaf.subjects.length / 4) {
            resize(leaf, leaf.subjects.length / 2);
        }
    }

    /** The subjects from this name on; valid until the next change. */
    SubjectCursor from(String name) {
        return new SubjectCursor() {
            private int place = leafOf(name);
            private int at = leaves.isEmpty() ? 0 : leaves.get(place).ceiling(name);

            @Override
            public Subject next() {
                if (place < leaves.size() && at == leaves.get(place).size) {
                    place++;
                    at = 0;
                }
                return place < leaves.size() ? leaves.get(place).subjects[at++] : null;
            }
        };
    }
}
