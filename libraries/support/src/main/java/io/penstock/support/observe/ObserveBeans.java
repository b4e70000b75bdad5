package io.penstock.support.observe;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quarkus.arc.DefaultBean;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** The beans of this package that are not its classes. */
@Singleton
final class ObserveBeans {
    /** Quarkus adds it to the {@code MeterRegistry} that beans get. It shares nothing with the metrics that tenants read. */
    @Produces
    @Singleton
    PrometheusMeterRegistry registry() {
        return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    }

    @Produces
    @DefaultBean
    Audience audience() {
        return Audience.PUBLIC;
    }
}
