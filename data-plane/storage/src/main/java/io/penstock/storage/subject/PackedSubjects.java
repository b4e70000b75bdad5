package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Small subjects, sorted and encoded in byte pages. A garbage collection pauses for each live object that it copies, and
 * a page replaces the objects of up to 128 subjects. Reads return copies.
 *
 * <p>An entry is the name's length in one byte, the name, the encoded {@link Subject} and its {@code inOlderLevel} flag.
 * Owned by the loop; any thread may call {@link #from} once the entries no longer change.
 */
final class PackedSubjects {
    private static final int MAX_NAME_BYTES = 255;

    /** A key-value bucket holds two messages of a key while it replaces the value. */
    private static final int MAX_MESSAGES = 2;

    private static final int PAGE_BYTES = 2048;
    private static final int PAGE_ENTRIES = 128;
    private static final int PAGE_HEAP_BYTES = PAGE_BYTES + Short.BYTES * PAGE_ENTRIES + 64;

    /** Never empty while it is in the list. */
    private static final class Page {
        private final byte[] bytes = new byte[PAGE_BYTES];

        /** The offset of each entry, followed by the end of the last. */
        private final short[] offsets = new short[PAGE_ENTRIES + 1];

        private int size;

        int compareAt(int offset, byte[] key) {
            return Arrays.compareUnsigned(bytes, offset + 1, nameEnd(offset), key, 0, key.length);
        }

        private int nameEnd(int offset) {
            return offset + 1 + Byte.toUnsignedInt(bytes[offset]);
        }

        /** Returns what {@link Arrays#binarySearch(int[], int)} would. */
        int search(byte[] key) {
            int low = 0;
            int high = size - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = compareAt(offsets[middle], key);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return ~low;
        }

        String name(int entry) {
            int start = offsets[entry] + 1;
            return new String(bytes, start, nameEnd(offsets[entry]) - start, StandardCharsets.ISO_8859_1);
        }

        Subject subject(int entry, String name) {
            ByteReader in = new ByteReader(bytes, nameEnd(offsets[entry]), offsets[entry + 1]);
            Subject subject = Subject.decode(name, in);
            subject.inOlderLevel = in.bool();
            subject.packed = true;
            return subject;
        }

        boolean hasRoom(int length) {
            return size < PAGE_ENTRIES && offsets[size] + length <= PAGE_BYTES;
        }

        void insertEmpty(int entry) {
            size++;
            System.arraycopy(offsets, entry, offsets, entry + 1, size - entry);
        }

        void set(int entry, ByteWriter content) {
            resize(entry, content.length());
            System.arraycopy(content.array(), 0, bytes, offsets[entry], content.length());
        }

        void remove(int entry) {
            resize(entry, 0);
            System.arraycopy(offsets, entry + 1, offsets, entry, size - entry);
            size--;
        }

        private void resize(int entry, int length) {
            int end = offsets[entry + 1];
            int growth = offsets[entry] + length - end;
            System.arraycopy(bytes, end, bytes, end + growth, offsets[size] - end);
            for (int i = entry + 1; i <= size; i++) {
                offsets[i] = (short) (offsets[i] + growth);
            }
        }

        /** Moves the upper entries to a new page. Splitting near the insert keeps pages full when names ascend. */
        Page splitNear(int entry) {
            int cut = Math.clamp(entry, size / 2, size * 7 / 8);
            Page upper = new Page();
            upper.size = size - cut;
            System.arraycopy(bytes, offsets[cut], upper.bytes, 0, offsets[size] - offsets[cut]);
            for (int i = cut; i <= size; i++) {
                upper.offsets[i - cut] = (short) (offsets[i] - offsets[cut]);
            }
            size = cut;
            return upper;
        }
    }

    private final List<Page> pages = new ArrayList<>();
    private final ByteWriter encoded = new ByteWriter(64);

    /** The last search, which the change that follows a look-up reuses. The name is null when it is outdated. */
    private String soughtName;

    private byte[] soughtKey;
    private int soughtPage;
    private int soughtEntry;

    static boolean fits(Subject subject) {
        return subject.messages() <= MAX_MESSAGES
                && subject.listed()
                && subject.name().length() <= MAX_NAME_BYTES;
    }

    boolean isEmpty() {
        return pages.isEmpty();
    }

    long memoryBytes() {
        return (long) pages.size() * PAGE_HEAP_BYTES;
    }

    /** The subject, or null. */
    Subject get(String name) {
        seek(name);
        return soughtEntry < 0 ? null : pages.get(soughtPage).subject(soughtEntry, name);
    }

    /** Adds or replaces a subject that {@link #fits}. */
    void put(Subject subject) {
        seek(subject.name());
        encoded.clear();
        subject.encode(encoded.u8(soughtKey.length).raw(soughtKey, 0, soughtKey.length));
        encoded.bool(subject.inOlderLevel);
        if (pages.isEmpty()) {
            pages.add(new Page());
        }
        while (!pages.get(soughtPage).hasRoom(encoded.length())) {
            pages.add(soughtPage + 1, pages.get(soughtPage).splitNear(ceiling(soughtEntry)));
            soughtName = null;
            seek(subject.name());
        }
        Page page = pages.get(soughtPage);
        if (soughtEntry < 0) {
            soughtEntry = ~soughtEntry;
            page.insertEmpty(soughtEntry);
        }
        page.set(soughtEntry, encoded);
        subject.packed = true;
    }

    /** Removes a subject that is packed here. */
    void remove(Subject subject) {
        seek(subject.name());
        Page page = pages.get(soughtPage);
        page.remove(soughtEntry);
        if (page.size == 0) {
            pages.remove(soughtPage);
        }
        soughtName = null;
        subject.packed = false;
    }

    private void seek(String name) {
        if (!name.equals(soughtName)) {
            soughtName = name;
            soughtKey = name.getBytes(StandardCharsets.ISO_8859_1);
            soughtPage = pageOf(soughtKey);
            soughtEntry = pages.isEmpty() ? -1 : pages.get(soughtPage).search(soughtKey);
        }
    }

    /** The last page that begins at or before the key, or the first. */
    private int pageOf(byte[] key) {
        int low = 1;
        int high = pages.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pages.get(middle).compareAt(0, key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    private static int ceiling(int searchResult) {
        return searchResult < 0 ? ~searchResult : searchResult;
    }

    /** The subjects from this name on; valid until the next change. */
    SubjectCursor from(String name) {
        byte[] key = name.getBytes(StandardCharsets.ISO_8859_1);
        return new SubjectCursor() {
            private int index = pageOf(key);
            private int next = pages.isEmpty() ? 0 : ceiling(pages.get(index).search(key));

            @Override
            public Subject next() {
                if (index < pages.size() && next == pages.get(index).size) {
                    index++;
                    next = 0;
                }
                if (index == pages.size()) {
                    return null;
                }
                Page page = pages.get(index);
                int entry = next++;
                return page.subject(entry, page.name(entry));
            }
        };
    }
}
