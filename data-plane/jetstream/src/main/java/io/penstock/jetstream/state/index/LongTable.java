package io.penstock.jetstream.state.index;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;

/**
 * Rows of longs, sorted by their first one or two columns and kept in small pages. No operation moves more than one page
 * and the list of pages. A {@link #copy} shares the pages until either side changes them, so another thread may read a
 * copy while the original goes on.
 *
 * <p>Rows are addressed by positions, which are valid until a row is inserted or removed.
 */
public final class LongTable {
    /** The position of no row. */
    public static final int NONE = -1;

    private static final int ROW_BITS = 7;
    private static final int PAGE_ROWS = 1 << ROW_BITS;
    private static final int FIRST_ROWS = 4;
    private static final int TABLE_BYTES = 96;
    private static final int PAGE_BYTES = 56;
    private static final Page[] NO_PAGES = {};

    /** The marks in a list of changes. */
    private static final int END = 0;

    private static final int PUT = 1;
    private static final int REMOVED = 2;

    /** Takes a row that was added, changed or removed. */
    public interface Changes {
        void row(boolean present, long first, long second);
    }

    /** Holds the rows from {@code head} to before {@code end}; never empty. */
    private static final class Page {
        private final Object owner;
        private long[] cells;
        private int head;
        private int end;

        Page(Object owner, long[] cells, int head, int end) {
            this.owner = owner;
            this.cells = cells;
            this.head = head;
            this.end = end;
        }
    }

    private final int width;
    private final boolean twoKeys;

    /** Pages with another owner are shared with a copy. */
    private Object owner = new Object();

    private Page[] pages = NO_PAGES;
    private int pageCount;
    private int size;
    private long cellCount;

    private LongTable(int width, boolean twoKeys) {
        this.width = width;
        this.twoKeys = twoKeys;
    }

    /** A table whose key is the first of {@code width} columns. */
    public static LongTable ofWidth(int width) {
        return new LongTable(width, false);
    }

    /** A table of two columns, which together are the key. */
    public static LongTable ofPairs() {
        return new LongTable(2, true);
    }

    public LongTable copy() {
        LongTable copy = new LongTable(width, twoKeys);
        copy.pages = Arrays.copyOf(pages, pageCount);
        copy.pageCount = pageCount;
        copy.size = size;
        copy.cellCount = cellCount;
        owner = new Object();
        return copy;
    }

    /**
     * Writes how the table differs from an earlier copy. Pages that both share are not read.
     *
     * @param base null to write all rows
     */
    public void writeChanges(LongTable base, ByteWriter out) {
        int at = first();
        int old = base == null ? NONE : base.first();
        while (at != NONE || old != NONE) {
            Page page = at == NONE ? null : pages[at >>> ROW_BITS];
            int order = at == NONE ? 1 : old == NONE ? -1 : compare(page, row(at), base.get(old, 0), base.second(old));
            if (order == 0 && page == base.pages[old >>> ROW_BITS]) {
                at = atOrBehind(at >>> ROW_BITS, page.end);
                old = base.atOrBehind(old >>> ROW_BITS, page.end);
                continue;
            }
            if (order > 0) {
                out.u8(REMOVED).varint(base.get(old, 0)).varint(base.second(old));
            } else if (order < 0 || differs(at, base, old)) {
                out.u8(PUT).varint(get(at, 0)).varint(second(at));
                for (int column = 2; column < width; column++) {
                    out.varint(get(at, column));
                }
            }
            at = order <= 0 ? next(at) : at;
            old = order >= 0 ? base.next(old) : old;
        }
        out.u8(END);
    }

    private boolean differs(int position, LongTable base, int old) {
        for (int column = 1; column < width; column++) {
            if (get(position, column) != base.get(old, column)) {
                return true;
            }
        }
        return false;
    }

    private long second(int position) {
        return width == 1 ? 0 : get(position, 1);
    }

