package io.penstock.server;

import io.penstock.server.config.JetStreamSettings;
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
        Path existing = directory(settings).toAbsolutePath();
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return Files.isDirectory(existing) ? null : "storage directory is not a directory: " + existing;
    }
}
