package io.penstock.support.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/** Notices changes of the files that the settings below {@code quarkus.tls.key-store} name. Not thread-safe. */
final class KeyStoreFiles {
    /** An environment variable has other separators. */
    private static final Pattern SETTING = Pattern.compile("(?i)quarkus.tls.key.store.*[._](cert|key|path)");

    private final List<Path> files;
    private List<ByteBuffer> seen = List.of();

    KeyStoreFiles(Config config) {
        files = StreamSupport.stream(config.getPropertyNames().spliterator(), false)
                .filter(SETTING.asMatchPredicate())
                .flatMap(name -> config.getOptionalValue(name, String.class).stream())
                .map(Path::of)
                .distinct()
                .toList();
    }

    /** False only if all files are as they were at the last call. */
    boolean mayHaveChanged() {
        List<ByteBuffer> before = seen;
        seen = new ArrayList<>();
        try {
            for (Path file : files) {
                seen.add(ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        } catch (IOException _) {
            return true;
        }
        return files.isEmpty() || !seen.equals(before);
    }
}
