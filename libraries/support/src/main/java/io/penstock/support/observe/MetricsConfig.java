package io.penstock.support.observe;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.OptionalInt;

/** The listener that serves only metrics. */
@ConfigMapping(prefix = "penstock.metrics")
public interface MetricsConfig {
    /** Without a port there is no such listener. 0 takes a free one, which the log names. */
    OptionalInt port();

    @WithDefault("${quarkus.http.host:127.0.0.1}")
    String host();

    /** Whether to use the service's default certificate, if it has one. */
    @WithDefault("true")
    boolean tls();
}
