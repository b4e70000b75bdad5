package io.penstock.billing.catalog;

import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** Shows a refused edit. The check stays up, because the service works on with the previous catalogue. */
@Readiness
@Singleton
class CatalogHealth implements HealthCheck, GaugeSource {
    private final Catalog catalog;

    CatalogHealth(Catalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("catalog").up();
        catalog.refusal().ifPresent(refusal -> response.withData("refused_edit", refusal));
        return response.build();
    }

    @Override
    public String name() {
        return "catalog";
    }

    @Override
    public void read(Gauges gauges) {
        gauges.add(
                "penstock_catalog_edit_refused",
                "Whether the catalogue file holds an edit that was refused.",
                catalog.refusal().isPresent() ? 1 : 0);
    }
}
