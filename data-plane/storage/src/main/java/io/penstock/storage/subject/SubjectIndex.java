package io.penstock.storage.subject;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.cache.Budget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * The subjects of a stream, by name and in the order of their bytes. All are in a table in memory until the node's
 * tables exceed their budget; then a file stream's table moves to its {@link SubjectLevels}. Owned by the loop.
 *
 * <p>The index is derived from the blocks, and is rebuilt from them when it is damaged. A look-up may rebuild it or
 * replace the table. So a caller looks up before it changes a block, and changes only the subject it looked up last.
 */
public final class SubjectIndex {
    /** What the index is derived from. */
    @FunctionalInterface
    public interface Source {
        /** Adds every held message to an empty index, in the order of the sequences. */
        void addAllTo(SubjectIndex index);
    }

    private enum State {
        VALID,
        /** To be rebuilt before the next look-up. */
        INVALID,
        REBUILDING
    }

    private static final int FIRST_BATCH = 16;
    private static final int LARGEST_BATCH = 512;

    /** The shared budget hears of a table's size in steps of this part of what a stream may keep anyway. */
    private static final int STEPS = 8;

    private final int mostListed;
    private final Source source;

    /** Null for a memory stream. */
    private final SubjectLevels levels;

    private SubjectTable table;
    private State state = State.VALID;
    private long size;

    /** Rises whenever the table is replaced. */
    private int tableNumber;

    /** The subject looked up last; it need not have messages. */
    private Subject recent;

    private long charged;
    private long balancedAt;

    /** While the disk refuses a run: the table's size at which to try again. 0 otherwise. */
    private long retryAt;

    /** @param levels null when all subjects stay in memory */
    public SubjectIndex(int mostListed, Source source, SubjectLevels levels) {
        this.mostListed = mostListed;
        this.source = source;
        this.levels = levels;
        this.table = new SubjectTable(levels != null);
    }

    public long size() {
        return size;
    }

    /** Heap outside the node's index memory. */
    public long memoryBytes() {
        if (levels == null) {
            return table.memoryBytes();
        }
        long own = retryAt > 0 ? Long.MAX_VALUE : levels.files().memory().ownTableBytes();
        return Math.min(own, table.memoryBytes()) + levels.memoryBytes();
    }

    /** Subjects from {@link #entry} that are not packed may be changed for as long as this stays the same. */
    public int tableNumber() {
        return tableNumber;
    }

    /** The subject that was looked up last, or null. */
    public Subject recent() {
        return recent;
    }

    /** The subject, or null when it has no messages. */
    public Subject get(String name) {
        Subject subject = entry(name);
        return subject.messages() == 0 ? null : subject;
    }

    /** The subject, with or without messages, ready to be changed. It stays in memory for the next look-up. */
    public Subject entry(String name) {
        if (recent != null && recent.name().equals(name)) {
            return recent;
        }
        if (levels != null && Math.abs(table.memoryBytes() - balancedAt) > ownTableBytes() / STEPS) {
            balance();
        }
        Subject subject = find(name);
        if (subject.inOlderLevel && !subject.inTable && !subject.packed) {
            table.add(subject);
        }
        recent = subject;
        return subject;
    }

    /** The subject's last sequence, 0 when it has none. For scans: it displaces no subject that is in use. */
    public long lastOf(String name) {
        Subject subject = find(name);
        return subject.messages() == 0 ? 0 : subject.last();
    }

    private Subject find(String name) {
        int hash = SubjectTable.hash(name);
        for (boolean again = false; ; again = true) {
            requireValid();
            Subject subject = table.get(name, hash);
            if (subject != null) {
                subject.hash = hash;
                return subject;
            }
            try {
                Subject older = hasLevels() ? levels.find(name, hash) : null;
                subject = older == null ? new Subject(name) : older;
                subject.inOlderLevel = subject.messages() > 0;
                subject.hash = hash;
                return subject;
            } catch (IOException e) {
                unreadable(e, again);
            }
        }
    }

