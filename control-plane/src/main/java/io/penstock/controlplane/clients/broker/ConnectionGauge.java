package io.penstock.controlplane.clients.broker;

import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import jakarta.inject.Singleton;

/** Reports to the operator how many connections this process holds to the nodes. */
@Singleton
class ConnectionGauge implements GaugeSource {
    private final NatsBroker broker;

    ConnectionGauge(NatsBroker broker) {
        this.broker = broker;
    }

    @Override
    public String name() {
        return "broker";
    }

    @Override
    public void read(Gauges gauges) {
        gauges.add("penstock_management_connections", "Connections to tenants' accounts.", broker.openConnections());
    }
}
