package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.codec.LongList;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Writes subjects that come in order as a run file. It holds one page of each height, whatever the run's size. */
final class RunWriter {
    private static final int BUFFER_PAGES = 32;

    /** The page that is being filled at one height. */
    private static final class OpenPage {
        private final ByteWriter bytes = new ByteWriter(256);
        private final LongList offsets = new LongList();
        private String firstName;

        /** Writes an entry's subject; the caller appends the value. */
        ByteWriter begin(String name) {
            if (offsets.size() == 0) {
                firstName = name;
            }
            offsets.add(bytes.length());
            int at = bytes.reserve(2 + name.length());
            Bytes.putShort(bytes.array(), at, name.length());
            Bytes.putString(bytes.array(), at + 2, name);
            return bytes;
        }

        int length() {
            return bytes.length() + 4 * offsets.size();
        }
    }

    private final DiskFile file;
    private final long number;
    private final int pageBytes;
    private final List<OpenPage> open = new ArrayList<>();
    private final LongList hashes = new LongList();
    private final ByteWriter buffer = new ByteWriter(256);
    private long written;
    private int pages;
    private long entries;
    private RunPage.Location lastPage;

    RunWriter(DiskFile file, long number, int pageBytes) {
        this.file = file;
        this.number = number;
        this.pageBytes = pageBytes;
    }

    void add(Subject subject) throws IOException {
        OpenPage leaf = openAt(0);
        subject.encode(leaf.begin(subject.name()));
        hashes.add(RunPage.filterHash(subject.name()));
        entries++;
        if (leaf.length() >= pageBytes) {
            close(0);
        }
    }

    private OpenPage openAt(int height) {
        if (height == open.size()) {
            open.add(new OpenPage());
        }
        return open.get(height);
    }

    private void close(int height) throws IOException {
        OpenPage page = open.get(height);
        long offset = written + buffer.length();
        RunPage.finish(page.bytes, page.offsets, hashes, height, number, offset);
        lastPage = new RunPage.Location(offset, page.bytes.length(), pages++);
        buffer.raw(page.bytes);
        page.bytes.clear();
        page.offsets.clear();
        if (height == 1) {
            hashes.clear();
        }
        if (buffer.length() >= BUFFER_PAGES * pageBytes) {
            flush();
        }
        OpenPage parent = openAt(height + 1);
        lastPage.encode(parent.begin(page.firstName));
        int filter = height == 0 ? RunPage.filterBytes(hashes.size()) : 0;
        if (parent.offsets.size() > 1 && parent.length() + filter >= pageBytes) {
            close(height + 1);
        }
    }

    private void flush() throws IOException {
        file.writeFully(ByteBuffer.wrap(buffer.array(), 0, buffer.length()), written);
        written += buffer.length();
        buffer.clear();
    }

    /** Writes what is left; does not force the file. */
    Run.Shape finish() throws IOException {
        for (int height = 0; height < open.size(); height++) {
            int size = open.get(height).offsets.size();
            boolean aboveRoot = height >= 2 && height == open.size() - 1 && size == 1;
            if (size > 0 && !aboveRoot) {
                close(height);
            }
        }
        flush();
        return new Run.Shape(number, entries, pages, entries == 0 ? new RunPage.Location(0, 0, 0) : lastPage);
    }
}
