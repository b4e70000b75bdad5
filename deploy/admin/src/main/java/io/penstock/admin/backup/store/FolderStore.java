package io.penstock.admin.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A folder with one subfolder for each group. */
public final class FolderStore implements Store {
    private final Path root;

    public FolderStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public void write(String group, String name, Content content) throws IOException {
        Path folder = root.resolve(group);
        if (!Files.isDirectory(folder)) {
            DurableFiles.createFolder(folder);
        }
        DurableFiles.write(folder.resolve(name), content);
    }

    @Override
    public InputStream read(String group, String name) throws IOException {
        return Files.newInputStream(root.resolve(group).resolve(name));
    }

    @Override
    public List<String> groups() throws IOException {
        return entries(root).stream()
                .filter(Files::isDirectory)
                .map(folder -> folder.getFileName().toString())
                .toList();
    }

    @Override
    public void delete(String group, String name) throws IOException {
        Files.deleteIfExists(root.resolve(group).resolve(name));
    }

    @Override
    public void deleteGroup(String group, String last) throws IOException {
        Path folder = root.resolve(group);
        if (!Files.exists(folder)) {
            return;
        }
        for (Path file : entries(folder)) {
            if (!file.endsWith(last)) {
                Files.delete(file);
            }
        }
        delete(group, last);
        Files.delete(folder);
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
