package io.penstock.admin.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the authorities that the installation's own servers are checked against. */
public final class Trust {
    private Trust() {}

    /** Empty for the JVM's authorities. */
    public static Optional<Path> caFile(Settings settings) {
        Optional<Path> file = settings.path("ca-file")
                .or(() -> settings.path("tls.ca-file"))
                .or(() -> settings.environment("PENSTOCK_TLS_CA_FILE").map(Path::of));
        if (file.isPresent() && !Files.isReadable(file.get())) {
            throw new AdminException("the CA file " + file.get() + " cannot be read");
        }
        return file;
    }
}
