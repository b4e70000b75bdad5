package io.penstock.localstack.home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Where a stack keeps its things.
 *
 * <pre>
 * HOME/state.json        what was started, with pids and ports
 * HOME/state.lock        locked while a command changes state.json
 *      secrets.json      passwords and keys made at the first start (0600)
 *      plans.yaml        the plan catalogue, copied at the first start
 *      admin.properties  the settings of penstock-admin for this stack (0600)
 *      published.json    only in a trial: its addresses outside the container
 *      logs/NAME.log     one log a service
 *      data/NAME/        what survives down and up
 *      cache/            unpacked PostgreSQL, Keycloak's folder
 * </pre>
 */
public record StackHome(Path root) {
    public static StackHome at(Path path) {
        return new StackHome(path.toAbsolutePath().normalize());
    }

    /** The folder named on the command line, else PENSTOCK_HOME, else {@code .penstock} in the checkout. */
    public static StackHome choose(Path named) {
        if (named != null) {
            return at(named);
        }
        String variable = System.getenv("PENSTOCK_HOME");
        return variable != null && !variable.isBlank()
                ? at(Path.of(variable))
                : at(Programs.launchedFrom().resolve(".penstock"));
    }

    /** A command line for this home that the user can paste into a shell. */
    public String command(String arguments) {
        String command = Programs.COMMAND + " " + arguments;
        // PENSTOCK_HOME may have been set for one command only, so only a checkout's own home goes unnamed.
        if (root.endsWith(".penstock") && System.getenv("PENSTOCK_HOME") == null && equals(choose(null))) {
            return command;
        }
        String path = root.toString();
        return command + " --home " + (path.matches("[\\w./-]+") ? path : "'" + path.replace("'", "'\\''") + "'");
    }

    public Path state() {
        return root.resolve("state.json");
    }

    public Path secrets() {
        return root.resolve("secrets.json");
    }

    public Path adminSettings() {
        return root.resolve("admin.properties");
    }

    public Path published() {
        return root.resolve("published.json");
    }

    public Path catalog() {
        return root.resolve("plans.yaml");
    }

    public Path log(String service) {
        return root.resolve("logs").resolve(service + ".log");
    }

    public Path data(String service) {
        return create(root.resolve("data").resolve(service));
    }

    public Path cache() {
        return create(root.resolve("cache"));
    }

    /** Replaces a file with one that only its owner can read. */
    public static void writePrivate(Path file, String text) throws IOException {
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text);
    }

    /** Makes the folder and those above it. */
    public static Path create(Path folder) {
        try {
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new StackException("folder " + folder + " cannot be made: " + e.getMessage(), e);
        }
    }
}
