package io.penstock.controlplane.delivery.connector;

import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Tells the alert rules whether this installation should have connector workers. */
@Singleton
class EnabledGauge implements GaugeSource {
    private final boolean enabled;

    EnabledGauge(@ConfigProperty(name = "penstock.statement.connectors-secret") Optional<String> secret) {
        this.enabled = secret.isPresent();
    }

    @Override
    public String name() {
        return "connectors";
    }

    @Override
    public void read(Gauges gauges) {
        gauges.add("penstock_connectors_enabled", "1 if tenants can create connectors.", enabled ? 1 : 0);
    }
}
