package io.penstock.storage.subject;

import io.penstock.storage.cache.CachedPages;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A file of subjects in order, never changed once it is written. See {@link RunPage}. */
record Run(Run.Shape shape, Path path, CachedPages cached) {
    /** What a reader has to know beside the file. The root is its last page. */
    record Shape(long number, long entries, int pages, RunPage.Location root) {}

    /** Where verified pages come from. */
    @FunctionalInterface
    interface Pages {
        byte[] read(Run run, RunPage.Location location) throws IOException;
    }

    /** The entry of a subject, or null. */
    Subject find(Pages pages, String name, byte[] key, long filterHash) throws IOException {
        if (shape.entries == 0) {
            return null;
        }
        byte[] page = pages.read(this, shape.root);
        for (int height = RunPage.height(page); height > 0; height--) {
            if (height == 1 && !RunPage.mayContain(page, filterHash)) {
                return null;
            }
            int child = floor(page, key);
            if (child < 0) {
                return null;
            }
            page = pages.read(this, RunPage.child(page, child));
        }
        int entry = RunPage.search(page, key);
        return entry < 0 ? null : RunPage.subject(page, entry, name);
    }

    private static int floor(byte[] page, byte[] key) {
        int entry = RunPage.search(page, key);
        return entry >= 0 ? entry : -entry - 2;
    }

    /** The entries from this name on. */
    SubjectCursor from(Pages pages, String name) throws IOException {
        return shape.entries == 0 ? () -> null : new Cursor(this, pages, name.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Reads a page from the file and verifies it. */
    byte[] read(DiskFile file, RunPage.Location location) throws UnreadableRunException {
        byte[] page = new byte[location.length()];
        try {
            file.readFully(ByteBuffer.wrap(page), location.offset());
        } catch (IOException e) {
            throw new UnreadableRunException(path, location.offset(), e);
        }
        if (!RunPage.sound(page, shape.number, location.offset())) {
            throw new UnreadableRunException(path, location.offset(), new IOException("checksum does not match"));
        }
        return page;
    }

    private static final class Cursor implements SubjectCursor {
        private final Run run;
        private final Pages pages;

        /** By height: the page and the entry in it. */
        private final byte[][] stack;

        private final int[] entries;

        Cursor(Run run, Pages pages, byte[] key) throws IOException {
            this.run = run;
            this.pages = pages;
            byte[] root = pages.read(run, run.shape.root);
            int top = RunPage.height(root);
            stack = new byte[top + 1][];
            entries = new int[top + 1];
            stack[top] = root;
            for (int height = top; height > 0; height--) {
                entries[height] = Math.max(0, floor(stack[height], key));
                descend(height);
            }
            int entry = RunPage.search(stack[0], key);
            entries[0] = entry >= 0 ? entry : -entry - 1;
        }

        private void descend(int height) throws IOException {
            stack[height - 1] = pages.read(run, RunPage.child(stack[height], entries[height]));
            entries[height - 1] = 0;
        }

        @Override
        public Subject next() throws IOException {
            int height = 0;
            while (entries[height] >= RunPage.entries(stack[height])) {
                if (++height == stack.length) {
                    return null;
                }
                entries[height]++;
            }
            for (; height > 0; height--) {
                descend(height);
            }
            int entry = entries[0]++;
            return RunPage.subject(stack[0], entry, RunPage.name(stack[0], entry));
        }
    }
}
