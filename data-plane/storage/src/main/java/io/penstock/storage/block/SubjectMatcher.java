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

    private static final byte NO = 1;
    private static final byte YES = 2;

    private SubjectFilter filter;
    private String name;
    private byte[] answers = {};

    /** Answers at and above this number are all unknown. */
    private int answered;

    private long numbering;
    private int read;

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
        return answers.length;
    }

    boolean matches(Block block, int ordinal) {
        int number = block.subjectNumber(ordinal);
        if (numbering != block.numbering()) {
            numbering = block.numbering();
            forget();
        }
        if (number >= 0 && number < answered && answers[number] != 0) {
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
