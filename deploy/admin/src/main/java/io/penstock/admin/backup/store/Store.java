package io.penstock.admin.backup.store;

import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/** Objects in groups, one group for each backup. Names are made by this program and are safe as paths. Thread-safe. */
public interface Store extends AutoCloseable {
    /** Produces an object's bytes. */
    interface Content {
        /** Closing the stream does not end the object; returning does. */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Stores or replaces an object. It appears whole and durable, or not at all. */
    void write(String group, String name, Content content) throws IOException;

    /** As the method above, for an object whose size is roughly known. Both may throw {@link TooLargeException}. */
    default void write(String group, String name, long expectedBytes, Content content) throws IOException {
        write(group, name, content);
    }

    /** Throws {@link NoSuchFileException} if there is no such object. */
    InputStream read(String group, String name) throws IOException;

    /** The names of all groups, in any order. */
    List<String> groups() throws IOException;

    /** Removes an object if it exists. */
    void delete(String group, String name) throws IOException;

    /** Removes a group's objects and unfinished writes, with the object {@code last} at the end. */
    void deleteGroup(String group, String last) throws IOException;

    /** Whether a deletion has only hidden its object, because the store keeps old versions and does not list them. */
    default boolean keepsVersions() {
        return false;
    }

    /** Whether a deletion may have left unfinished writes, because the store refused to list or remove them. */
    default boolean keepsUploads() {
        return false;
    }

    @Override
    default void close() {}

    /** Opens the store that the setting {@code backup.location} names. */
    static Store open(Settings settings) {
        String location = settings.required("backup.location");
        if (location.regionMatches(true, 0, S3Store.SCHEME, 0, S3Store.SCHEME.length())) {
            return new S3Store(location.substring(S3Store.SCHEME.length()), settings);
        }
        if (location.matches("\\w+:/.*")) {
            throw new AdminException("backup.location must be a folder or s3://BUCKET/PREFIX, not " + location);
        }
        return new FolderStore(Path.of(location));
    }
}
