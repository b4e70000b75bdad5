package io.penstock.storage.block;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.codec.LongList;
import io.penstock.storage.subject.Subject;
import io.penstock.storage.subject.SubjectIndex;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds and counts messages by subject, from the subject index where that is cheaper than a scan of the blocks. Ranges
 * include both ends and lie within the stream.
 */
final class SequenceSearch {
    /** Messages scanned before the subjects are asked how far there is nothing. */
    private static final int CLOSE = 256;

    /** Index entries read at most to shorten a scan. */
    private static final int ENTRIES_ASKED = 1024;

    /** Matching subjects asked at most. */
    private static final int SUBJECTS_ASKED = 64;

    /** Messages that a scan passes in the time that one index entry takes, roughly. */
    private static final int MESSAGES_PER_ENTRY = 8;

    private final BlockList blocks;
    private final SubjectIndex subjects;
    private final SubjectMatcher matcher = new SubjectMatcher();

    SequenceSearch(BlockList blocks, SubjectIndex subjects) {
        this.blocks = blocks;
        this.subjects = subjects;
    }

    long memoryBytes() {
        return matcher.memoryBytes();
    }

    /** The one subject that a filter names; null for other filters. */
    private static String literal(SubjectFilter filter) {
        return filter.isLiteral() && filter.patterns().size() == 1
                ? filter.patterns().getFirst()
                : null;
    }

    long next(SubjectFilter filter, long from, long to) {
        if (filter.isAll()) {
            long found = blocks.nextLive(from);
            return found > to ? 0 : found;
        }
        String name = literal(filter);
        if (name != null) {
            Subject subject = subjects.get(name);
            return subject == null ? 0 : nextOf(subject, from, to);
        }
        long close = Math.min(to, from + CLOSE - 1);
        long found = scanForward(matcher.of(filter), from, close);
        return found != 0 || close == to ? found : nextFar(filter, close + 1, to);
    }

    private long nextFar(SubjectFilter filter, long from, long to) {
        List<Subject> few = fewMatching(filter, to - from);
        if (few == null) {
            return scanForward(matcher.of(filter), from, to);
        }
        long start = Long.MAX_VALUE;
        long end = 0;
        for (Subject subject : few) {
            if (subject.last() >= from) {
                start = Math.min(start, earliest(subject, from));
                end = Math.max(end, subject.last());
            }
        }
        return start > to ? 0 : scanForward(matcher.of(filter), start, Math.min(end, to));
    }

    /** No message of the subject lies between {@code from} and the answer; its last is not before {@code from}. */
    private static long earliest(Subject subject, long from) {
        if (subject.listed()) {
            return subject.listedFrom(from);
        }
        int range = 0;
        while (subject.rangeEnd(range) < from) {
            range++;
        }
        return Math.max(from, subject.rangeStart(range));
    }

    /** All subjects that match; null when they are many, or a scan of so many sequences is cheaper than to find them. */
    private List<Subject> fewMatching(SubjectFilter filter, long sequences) {
        if (filter.isLiteral() && filter.patterns().size() > Math.max(SUBJECTS_ASKED, sequences / MESSAGES_PER_ENTRY)) {
            return null;
        }
        List<Subject> found = new ArrayList<>();
        long entries = Math.clamp(
                sequences / MESSAGES_PER_ENTRY,
                SUBJECTS_ASKED,
                Math.max(SUBJECTS_ASKED, ENTRIES_ASKED / filter.cost()));
        String rest = subjects.page(
                filter,
                "",
                null,
                filter.isLiteral() ? Long.MAX_VALUE : entries,
                subject -> found.add(subject) && (filter.isLiteral() || found.size() < SUBJECTS_ASKED));
        return rest == null ? found : null;
    }

