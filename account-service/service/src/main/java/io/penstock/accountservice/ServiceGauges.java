package io.penstock.accountservice;

import io.penstock.accountservice.sync.SystemConnection;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.observe.Audience;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Reports to the operator whether the nodes are reached and have the accounts' claims. */
@Singleton
class ServiceGauges implements GaugeSource {
    private static final String ACCOUNTS = "Accounts by whether the nodes have confirmed their claims.";

    private final SystemConnections system;
    private final Sql sql;

    private record Counts(long synced, long syncing, long failed, long changes) {}

    ServiceGauges(SystemConnections system, Sql sql) {
        this.system = system;
        this.sql = sql;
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
        Counts counts = Transaction.call(
                () -> sql.one("""
                        select count(*) filter (where synced_revision = revision),
                               count(*) filter (where synced_revision <> revision and last_error is null),
                               count(*) filter (where synced_revision <> revision and last_error is not null),
                               (select count(*) from account_service.client_change)
                        from account_service.account where state <> 'DELETED'
                        """, row -> new Counts(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4))));
        gauges.add("penstock_accounts", ACCOUNTS, counts.synced(), "sync", "synced");
        gauges.add("penstock_accounts", ACCOUNTS, counts.syncing(), "sync", "syncing");
        gauges.add("penstock_accounts", ACCOUNTS, counts.failed(), "sync", "failed");
        gauges.add(
                "penstock_client_changes_waiting",
                "Changes by NATS clients that the control plane has not put into the audit log.",
                counts.changes());
    }
}
