package io.penstock.storage.block;

import io.penstock.protocol.SubjectFilter;
import java.util.Arrays;

/**
 * Matches records against one subject or a filter. It remembers the answers by the subjects' numbers, so that a scan
 * reads each subject of a block once. A store reuses one matcher for all its scans.
 */
final class SubjectMatcher {
    /** Subjects of a block whose answers are remembered. */
    static final int REMEMBERED = 4096;

    /** Subjects read before the answers are worth their memory. */
    private static final int FEW = 64;

    private static final int MISSES_BEFORE_SKIPPING = 16;
    private static final int NUMBERS_AT_ONCE = 256;
    private static final byte NO = 1;
    private static final byte YES = 2;

    private SubjectFilter filter;
    private String name;
    private byte[] answers = {};

    /** Null until there are answers. */
    private int[] numbers;

    /** Answers at and above this number are all unknown. */
    private int answered;

    private long numbering;
    private int read;

    /** Whether the last answer was a remembered one. */
    private boolean remembered;

    SubjectMatcher of(SubjectFilter wanted) {
        if (wanted != filter) {
            filter = wanted;
            name = null;
            forget();
        }
        return this;
    }

    SubjectMatcher of(String wanted) {
        if (!wanted.equals(name)) {
            filter = null;
            name = wanted;
            forget();
        }
        return this;
    }

    private void forget() {
        Arrays.fill(answers, 0, answered, (byte) 0);
        answered = 0;
        read = 0;
    }

    long memoryBytes() {
        return answers.length + (numbers == null ? 0 : 4L * numbers.length);
    }

    /** The first live record from {@code from} on that matches; {@code end} when there is none below that. */
    int next(Block block, int from, int end) {
        int ordinal = block.nextLive(from);
        int misses = 0;
        while (ordinal < end && !matches(block, ordinal)) {
            ordinal++;
            if (remembered && ++misses >= MISSES_BEFORE_SKIPPING) {
                int before = ordinal;
                ordinal = skipKnownMisses(block, ordinal, end);
                misses = ordinal - before;
            }
            ordinal = block.nextLive(ordinal);
        }
        return Math.min(ordinal, end);
    }

    /** Passes records whose subjects are known not to match, many at a time. */
    private int skipKnownMisses(Block block, int from, int end) {
        if (from >= end) {
            return from;
        }
        if (numbers == null) {
            numbers = new int[NUMBERS_AT_ONCE];
        }
        int count = block.subjectNumbers(from, numbers);
        int known = numbering == block.numbering() ? answered : 0;
        int skipped = 0;
        while (skipped < count
                && numbers[skipped] >= 0
                && numbers[skipped] < known
                && answers[numbers[skipped]] == NO) {
            skipped++;
        }
        return from + skipped;
    }

    boolean matches(Block block, int ordinal) {
        int number = block.subjectNumber(ordinal);
        if (numbering != block.numbering()) {
            numbering = block.numbering();
            forget();
        }
        remembered = number >= 0 && number < answered && answers[number] != 0;
        if (remembered) {
            return answers[number] == YES;
        }
        boolean matches = name != null ? block.hasSubject(ordinal, name) : matches(block.subjectAt(ordinal));
        if (number >= 0 && number < REMEMBERED && (number < answers.length || ++read > FEW)) {
            if (number >= answers.length) {
                answers = Arrays.copyOf(answers, Math.max(FEW, 2 * Integer.highestOneBit(number)));
            }
            answers[number] = matches ? YES : NO;
            answered = Math.max(answered, number + 1);
        }
        return matches;
    }

    private boolean matches(String subject) {
        return filter.isAll() || (subject != null && filter.matches(subject));
    }
}
