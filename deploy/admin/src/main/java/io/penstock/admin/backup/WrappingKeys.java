package io.penstock.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.support.AdminException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Recognises account-service's wrapping key. A backup holds only its fingerprint. */
final class WrappingKeys {
    static final String SETTING = "keystore.kek-file";

    private WrappingKeys() {}

    /** One for each key of the file. */
    static List<String> fingerprints(Optional<Path> file) throws IOException {
        if (file.isEmpty()) {
            return List.of();
        }
        return new String(Files.readAllBytes(file.get()), UTF_8)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> BackupKey.fingerprint(line.getBytes(UTF_8)))
                .toList();
    }

    /** Without fingerprints on both sides nothing can be checked. */
    static void check(Optional<Path> file, Manifest manifest) throws IOException {
        List<String> given = fingerprints(file);
        if (file.isPresent()
                && !manifest.wrappingKeys().isEmpty()
                && Collections.disjoint(given, manifest.wrappingKeys())) {
            throw new AdminException(file.get() + " is not the wrapping key that account-service had at this backup");
        }
    }
}