    /** Notes a message behind all others. */
    public void add(Subject subject, long sequence) {
        long before = subject.memoryBytes();
        if (subject.messages() == 0) {
            size++;
        }
        subject.add(sequence, mostListed);
        table.changed(subject, before);
    }

    /** @param previous the subject's message before this one, when {@link Subject#needsPrevious} */
    public void remove(Subject subject, long sequence, long previous) {
        long before = subject.memoryBytes();
        subject.remove(sequence, previous);
        table.changed(subject, before);
        if (subject.messages() > 0) {
            return;
        }
        size--;
        if (!subject.inOlderLevel) {
            table.remove(subject);
        }
        if (size == 0 && hasLevels()) {
            empty();
        }
    }

    /** Notes the true first message of a subject whose known first was gone. */
    public void resolveFirst(Subject subject, long sequence) {
        subject.resolveFirst(sequence);
        table.changed(subject, subject.memoryBytes());
    }

    /** The stream holds no messages any more. */
    public void clear() {
        empty();
        state = State.VALID;
    }

    private void empty() {
        if (levels != null) {
            levels.clear();
        }
        replaceTable();
        size = 0;
    }

    /** The blocks no longer agree with the index. */
    public void invalidate() {
        state = State.INVALID;
        recent = null;
    }

    /**
     * Visits the matching subjects that begin with a prefix, from behind {@code after}. The visitor may look subjects up.
     *
     * @return the last name looked at when the visitor or {@code mostScanned} ended the page; null at the end
     */
    public String page(
            SubjectFilter filter, String prefix, String after, long mostScanned, Predicate<Subject> visitor) {
        if (filter.isLiteral()) {
            return literalPage(filter, prefix, after, mostScanned, visitor);
        }
        String common = filter.literalPrefix();
        if (!common.startsWith(prefix) && !prefix.startsWith(common)) {
            return null;
        }
        String shared = common.length() > prefix.length() ? common : prefix;
        String position = after;
        long left = Math.max(1, mostScanned);
        for (int batch = FIRST_BATCH; ; batch = Math.min(LARGEST_BATCH, 2 * batch)) {
            int wanted = (int) Math.min(batch, left);
            List<Subject> found = read(shared, position, wanted);
            for (Subject subject : found) {
                position = subject.name();
                if (subject.messages() > 0 && filter.matches(position) && !visitor.test(subject)) {
                    return position;
                }
            }
            left -= found.size();
            if (found.size() < wanted || left == 0) {
                return left == 0 ? position : null;
            }
        }
    }

    private String literalPage(
            SubjectFilter filter, String prefix, String after, long mostScanned, Predicate<Subject> visitor) {
        long left = mostScanned;
        List<String> names = filter.sorted();
        int found = Collections.binarySearch(names, firstName(prefix, after));
        for (int i = found < 0 ? -found - 1 : found;
                i < names.size() && names.get(i).startsWith(prefix);
                i++) {
            Subject subject = get(names.get(i));
            if ((subject != null && !visitor.test(subject)) || --left <= 0) {
                return names.get(i);
            }
        }
        return null;
    }

    /** The lowest name that a page may hold. */
    private static String firstName(String prefix, String after) {
        // No string lies between a name and that name with a zero appended.
        return after == null || after.compareTo(prefix) < 0 ? prefix : after + '\0';
    }

    /** The next entries with a prefix, removed subjects among them. */
    private List<Subject> read(String prefix, String after, int most) {
        String from = firstName(prefix, after);
        for (boolean again = false; ; again = true) {
            requireValid();
            try {
                SubjectCursor cursor = cursor(from);
                List<Subject> found = new ArrayList<>(most);
                while (found.size() < most) {
                    Subject subject = cursor.next();
                    if (subject == null || !subject.name().startsWith(prefix)) {
                        break;
                    }
                    found.add(subject);
                }
                return found;
            } catch (IOException e) {
                unreadable(e, again);
            }
        }
    }

