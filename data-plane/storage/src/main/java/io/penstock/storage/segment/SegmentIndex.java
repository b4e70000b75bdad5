package io.penstock.storage.segment;

/** Where the records of a segment are, their sequences and their subjects. A record is known by its ordinal. */
public sealed interface SegmentIndex permits BlockIndex, PagedIndex {
    /** The record's position in the segment times two, plus one when it has headers. */
    int location(int ordinal);

    default int position(int ordinal) {
        return location(ordinal) >>> 1;
    }

    /** The distance of the record's sequence from the segment's first. */
    int delta(int ordinal);

    /** The first record whose delta is not below this one; the number of records when there is none. */
    int ceiling(int delta);

    /** The number of the record's subject within this index; -1 when it is unknown. */
    int subjectNumber(int ordinal);

    /** Copies the subject numbers of some records from this one on, at least one; answers how many. */
    int subjectNumbers(int ordinal, int[] target);

    /** The record's subject; null when it is unknown. */
    default String subject(int ordinal) {
        int number = subjectNumber(ordinal);
        return number < 0 ? null : name(number);
    }

    default boolean hasSubject(int ordinal, String name) {
        int number = subjectNumber(ordinal);
        return number >= 0 && nameEquals(number, name);
    }

    String name(int subjectNumber);

    boolean nameEquals(int subjectNumber, String name);

    /** Whether some record's subject is unknown. */
    boolean hasUnknownSubjects();

    /** Size of the index as a file. */
    int encodedBytes();

    /** Heap outside the page cache. */
    long memoryBytes();
}
