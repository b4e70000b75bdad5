package io.penstock.jetstream.state.index;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;

/**
 * Values sorted by a key of theirs, in pages. Unlike a tree map it takes a few bytes a value, finds the n-th value without
 * visiting the others, and is copied by sharing its pages, so that another thread may read a copy. It must not change
 * while it is iterated.
 */
public final class SortedPages<K extends Comparable<K>, V> extends AbstractCollection<V> {
    private static final int PAGE_VALUES = 256;

    /** Never empty. */
    private static final class Page {
        private final Object owner;
        private Object[] values;

        /** A number for each value; null until one is set. */
        private long[] tags;

        private int count;

        Page(Object owner, Object[] values, long[] tags, int count) {
            this.owner = owner;
            this.values = values;
            this.tags = tags;
            this.count = count;
        }

        Page range(Object newOwner, int from, int to) {
            long[] someTags = tags == null ? null : Arrays.copyOfRange(tags, from, to);
            return new Page(newOwner, Arrays.copyOfRange(values, from, to), someTags, to - from);
        }
    }

    private final Function<V, K> keyOf;
    private final List<Page> pages = new ArrayList<>(0);

    /** Pages with another owner are shared with a copy. */
    private Object owner = new Object();

    private int size;

    public SortedPages(Function<V, K> keyOf) {
        this.keyOf = keyOf;
    }

    public SortedPages<K, V> copy() {
        SortedPages<K, V> copy = new SortedPages<>(keyOf);
        copy.pages.addAll(pages);
        copy.size = size;
        owner = new Object();
        return copy;
    }

    @Override
    public int size() {
        return size;
    }

    /** The value with this key, or null. */
    public V get(K key) {
        if (size == 0) {
            return null;
        }
        Page page = pages.get(pageFor(key));
        int at = search(page, key);
        return at < 0 ? null : value(page, at);
    }

    /** Adds a value, or replaces the one with its key. */
    public void put(V value) {
        if (size == 0) {
            pages.add(new Page(owner, new Object[] {value}, null, 1));
            size = 1;
            return;
        }
        K key = keyOf.apply(value);
        int index = pageFor(key);
        Page page = writable(index);
        int found = search(page, key);
        if (found >= 0) {
            page.values[found] = value;
            return;
        }
        int at = -found - 1;
        if (page.count == page.values.length) {
            page.values = Arrays.copyOf(page.values, Math.min(PAGE_VALUES, page.count * 2));
            page.tags = page.tags == null ? null : Arrays.copyOf(page.tags, page.values.length);
        }
        shift(page, at, at + 1);
        page.values[at] = value;
        page.count++;
        size++;
        if (page.count == PAGE_VALUES) {
            pages.set(index, page.range(owner, 0, PAGE_VALUES / 2));
            pages.add(index + 1, page.range(owner, PAGE_VALUES / 2, PAGE_VALUES));
        }
    }

    /** Removes the value with this key and answers it, or null. */
    public V removeKey(K key) {
        V value = get(key);
        if (value == null) {
            return null;
        }
        int index = pageFor(key);
        Page page = writable(index);
        int at = search(page, key);
        shift(page, at + 1, at);
        page.values[--page.count] = null;
        size--;
        if (page.count == 0) {
            pages.remove(index);
        } else if (page.count * 4 < page.values.length) {
            pages.set(index, page.range(owner, 0, page.count));
        }
        return value;
    }

    private static void shift(Page page, int from, int to) {
        System.arraycopy(page.values, from, page.values, to, page.count - from);
        if (page.tags != null) {
            System.arraycopy(page.tags, from, page.tags, to, page.count - from);
        }
    }

    /** Keeps a number beside the value with this key, which must be there. */
    public void tag(K key, long tag) {
        Page page = writable(pageFor(key));
        if (page.tags == null) {
            page.tags = new long[page.values.length];
        }
        page.tags[search(page, key)] = tag;
    }

    /** Combines the tags in the order of the keys, without touching the values. Every value must have a tag. */
    public long foldTags(long start, LongBinaryOperator combine) {
        long result = start;
        for (Page page : pages) {
            for (int i = 0; i < page.count; i++) {
                result = combine.applyAsLong(result, page.tags[i]);
            }
        }
        return result;
    }

    @Override
    public Iterator<V> iterator() {
        return new Cursor(0, 0);
    }

    /** The values whose keys are at least {@code key}. */
    public Iterator<V> from(K key) {
        if (size == 0) {
            return iterator();
        }
        int index = pageFor(key);
        int at = search(pages.get(index), key);
        return new Cursor(index, at < 0 ? -at - 1 : at);
    }

    /** At most {@code limit} values, leaving out the first {@code offset}. */
    public List<V> slice(int offset, int limit) {
        int index = 0;
        int skipped = offset;
        while (index < pages.size() && skipped >= pages.get(index).count) {
            skipped -= pages.get(index++).count;
        }
        List<V> values = new ArrayList<>();
        for (Iterator<V> it = new Cursor(index, skipped); it.hasNext() && values.size() < limit; ) {
            values.add(it.next());
        }
        return values;
    }

    private Page writable(int index) {
        Page page = pages.get(index);
        if (page.owner != owner) {
            page = page.range(owner, 0, page.count);
            pages.set(index, page);
        }
        return page;
    }

    /** The last page that begins at or before the key, or the first page. */
    private int pageFor(K key) {
        int low = 0;
        int high = pages.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (keyOf.apply(value(pages.get(middle), 0)).compareTo(key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Answers as {@link Arrays#binarySearch(int[], int)} does. */
    private int search(Page page, K key) {
        int low = 0;
        int high = page.count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = keyOf.apply(value(page, middle)).compareTo(key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @SuppressWarnings("unchecked") // Only put stores values.
    private V value(Page page, int at) {
        return (V) page.values[at];
    }

    private final class Cursor implements Iterator<V> {
        private int index;
        private int at;

        Cursor(int index, int at) {
            this.index = index;
            this.at = at;
        }

        @Override
        public boolean hasNext() {
            return index + 1 < pages.size() || (index < pages.size() && at < pages.get(index).count);
        }

        @Override
        public V next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (at == pages.get(index).count) {
                index++;
                at = 0;
            }
            return value(pages.get(index), at++);
        }
    }
}
