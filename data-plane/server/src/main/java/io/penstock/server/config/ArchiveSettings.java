package io.penstock.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/** {@code jetstream.archive}: where archived streams keep their objects. */
public sealed interface ArchiveSettings {
    /** Identifies the place, without secrets. A reload cannot change it. */
    String location();

    record Folder(Path directory) implements ArchiveSettings {
        @Override
        public String location() {
            return directory.toString();
        }
    }

    /**
     * @param endpoint without a trailing slash
     * @param prefix empty, or ends with a slash
     * @param sessionToken empty for none
     * @param authorities empty for those of the Java runtime
     */
    record Bucket(
            URI endpoint,
            String name,
            String prefix,
            String region,
            String accessKey,
            String secretKey,
            String sessionToken,
            List<X509Certificate> authorities)
            implements ArchiveSettings {
        @Override
        public String location() {
            return endpoint + "/" + name + "/" + prefix;
        }

        @Override
        public String toString() {
            return location();
        }
    }
}