    private SubjectCursor cursor(String from) throws IOException {
        if (!hasLevels()) {
            return table.from(from);
        }
        List<SubjectCursor> cursors = new ArrayList<>(List.of(table.from(from)));
        levels.addCursors(from, cursors);
        return new MergingCursor(cursors);
    }

    private boolean hasLevels() {
        return levels != null && !levels.isEmpty();
    }

    private int ownTableBytes() {
        return levels.files().memory().ownTableBytes();
    }

    private Budget budget() {
        return levels.files().memory().tables();
    }

    /** Charges the table to the node's budget, moves it to disk when that is exceeded, and keeps the merges going. */
    private void balance() {
        charge();
        if (budget().mustRelease(charged) && table.memoryBytes() >= retryAt) {
            if (levels.awaitWritten()) {
                spill();
            } else {
                retryAt = table.memoryBytes() + table.memoryBytes() / 4;
            }
        }
        advanceMerges();
    }

    private void advanceMerges() {
        try {
            levels.advanceMerges(size);
        } catch (UnreadableRunException e) {
            unreadable(e, false);
        }
    }

    private void charge() {
        balancedAt = table.memoryBytes();
        long excess = Math.max(0, balancedAt - ownTableBytes());
        budget().change(charged, excess);
        charged = excess;
    }

    private void spill() {
        if (table.hasChanges()) {
            levels.add(table);
        }
        replaceTable();
    }

    private void replaceTable() {
        table = new SubjectTable(levels != null);
        tableNumber++;
        recent = null;
        retryAt = 0;
        if (levels != null) {
            budget().change(charged, 0);
            charged = 0;
            balancedAt = 0;
        }
    }

    /** Arranges a rebuild, unless that cannot help: the directory is gone, or a rebuild wrote the run. */
    private void unreadable(IOException cause, boolean justRebuilt) {
        RunFiles files = levels.files();
        if (!(cause instanceof UnreadableRunException run) || !files.disk().isDirectory(files.directory())) {
            throw new ReadFailedException(files.directory().toString(), cause);
        }
        if (justRebuilt || state == State.REBUILDING) {
            throw new ReadFailedException(run.file(), cause);
        }
        levels.reportDamage(run.file(), run.offset(), run.getMessage());
        invalidate();
    }

    private void requireValid() {
        while (state == State.INVALID) {
            rebuild();
        }
    }

    private void rebuild() {
        long before = size;
        empty();
        state = State.REBUILDING;
        try {
            source.addAllTo(this);
        } catch (RuntimeException e) {
            invalidate();
            size = before;
            throw e;
        }
        if (state == State.REBUILDING) {
            state = State.VALID;
        }
    }

    /**
     * Takes the index of a checkpoint from its files, or from the blocks when there are none or they are unusable. Only
     * for a file stream, once its blocks are there.
     */
    public void restore(RunList.Stamp stamp) throws IOException {
        size = levels.restore(stamp);
        if (size < 0) {
            invalidate();
        }
        try {
            levels.checkRoots();
        } catch (UnreadableRunException e) {
            unreadable(e, false);
        }
        requireValid();
    }

    /** Whether a checkpoint has work to do for the index although no message has changed. Only for a file stream. */
    public boolean needsCheckpoint(boolean stored) {
        return levels.needsCheckpoint()
                || budget().mustRelease(charged)
                || (stored && !hasLevels() && table.hasChanges());
    }

    /** Freezes the index of a file stream. One that has stayed in memory gets files only with {@code stored}. */
    public FrozenSubjects freeze(RunList.Stamp stamp, boolean stored) {
        advanceMerges();
        if (state == State.INVALID) {
            levels.clear();
            replaceTable();
        }
        charge();
        if (budget().mustRelease(charged) || ((stored || hasLevels()) && table.hasChanges())) {
            spill();
        }
        return levels.freeze(stamp, size);
    }

    /** Gives the memory back and stops work on the files, which stay. */
    public void close() {
        if (levels != null) {
            levels.close();
        }
        replaceTable();
    }
}
