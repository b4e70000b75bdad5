package io.penstock.server;

import io.penstock.server.config.JetStreamSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where JetStream keeps its files. */
final class StoreLocation {
    private StoreLocation() {}

    /** The configured directory, or the default one. */
    static Path parent(JetStreamSettings settings) {
        return settings.storeDirectory() == null
                ? Path.of(System.getProperty("java.io.tmpdir"), "nats")
                : settings.storeDirectory();
    }

    static Path directory(JetStreamSettings settings) {
        return parent(settings).resolve("jetstream");
    }

    /** Why there can be no store at this place, or null. Changes nothing. */
    static String problem(JetStreamSettings settings) {
        Path existing = nearestExisting(settings);
        return Files.isDirectory(existing) ? null : "storage directory is not a directory: " + existing;
    }

    /** Also checks this user's permission. A check of the configuration does not, since another user may run it. */
    static String problemAtStart(JetStreamSettings settings) {
        String problem = problem(settings);
        Path existing = nearestExisting(settings);
        if (problem != null || !isDenied(existing)) {
            return problem;
        }
        return "storage directory is not writable: user " + user() + " may not write to " + existing
                + "; change its owner, or run as its owner (docker run --user)";
    }

    private static boolean isDenied(Path directory) {
        try {
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE, AccessMode.EXECUTE);
            return false;
        } catch (IOException e) {
            // The store itself reports other failures, such as a read-only disk.
            return e instanceof AccessDeniedException;
        }
    }

    private static Path nearestExisting(JetStreamSettings settings) {
        Path existing = directory(settings).toAbsolutePath();
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing;
    }

    /** Prefers the user's number, because a container's user has no name on the host. */
    private static String user() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").toString();
        } catch (IOException | UnsupportedOperationException _) {
            return System.getProperty("user.name");
        }
    }
}