    /** The subject's first message in a range, 0 when there is none. */
    long nextOf(Subject subject, long from, long to) {
        if (subject.listed()) {
            long found = subject.listedFrom(from);
            return found > to ? 0 : found;
        }
        for (int range = 0; range < subject.ranges(); range++) {
            long start = Math.max(from, subject.rangeStart(range));
            long found = scanForward(matcher.of(subject.name()), start, Math.min(to, subject.rangeEnd(range)));
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    /** The subject's last message in a range, 0 when there is none. */
    long lastOf(Subject subject, long from, long to) {
        if (subject.last() <= to || subject.listed()) {
            long found = subject.last() <= to ? subject.last() : subject.listedUpTo(to);
            return found < from ? 0 : found;
        }
        for (int range = subject.ranges() - 1; range >= 0; range--) {
            long start = Math.max(from, subject.rangeStart(range));
            long found = scanBackward(matcher.of(subject.name()), start, Math.min(to, subject.rangeEnd(range)));
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    private long scanForward(SubjectMatcher wanted, long from, long to) {
        if (from > to) {
            return 0;
        }
        for (int at = blocks.placeFrom(from); at < blocks.size() && blocks.get(at).base <= to; at++) {
            Block block = blocks.get(at);
            int end = block.end(to);
            int found = wanted.next(block, block.ceiling(from), end);
            if (found < end) {
                return block.sequenceAt(found);
            }
        }
        return 0;
    }

    private long scanBackward(SubjectMatcher wanted, long from, long to) {
        if (from > to) {
            return 0;
        }
        for (int at = blocks.placeOf(to); at >= 0 && blocks.get(at).last >= from; at--) {
            Block block = blocks.get(at);
            int start = block.ceiling(from);
            for (int i = block.previousLive(block.end(to) - 1); i >= start; i = block.previousLive(i - 1)) {
                if (wanted.matches(block, i)) {
                    return block.sequenceAt(i);
                }
            }
        }
        return 0;
    }

    long last(SubjectFilter filter, long from, long to) {
        if (filter.isAll()) {
            long found = blocks.previousLive(to);
            return found < from ? 0 : found;
        }
        String name = literal(filter);
        if (name != null) {
            Subject subject = subjects.get(name);
            return subject == null ? 0 : lastOf(subject, from, to);
        }
        List<Subject> few = fewMatching(filter, to - from);
        if (few == null) {
            return scanBackward(matcher.of(filter), from, to);
        }
        long best = 0;
        long scanFrom = Long.MAX_VALUE;
        for (Subject subject : few) {
            if (subject.last() <= to || subject.listed()) {
                best = Math.max(best, lastOf(subject, from, to));
            } else {
                scanFrom = Math.min(scanFrom, Math.max(from, subject.first()));
            }
        }
        return Math.max(best, scanBackward(matcher.of(filter), Math.max(best, scanFrom), to));
    }

    long[] lastPerSubject(SubjectFilter filter, long upTo) {
        LongList found = new LongList();
        Set<String> beyond = new HashSet<>();
        subjects.page(filter, "", null, Long.MAX_VALUE, subject -> {
            if (subject.last() <= upTo || subject.listed()) {
                long last = lastOf(subject, 0, upTo);
                if (last > 0) {
                    found.add(last);
                }
            } else if (subject.first() <= upTo) {
                beyond.add(subject.name());
            }
            return true;
        });
        for (int at = blocks.placeOf(upTo); at >= 0 && !beyond.isEmpty(); at--) {
            Block block = blocks.get(at);
            for (int i = block.previousLive(block.end(upTo) - 1);
                    i >= 0 && !beyond.isEmpty();
                    i = block.previousLive(i - 1)) {
                if (beyond.remove(block.subjectAt(i))) {
                    found.add(block.sequenceAt(i));
                }
            }
        }
        return found.sorted();
    }

    /** How many messages of a range match; with {@code lastOnly}, those that are the last of their subject. */
    long count(SubjectFilter filter, long from, long to, boolean lastOnly) {
        String name = literal(filter);
        if (name != null) {
            Subject subject = subjects.get(name);
            long known = subject == null ? 0 : knownCount(subject, from, to, lastOnly);
            return known >= 0 ? known : countRanges(subject, from, to);
        }
        long held = blocks.liveBetween(from, to);
        if (held == 0 || (filter.isAll() && !lastOnly)) {
            return held;
        }
        long entries = subjects.size() <= held ? 2 * held : held / MESSAGES_PER_ENTRY;
        long known = countBySubjects(filter, from, to, lastOnly, entries);
        return known >= 0 ? known : scanCount(matcher.of(filter), from, to, lastOnly);
    }

    /** How many messages of a range match; -1 when a few entries of the subject index do not tell. */
    long countWithoutScan(SubjectFilter filter, long from, long to) {
        if (filter.isAll()) {
            return blocks.liveBetween(from, to);
        }
        return countBySubjects(
                filter, from, to, false, filter.isLiteral() ? ENTRIES_ASKED : ENTRIES_ASKED / filter.cost());
    }

    private long countBySubjects(SubjectFilter filter, long from, long to, boolean lastOnly, long entries) {
        if (filter.isLiteral() && filter.patterns().size() > entries) {
            return -1;
        }
        long[] sum = {0};
        String rest = subjects.page(filter, "", null, entries, subject -> {
            long known = knownCount(subject, from, to, lastOnly);
            sum[0] += known;
            return known >= 0;
        });
        return rest == null ? sum[0] : -1;
    }

    /** The subject's messages in a range; -1 when only a scan can tell. */
    private static long knownCount(Subject subject, long from, long to, boolean lastOnly) {
        if (subject.last() < from || subject.first() > to) {
            return 0;
        }
        if (lastOnly) {
            return subject.last() <= to ? 1 : 0;
        }
        if (subject.first() >= from && subject.last() <= to) {
            return subject.messages();
        }
        return subject.listed() ? subject.listedCountFrom(from) - subject.listedCountFrom(to + 1) : -1;
    }

    private long countRanges(Subject subject, long from, long to) {
        long sum = 0;
        for (int range = 0; range < subject.ranges(); range++) {
            long start = Math.max(from, subject.rangeStart(range));
            sum += scanCount(matcher.of(subject.name()), start, Math.min(to, subject.rangeEnd(range)), false);
        }
        return sum;
    }

    private long scanCount(SubjectMatcher wanted, long from, long to, boolean lastOnly) {
        long sum = 0;
        for (int at = blocks.placeFrom(from); from <= to && at < blocks.size() && blocks.get(at).base <= to; at++) {
            Block block = blocks.get(at);
            int end = block.end(to);
            for (int i = wanted.next(block, block.ceiling(from), end); i < end; i = wanted.next(block, i + 1, end)) {
                if (!lastOnly || isLastOfSubject(block, i)) {
                    sum++;
                }
            }
        }
        return sum;
    }

    boolean isLastOfSubject(Block block, int ordinal) {
        String name = block.subjectAt(ordinal);
        return name != null && subjects.lastOf(name) == block.sequenceAt(ordinal);
    }
}
