package io.penstock.accountservice;

import io.penstock.accountservice.sync.Reconciler;
import io.penstock.accountservice.sync.SystemConnection;
import io.penstock.accountservice.sync.SystemConnections;
import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Tells whether the nodes are reached. Never down for it: without them the service still keeps and issues. */
@Readiness
@ApplicationScoped
class BrokerHealth implements HealthCheck {
    private final SystemConnections system;
    private final Reconciler reconciler;

    BrokerHealth(SystemConnections system, Reconciler reconciler) {
        this.system = system;
        this.reconciler = reconciler;
    }

    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named("broker")
                .up()
                .withData("connected", !system.connected().isEmpty())
                .withData(
                        "nodes",
                        system.connected().stream()
                                .mapToInt(SystemConnection::nodes)
                                .sum())
                .withData(
                        "regions_away", system.all().size() - system.connected().size())
                .withData("repairs", reconciler.repairs())
                .build();
    }
}
