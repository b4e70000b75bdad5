package io.penstock.server.config;

import io.penstock.awsrole.AwsRole;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

/**
 * {@code jetstream.archive}.
 *
 * @param place where archived streams keep their objects; null for the default
 * @param grace how long replaced and deleted objects stay
 * @param adopt the ids of the refusals that the operator overrides
 */
public record ArchiveSettings(Place place, Duration grace, List<String> adopt) {
    public static final ArchiveSettings DEFAULT = new ArchiveSettings(null, Duration.ofHours(24), List.of());

    /** A folder or a bucket. */
    public sealed interface Place {
        /** Identifies the place, without secrets. A reload cannot change it. */
        String location();
    }

    public record Folder(Path directory) implements Place {
        @Override
        public String location() {
            return directory.toString();
        }
    }

    /**
     * @param endpoint without a trailing slash
     * @param prefix empty, or ends with a slash
     * @param sessionToken empty for none
     * @param role null if the keys are set
     * @param authorities empty for those of the Java runtime
     */
    public record Bucket(
            URI endpoint,
            String name,
            String prefix,
            String region,
            String accessKey,
            String secretKey,
            String sessionToken,
            AwsRole role,
            List<X509Certificate> authorities)
            implements Place {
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
