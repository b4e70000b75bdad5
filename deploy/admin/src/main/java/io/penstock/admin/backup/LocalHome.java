package io.penstock.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.FileSet;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.store.DurableFiles;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.SettingsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The home of a local stack. Its backup also holds its secrets, ports and plans, and its restore starts it. */
record LocalHome(Path root) {
    private static final String STATE = "state.json";
    private static final String TOKEN = "token.json";

    /** Exists while a restore is unfinished, and holds the backup's id. */
    private static final String MARK = ".restoring";

    Path wrappingKey() {
        return root.resolve("data/account-service/kek");
    }

    void requireStarted() {
        if (!Files.exists(root.resolve(SettingsOptions.HOME_FILE))) {
            throw new AdminException("no stack of this release has run in " + root + ". Start it with: penstock up");
        }
    }

    Manifest.Part save(Backup backup) throws IOException {
        ObjectNode state = (ObjectNode) Json.MAPPER.readTree(root.resolve(STATE).toFile());
        state.putObject("services");
        return backup.write("home", out -> {
            FileSet.add(out, STATE, Json.bytes(state));
            for (String name : List.of("secrets.json", "plans.yaml")) {
                FileSet.add(out, name, Files.readAllBytes(root.resolve(name)));
            }
            if (Files.exists(root.resolve(TOKEN))) {
                FileSet.add(out, TOKEN, Files.readAllBytes(root.resolve(TOKEN)));
            }
        });
    }

    /** Refuses a home that holds anything but a cache, logs, or an unfinished restore of this backup. */
    void checkEmpty(String backup) throws IOException {
        if (!Files.exists(root) || isRestoring(backup)) {
            return;
        }
        try (Stream<Path> entries = Files.list(root)) {
            if (entries.anyMatch(entry -> !entry.endsWith("cache") && !entry.endsWith("logs"))) {
                throw new AdminException(root + " is not empty. A restore overwrites nothing; name another --home.");
            }
        }
    }

    private boolean isRestoring(String backup) throws IOException {
        Path mark = root.resolve(MARK);
        return Files.exists(mark) && Files.readString(mark).equals(backup);
    }

    /** Writes the home's own files, unless an earlier attempt has started its database with them. */
    void prepare(Catalog.Finished source, Path wrappingKey) throws IOException {
        if (Files.exists(root.resolve(SettingsOptions.HOME_FILE))) {
            return;
        }
        DurableFiles.createFolder(root);
        DurableFiles.write(root.resolve(MARK), source.backup().id().getBytes(UTF_8));
        new FileSet(source.backup(), source.manifest().home()).extract(root);
        DurableFiles.createFolder(wrappingKey().getParent());
        DurableFiles.write(wrappingKey(), Files.readAllBytes(wrappingKey));
    }

    static String launcher() {
        String launcher = System.getProperty("penstock.launcher");
        if (launcher == null) {
            throw new AdminException(
                    "a restore into a local stack starts it, so run it as: penstock admin backup restore");
        }
        return launcher;
    }

    void up(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher(), "up", "--home", root.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        // The services need neither the backups' key nor the store's credentials.
        builder.environment().keySet().removeIf(name -> name.startsWith("PENSTOCK_ADMIN_"));
        try {
            if (builder.start().waitFor() != 0) {
                throw new AdminException("the stack did not start. Remove the cause, and run this restore again.");
            }
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }

    void finish() throws IOException {
        Files.deleteIfExists(root.resolve(MARK));
    }
}
