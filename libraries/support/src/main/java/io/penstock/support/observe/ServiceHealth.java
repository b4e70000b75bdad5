package io.penstock.support.observe;

import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The service's health checks, for the metrics listener and as a gauge. The checks block. */
@Singleton
final class ServiceHealth implements GaugeSource {
    private final SmallRyeHealthReporter checks;
    private final String version;

    /** The metrics listener opens before the service's own. */
    private volatile boolean listening;

    ServiceHealth(SmallRyeHealthReporter checks, @ConfigProperty(name = "quarkus.application.version") String version) {
        this.checks = checks;
        this.version = version;
    }

    void listensForHttp(@ObservesAsync HttpServerStart event) {
        listening = true;
    }

    void listensForHttps(@ObservesAsync HttpsServerStart event) {
        listening = true;
    }

    boolean live() {
        return !checks.getLiveness().isDown();
    }

    boolean ready() {
        return listening && !checks.getReadiness().isDown();
    }

    @Override
    public String name() {
        return "health";
    }

    @Override
    public void read(Gauges gauges) {
        gauges.add("penstock_service_version", "Always 1; the label has the version.", 1, "version", version);
        gauges.add("penstock_service_ready", "Whether all readiness checks are up.", ready() ? 1 : 0);
    }
}
