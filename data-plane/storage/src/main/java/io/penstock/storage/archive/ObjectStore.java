package io.penstock.storage.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** Immutable objects with names such as {@code folder/name}. Thread-safe. Every call blocks, so no loop may make one. */
public interface ObjectStore {
    /** Produces an object's bytes. The store calls it at most once, on the caller's thread. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Stores an object durably. After a failure it may exist, even in part, and is then listed. */
    void put(String name, Content content) throws IOException;

    /**
     * Opens a range, which ends early if the object does. The caller reads it without pausing and closes it.
     *
     * @throws java.nio.file.NoSuchFileException if the object does not exist
     */
    InputStream get(String name, long offset, long length) throws IOException;

    /**
     * The sorted, full names of a folder's direct children. Names of folders end with a slash.
     *
     * @param folder ends with a slash, or is empty for the root
     */
    List<String> list(String folder) throws IOException;

    /** Deleting a missing object succeeds. */
    void delete(String name) throws IOException;

    /** How many deletions have only hidden their object, because the store keeps its old versions. */
    default long keptVersions() {
        return 0;
    }
}
