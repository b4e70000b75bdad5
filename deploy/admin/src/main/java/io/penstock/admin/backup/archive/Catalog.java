package io.penstock.admin.backup.archive;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/** The backups in a store. Each has one plain object, its header, which names the format, the key and the installation. */
public final class Catalog {
    private static final int FORMAT = 1;
    private static final String HEADER = "backup.json";
    private static final int MAX_HEADER_BYTES = 4096;
    private static final Pattern ID = Pattern.compile("\\d{8}T\\d{6}Z-[0-9a-f]{4}");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private final Store store;
    private final List<BackupKey> keys;
    private final LongConsumer moved;

    record Header(int format, String keyId, String operator) {}

    public enum State {
        COMPLETE,
        /** Whole, apart from some accounts. A tenant can cause this. */
        PARTIAL,
        /** Finished, but without some streams. */
        INCOMPLETE,
        /** Still running, or cut off. */
        UNFINISHED,
        /** Damaged, of a newer format, or made with another key. */
        UNREADABLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param operator null if the backup is unreadable */
    public record Entry(String id, State state, String operator, int streams, long bytes, String note) {}

    /** A backup that has its manifest. */
    public record Finished(Backup backup, Manifest manifest) {}

    /**
     * @param keys the first encrypts new backups
     * @param moved hears of the bytes that are read or written
     */
    public Catalog(Store store, List<BackupKey> keys, LongConsumer moved) {
        this.store = store;
        this.keys = keys;
        this.moved = moved;
    }

    /** Begins a backup. Its id starts with the time, so ids sort by age. */
    public Backup begin(Instant now, String operator) throws IOException {
        String id = "%s-%04x"
                .formatted(TIME.format(now), ThreadLocalRandom.current().nextInt(1 << 16));
        byte[] header = Json.bytes(new Header(FORMAT, keys.getFirst().id(), operator));
        store.write(id, HEADER, out -> out.write(header));
        return new Backup(store, id, keys.getFirst(), moved);
    }

    /** The backup with this id, or without one the newest that was finished. A damaged one is never passed over. */
    public Finished open(Optional<String> id) throws IOException {
        List<String> ids = ids();
        if (id.isPresent()) {
            if (!ids.contains(id.get())) {
                throw new AdminException(store + " has no backup " + id.get());
            }
            return finished(id.get())
                    .orElseThrow(
                            () -> new AdminException("backup " + id.get() + " was never finished: it has no manifest"));
        }
        for (String each : ids) {
            if (exists(each, Backup.MANIFEST)) {
                return finished(each).orElseThrow(() -> new AdminException("backup " + each + " was just deleted"));
            }
        }
        throw new AdminException(store + " has no finished backup");
    }

    private Optional<Finished> finished(String id) throws IOException {
        Backup backup = backup(id, header(id));
        return backup.manifest().map(manifest -> new Finished(backup, manifest));
    }

    /** Newest first. */
    public List<Entry> list() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String id : ids()) {
            // Some S3 servers keep listing an emptied prefix.
            if (exists(id, HEADER) || exists(id, Backup.MANIFEST)) {
                entries.add(entry(id));
            }
        }
        return entries;
    }

    private Entry entry(String id) throws IOException {
        try {
            Header header = header(id);
            return backup(id, header)
                    .manifest()
                    .map(manifest -> new Entry(
                            id,
                            manifest.state(),
                            manifest.operator(),
                            manifest.streams().size(),
                            manifest.bytes(),
                            note(manifest)))
                    .orElseGet(() -> new Entry(id, State.UNFINISHED, header.operator(), 0, 0, ""));
        } catch (AdminException e) {
            return new Entry(id, State.UNREADABLE, null, 0, 0, e.getMessage());
        }
    }

    private static String note(Manifest manifest) {
        if (!manifest.missing().isEmpty()) {
            return manifest.missing().size() + " missing";
        }
        return manifest.failedAccounts().isEmpty()
                ? ""
                : manifest.failedAccounts().size() + " of the accounts failed";
    }

    /** The manifest goes first, so a deletion that is cut off leaves an unfinished backup. */
    public void delete(String id) throws IOException {
        store.delete(id, Backup.MANIFEST);
        store.deleteGroup(id, HEADER);
    }

    /** Deletes the backups that {@link Retention} lets go. One that the store refuses to delete holds up no other. */
    public void prune(String operator, int keep, Consumer<String> say, Consumer<String> warn) throws IOException {
        for (String id : Retention.expired(list(), operator, keep)) {
            try {
                delete(id);
                say.accept("Deleted backup " + id);
            } catch (IOException e) {
                warn.accept("backup " + id + " cannot be deleted, and stays: " + AdminException.reason(e));
            }
        }
        if (store.keepsVersions()) {
            warn.accept(store + " keeps deleted backups as old versions; allow s3:ListBucketVersions and"
                    + " s3:DeleteObjectVersion, or let a lifecycle rule expire noncurrent versions");
        }
        if (store.keepsUploads()) {
            warn.accept(store + " may keep the parts of interrupted uploads; allow s3:ListBucketMultipartUploads and"
                    + " s3:AbortMultipartUpload, or let a lifecycle rule abort incomplete uploads");
        }
    }

    private List<String> ids() throws IOException {
        return store.groups().stream()
                .filter(ID.asMatchPredicate())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private boolean exists(String id, String name) throws IOException {
        try {
            store.read(id, name).close();
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private Header header(String id) throws IOException {
        Header header;
        try (InputStream in = store.read(id, HEADER)) {
            header = Json.MAPPER.readValue(in.readNBytes(MAX_HEADER_BYTES), Header.class);
        } catch (NoSuchFileException | JsonProcessingException | java.io.CharConversionException e) {
            header = null;
        }
        if (header == null || header.format() < 1 || header.keyId() == null) {
            throw new AdminException("backup " + id + " is damaged: its " + HEADER + " is missing or unreadable");
        }
        if (header.format() > FORMAT) {
            throw new AdminException(
                    "backup " + id + " has format " + header.format() + "; use a newer penstock-admin");
        }
        return header;
    }

    private Backup backup(String id, Header header) {
        BackupKey key = keys.stream()
                .filter(each -> each.id().equals(header.keyId()))
                .findFirst()
                .orElseThrow(() ->
                        new AdminException("backup %s was made with another key: it needs %s, and backup.key is %s"
                                .formatted(id, header.keyId(), keys.getFirst().id())));
        return new Backup(store, id, key, moved);
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
