package io.penstock.admin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.admin.backup.store.DurableFiles;
import io.penstock.admin.support.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Small files in one part, as JSON lines. */
public record FileSet(Backup backup, Manifest.Part part) {
    private static final Pattern PATH = Pattern.compile("[\\w-][\\w.-]*(/[\\w-][\\w.-]*)*");

    record Entry(String path, byte[] content) {}

    private interface Visitor {
        void visit(Entry entry) throws IOException;
    }

    /** @param path relative, with slashes */
    public static void add(OutputStream out, String path, byte[] content) throws IOException {
        out.write(Json.bytes(new Entry(checked(path), content)));
        out.write('\n');
    }

    private static String checked(String path) throws IOException {
        if (!PATH.matcher(path).matches()) {
            throw new IOException("a backup cannot hold a file named \"" + path + "\"");
        }
        return path;
    }

    /** A file of the folder that {@link #extract} would not have written, or would change. */
    public Optional<Path> foreignFileIn(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return Optional.empty();
        }
        Set<Path> foreign = new TreeSet<>();
        try (Stream<Path> files = Files.walk(folder, java.nio.file.FileVisitOption.FOLLOW_LINKS)) {
            files.filter(file -> !Files.isDirectory(file) && !file.toString().endsWith(DurableFiles.PARTIAL))
                    .forEach(foreign::add);
        }
        each(entry -> {
            Path file = folder.resolve(entry.path());
            if (foreign.contains(file) && Arrays.equals(Files.readAllBytes(file), entry.content())) {
                foreign.remove(file);
            }
        });
        return foreign.stream().findFirst();
    }

    /** The files get the folder's owner, so that root can restore them for a service's user. */
    public void extract(Path folder) throws IOException {
        DurableFiles.createFolder(folder);
        java.nio.file.attribute.UserPrincipal owner = Files.getOwner(folder);
        each(entry -> {
            Path file = folder.resolve(entry.path());
            DurableFiles.createFolder(file.getParent());
            DurableFiles.write(file, entry.content());
            for (Path made : List.of(file, file.getParent())) {
                if (!Files.getOwner(made).equals(owner)) {
                    Files.setOwner(made, owner);
                }
            }
        });
    }

    private void each(Visitor visitor) throws IOException {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(backup.read(part), UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Entry entry = Json.MAPPER.readValue(line, Entry.class);
                visitor.visit(new Entry(checked(entry.path()), entry.content()));
            }
        }
    }
}
