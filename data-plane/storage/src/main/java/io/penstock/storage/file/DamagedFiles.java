package io.penstock.storage.file;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Damaged indexes and manifests that the next checkpoint of their store writes again. Any thread. */
public final class DamagedFiles {
    private final Map<Path, Set<Path>> byDirectory = new ConcurrentHashMap<>();

    public void add(Path file) {
        byDirectory.compute(file.getParent(), (_, known) -> {
            Set<Path> files = known == null ? new HashSet<>() : known;
            files.add(file);
            return files;
        });
    }

    boolean anyIn(Path directory) {
        return byDirectory.containsKey(directory);
    }

    Set<Path> take(Path directory) {
        Set<Path> files = byDirectory.remove(directory);
        return files == null ? Set.of() : files;
    }
}
