package io.penstock.accountservice;

import io.penstock.accountservice.sync.SystemConnection;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.observe.Audience;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;

/** Reports to the operator whether the nodes are reached and have the accounts' claims. */
@Singleton
class ServiceGauges implements GaugeSource {
    private static final String ACCOUNTS = "Accounts by whether the nodes have confirmed their claims.";

    private final SystemConnections system;
    private final EntityManager database;

    ServiceGauges(SystemConnections system, EntityManager database) {
        this.system = system;
        this.database = database;
    }

    @Produces
    static Audience audience() {
        return Audience.INTERNAL;
    }

    @Override
    public String name() {
        return "database";
    }

    @Override
    public void read(Gauges gauges) {
        for (SystemConnection region : system.all()) {
            gauges.add(
                    "penstock_broker_connected",
                    "Whether the service is connected to a node of the region.",
                    region.isConnected() ? 1 : 0,
                    "region",
                    region.region());
        }
        Object[] counts = QuarkusTransaction.requiringNew()
                .call(() -> (Object[]) database.createNativeQuery("""
                        select count(*) filter (where synced_revision = revision),
                               count(*) filter (where synced_revision <> revision and last_error is null),
                               count(*) filter (where synced_revision <> revision and last_error is not null),
                               (select count(*) from {h-schema}client_change)
                        from {h-schema}account where state <> 'DELETED'
                        """).getSingleResult());
        gauges.add("penstock_accounts", ACCOUNTS, (Number) counts[0], "sync", "synced");
        gauges.add("penstock_accounts", ACCOUNTS, (Number) counts[1], "sync", "syncing");
        gauges.add("penstock_accounts", ACCOUNTS, (Number) counts[2], "sync", "failed");
        gauges.add(
                "penstock_client_changes_waiting",
                "Changes by NATS clients that the control plane has not put into the audit log.",
                (Number) counts[3]);
    }
}
