package io.penstock.jetstream.node.aside;

import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptItem.Kind;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.store.KeptStream;
import io.penstock.storage.store.QuarantineCause;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds, describes and deletes the kept folders of a store directory. It lists no folder of an open stream. Blocks, so
 * it runs on no loop.
 *
 * <pre>
 * streams[-n]/.quarantine/*       groups/GROUP/.quarantine/*
 * damaged/N                       all but its groups, such as a journal
 * damaged/N/groups/GROUP          the streams and the quarantine of a replica that was set aside
 * groups/GROUP                    the same while no open group uses it
 * </pre>
 */
final class FolderScan {
    private static final String DAMAGED = "damaged";
    private static final String GROUPS = "groups";

    /** Where a folder was found. */
    enum Place {
        SOLO_QUARANTINE(""),
        GROUP_QUARANTINE(""),
        DIVERGED_STREAM("its replica differed from the group's leader, and was fetched again"),
        UNUSED_STREAM("no open group uses it; check that the stream is served before you discard it"),
        EMPTY_GROUP("the folder of a group without streams"),
        SET_ASIDE("a damaged journal or other files that were set aside");

        private final String reason;

        Place(String reason) {
            this.reason = reason;
        }
    }

    /** @param group the folder of the closed group that it is in, or null */
    record Folder(Path path, Place place, Path group) {
        boolean isStream() {
            return place != Place.EMPTY_GROUP && place != Place.SET_ASIDE;
        }

        boolean replicated() {
            return place != Place.SOLO_QUARANTINE;
        }
    }

    private final Disk disk;
    private final Path store;
    private final StoreOptions options;

    FolderScan(Disk disk, Path store, StoreOptions options) {
        this.disk = disk;
        this.store = store;
        this.options = options;
    }

    /** @param unused tells by its name whether a folder under {@code groups} is kept as a whole */
    List<Folder> find(Predicate<String> unused) throws IOException {
        List<Folder> found = new ArrayList<>();
        for (Path solo : children(store)) {
            if (solo.getFileName().toString().matches("streams(-\\d+)?")) {
                add(found, KeptStream.quarantined(disk, solo), Place.SOLO_QUARANTINE, null);
            }
        }
        for (Path group : children(store.resolve(GROUPS))) {
            String name = group.getFileName().toString();
            if (name.startsWith(".")) {
                continue;
            }
            if (unused.test(name)) {
                addGroup(found, group, Place.UNUSED_STREAM);
            } else {
                add(found, KeptStream.quarantined(disk, group), Place.GROUP_QUARANTINE, null);
            }
        }
        for (Path numbered : children(store.resolve(DAMAGED))) {
            List<Path> groups = children(numbered.resolve(GROUPS));
            for (Path group : groups) {
                addGroup(found, group, Place.DIVERGED_STREAM);
            }
            if (groups.isEmpty() || !besideGroups(numbered).isEmpty()) {
                found.add(new Folder(numbered, Place.SET_ASIDE, null));
            }
        }
        return found;
    }

    private void addGroup(List<Folder> found, Path group, Place place) throws IOException {
        int before = found.size();
        add(found, KeptStream.streams(disk, group), place, group);
        add(found, KeptStream.quarantined(disk, group), Place.GROUP_QUARANTINE, group);
        if (found.size() == before) {
            found.add(new Folder(group, Place.EMPTY_GROUP, group));
        }
    }

    private static void add(List<Folder> found, List<Path> paths, Place place, Path group) {
        paths.forEach(path -> found.add(new Folder(path, place, group)));
    }

    private List<Path> children(Path directory) throws IOException {
        return disk.list(directory).stream().map(directory::resolve).toList();
    }

    private List<Path> besideGroups(Path numbered) throws IOException {
        return children(numbered).stream()
                .filter(path -> !path.endsWith(GROUPS))
                .toList();
    }

    KeptItem describe(Folder folder) throws IOException {
        Path path = folder.path();
        String key = store.relativize(path).toString();
        if (!folder.isStream()) {
            long bytes = bytes(folder.place() == Place.SET_ASIDE ? besideGroups(path) : List.of(path));
            String id = ItemIds.of("files", key);
            return new KeptItem(id, Kind.FILES, "", "", folder.place().reason, -1, bytes, path.toString(), false);
        }
        KeptStream.Summary stream = KeptStream.summary(disk, path, options);
        QuarantineCause cause = KeptStream.isQuarantined(path) ? QuarantineCause.of(path) : null;
        boolean diverged = cause == QuarantineCause.DIVERGED || folder.place() == Place.DIVERGED_STREAM;
        boolean onlyCopy = cause == null ? diverged : cause.mayBeOnlyCopy(folder.replicated());
        // A path may be used again, and a repeated request must not reach the later folder.
        return new KeptItem(
                ItemIds.of(diverged ? "diverged" : "files", key + "/" + stream.lastTimestamp()),
                diverged ? Kind.DIVERGED_COPY : Kind.FILES,
                stream.account(),
                stream.stream(),
                cause == null ? folder.place().reason : cause.text(),
                stream.messages(),
                bytes(List.of(path)),
                path.toString(),
                onlyCopy && stream.hasSegments());
    }

    /** Files that cannot be opened count as empty. */
    private long bytes(List<Path> paths) throws IOException {
        long sum = 0;
        for (Path path : paths) {
            sum += isFolder(path) ? bytes(children(path)) : size(path);
        }
        return sum;
    }

    private long size(Path file) {
        try (DiskFile opened = disk.openRead(file)) {
            return opened.size();
        } catch (IOException e) {
            return 0;
        }
    }

    /** A symbolic link is never followed, since it may lead to data in use. */
    private boolean isFolder(Path path) {
        return disk.isDirectory(path) && !Files.isSymbolicLink(path);
    }

    /** Deletes a folder, and what is left of its group and of {@code damaged/N} once that has no other item. */
    void delete(Folder folder) throws IOException {
        if (folder.place() == Place.SET_ASIDE) {
            for (Path path : besideGroups(folder.path())) {
                deleteDurably(path);
            }
        } else if (folder.isStream()) {
            deleteDurably(folder.path());
        }
        Path group = folder.group();
        if (group != null
                && KeptStream.streams(disk, group).isEmpty()
                && KeptStream.quarantined(disk, group).isEmpty()) {
            deleteDurably(group);
        }
        if (folder.path().startsWith(store.resolve(DAMAGED))) {
            Path numbered = store.resolve(store.relativize(folder.path()).subpath(0, 2));
            if (children(numbered.resolve(GROUPS)).isEmpty()
                    && besideGroups(numbered).isEmpty()) {
                deleteDurably(numbered);
            }
        }
    }

    /** Deletes what interrupted copies and deletions have left in a closed group. It has no owner's name. */
    void deleteTemporary(Path group) throws IOException {
        for (Path path : KeptStream.temporary(group)) {
            deleteDurably(path);
        }
    }

    private void deleteDurably(Path path) throws IOException {
        if (disk.exists(path) || Files.isSymbolicLink(path)) {
            deleteTree(path);
            disk.forceDirectory(path.getParent());
        }
    }

    private void deleteTree(Path path) throws IOException {
        if (isFolder(path)) {
            for (Path child : children(path)) {
                deleteTree(child);
            }
            if (!disk.exists(path)) {
                return;
            }
        }
        disk.delete(path);
    }
}
