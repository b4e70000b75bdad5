package io.penstock.broker.tls;

import io.penstock.protocol.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens PEM files. Every failure is an {@link IllegalArgumentException} that names the file. */
public final class PemFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PemFiles.class);

    private PemFiles() {}

    /** The readable certificates of a bundle of authorities; at least one. */
    public static List<X509Certificate> authorities(Path file) {
        return read(file).authorities();
    }

    static Pem read(Path file) {
        String text = text(file);
        try {
            return Pem.of(file.toString(), text);
        } catch (IllegalArgumentException e) {
            // A file stays usable if its damage is only in a joined block.
            Pem rest = Pem.withoutJoinedBlocks(file.toString(), text);
            LOG.warn("{}; blocks that begin on the line of another's END are ignored", e.getMessage());
            return rest;
        }
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("open " + file + ": no such file or directory", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException("open " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IllegalArgumentException("read " + file + ": " + e.getMessage(), e);
        }
    }
}
