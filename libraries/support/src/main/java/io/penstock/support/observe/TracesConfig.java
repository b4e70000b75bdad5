package io.penstock.support.observe;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where traces go. */
@ConfigMapping(prefix = "penstock.traces")
public interface TracesConfig {
    /** A receiver of OTLP over HTTP. Without one nothing is traced. */
    Optional<URI> endpoint();

    /** The share of requests that are traced, from 0 to 1. A calling service's decision takes precedence. */
    @WithDefault("1")
    double ratio();

    /** Headers for the receiver, each as {@code name=value}. */
    Optional<List<String>> headers();

    /** The authority of the receiver's certificate, if the JVM does not trust it. */
    Optional<Path> caFile();
}