    /** For a row that is present, {@code changes} itself reads the columns behind the second from {@code in}. */
    public static void readChanges(ByteReader in, Changes changes) {
        for (int mark = in.u8(); mark != END; mark = in.u8()) {
            changes.row(mark == PUT, in.varint(), in.varint());
        }
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public long memoryBytes() {
        return TABLE_BYTES + (long) pageCount * PAGE_BYTES + cellCount * Long.BYTES;
    }

    public int first() {
        return size == 0 ? NONE : pages[0].head;
    }

    public int last() {
        return size == 0 ? NONE : position(pageCount - 1, pages[pageCount - 1].end - 1);
    }

    public int next(int position) {
        return atOrBehind(position >>> ROW_BITS, row(position) + 1);
    }

    /** The first row whose first column is at least {@code key}. */
    public int ceiling(long key) {
        if (size == 0) {
            return NONE;
        }
        int page = pageFor(key, Long.MIN_VALUE);
        return atOrBehind(page, rowFor(pages[page], key, Long.MIN_VALUE));
    }

    /** The first row whose first column is {@code key}. */
    public int find(long key) {
        int position = ceiling(key);
        return position != NONE && get(position, 0) == key ? position : NONE;
    }

    public boolean contains(long key) {
        return find(key) != NONE;
    }

    public long get(int position, int column) {
        return pages[position >>> ROW_BITS].cells[row(position) * width + column];
    }

    /** Sets a column that is not part of the key. */
    public void set(int position, int column, long value) {
        writable(position >>> ROW_BITS).cells[row(position) * width + column] = value;
    }

    /** The row with this key, which is inserted if it is missing. The caller sets its other columns. */
    public int add(long key) {
        return add(key, 0);
    }

    /** The same for a table of pairs. */
    public int add(long key, long second) {
        if (size == 0) {
            insertPage(0, new Page(owner, new long[FIRST_ROWS * width], 0, 0));
            return insert(0, 0, key, second);
        }
        int index = pageCount - 1;
        Page page = pages[index];
        int row = page.end;
        if (compare(page, row - 1, key, second) >= 0) {
            index = pageFor(key, second);
            page = pages[index];
            row = rowFor(page, key, second);
            if (row < page.end && compare(page, row, key, second) == 0) {
                return position(index, row);
            }
        } else if (row == PAGE_ROWS) {
            insertPage(pageCount, new Page(owner, new long[PAGE_ROWS * width], 0, 0));
            return insert(pageCount - 1, 0, key, second);
        }
        if (page.end - page.head == PAGE_ROWS) {
            split(index);
            return add(key, second);
        }
        return insert(index, row, key, second);
    }

    private int insert(int index, int at, long key, long second) {
        Page page = writable(index);
        int row = at;
        if (page.end * width == page.cells.length) {
            row -= page.head;
            resize(page, Math.min(PAGE_ROWS, 2 * (page.end - page.head)));
        }
        System.arraycopy(page.cells, row * width, page.cells, (row + 1) * width, (page.end - row) * width);
        page.cells[row * width] = key;
        if (twoKeys) {
            page.cells[row * width + 1] = second;
        }
        page.end++;
        size++;
        return position(index, row);
    }

    private void split(int index) {
        Page page = writable(index);
        int half = PAGE_ROWS / 2;
        long[] upper = Arrays.copyOfRange(page.cells, half * width, (half + PAGE_ROWS) * width);
        page.end = half;
        insertPage(index + 1, new Page(owner, upper, 0, half));
    }

    /** Removes the row with this key; answers whether there was one. */
    public boolean removeKey(long key) {
        int position = find(key);
        if (position != NONE) {
            remove(position);
        }
        return position != NONE;
    }

    public void remove(int position) {
        int index = position >>> ROW_BITS;
        size--;
        if (pages[index].end - pages[index].head == 1) {
            removePage(index);
            return;
        }
        Page page = writable(index);
        int row = row(position);
        if (row == page.head) {
            page.head++;
        } else {
            System.arraycopy(page.cells, (row + 1) * width, page.cells, row * width, (page.end - row - 1) * width);
            page.end--;
        }
        int rows = page.end - page.head;
        if (rows * 8 * width <= page.cells.length) {
            resize(page, rows * 2);
        }
    }

    private void resize(Page page, int rows) {
        long[] cells = new long[rows * width];
        System.arraycopy(page.cells, page.head * width, cells, 0, (page.end - page.head) * width);
        cellCount += cells.length - page.cells.length;
        page.cells = cells;
        page.end -= page.head;
        page.head = 0;
    }

    private void insertPage(int index, Page page) {
        if (pageCount == pages.length) {
            pages = Arrays.copyOf(pages, Math.max(2, pageCount * 2));
        }
        System.arraycopy(pages, index, pages, index + 1, pageCount - index);
        pages[index] = page;
        pageCount++;
        cellCount += page.cells.length;
    }

    private void removePage(int index) {
        cellCount -= pages[index].cells.length;
        pageCount--;
        System.arraycopy(pages, index + 1, pages, index, pageCount - index);
        pages[pageCount] = null;
        if (pages.length > 16 && pageCount * 4 < pages.length) {
            pages = Arrays.copyOf(pages, pages.length / 2);
        }
    }

    private Page writable(int index) {
        Page page = pages[index];
        if (page.owner != owner) {
            page = new Page(owner, page.cells.clone(), page.head, page.end);
            pages[index] = page;
        }
        return page;
    }

    /** The last page that begins at or before the key, or the first page. */
    private int pageFor(long key, long second) {
        int low = 0;
        int high = pageCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (compare(pages[middle], pages[middle].head, key, second) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The first row of a page that is not below the key, or the page's end. */
    private int rowFor(Page page, long key, long second) {
        int low = page.head;
        int high = page.end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(page, middle, key, second) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compare(Page page, int row, long key, long second) {
        int order = Long.compare(page.cells[row * width], key);
        return order != 0 || !twoKeys ? order : Long.compare(page.cells[row * width + 1], second);
    }

    private int atOrBehind(int page, int row) {
        if (row < pages[page].end) {
            return position(page, row);
        }
        return page + 1 < pageCount ? position(page + 1, pages[page + 1].head) : NONE;
    }

    private static int position(int page, int row) {
        return (page << ROW_BITS) | row;
    }

    private static int row(int position) {
        return position & (PAGE_ROWS - 1);
    }
}
