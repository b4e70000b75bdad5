package io.penstock.controlplane.olddata;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;

/** Tells the broker of the holds that 0.6.0 placed. It repeats, because that release runs beside this one during a roll. */
@ApplicationScoped
public class UnclaimedHolds {
    private final Tenancy tenancy;
    private final Pool pool;
    private final Sql sql;

    UnclaimedHolds(Tenancy tenancy, Pool pool, Sql sql) {
        this.tenancy = tenancy;
        this.pool = pool;
        this.sql = sql;
    }

    @Scheduled(every = "1m", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    public void round() {
        tenancy.worker(() -> sql.list("select id from organization where held_since is not null", Sql.TEXT))
                .forEach(org -> tenancy.runAs(org, scope -> {
                    pool.restrict(scope);
                    return null;
                }));
    }
}
