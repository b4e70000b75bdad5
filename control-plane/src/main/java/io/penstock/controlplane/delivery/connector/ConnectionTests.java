package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.TestRequest;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.ConnectorTest;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Queues a connection test for the workers and waits for its result, which any replica may receive. */
@ApplicationScoped
class ConnectionTests {
    static final int MAX_PER_MINUTE = 6;

    static final Duration MAX_WAIT = Heartbeat.INTERVAL.multipliedBy(2).plus(TestRequest.MAX_DURATION);
    private static final Duration POLL = Duration.ofMillis(250);

    private final AccountAccess access;
    private final Tenancy tenancy;
    private final Regions regions;
    private final Sql sql;
    private final Audit audit;
    private final Clock clock;

    ConnectionTests(AccountAccess access, Tenancy tenancy, Regions regions, Sql sql, Audit audit, Clock clock) {
        this.access = access;
        this.tenancy = tenancy;
        this.regions = regions;
        this.sql = sql;
        this.audit = audit;
        this.clock = clock;
    }

    private record Queued(String orgId, long number) {}

    ConnectorTest run(ConnectorRow row) {
        Optional<Queued> queued = access.require(row.account(), (scope, _) -> queue(scope, row));
        if (queued.isEmpty()) {
            return new ConnectorTest(
                    false, Cause.INTERNAL, "No connector worker is running, so nothing was tested. Try again later.");
        }
        Instant deadline = clock.instant().plus(MAX_WAIT);
        while (clock.instant().isBefore(deadline) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
            Optional<ConnectorTest> result = tenancy.runAs(
                    queued.get().orgId(),
                    _ -> sql.first(
                            "select cause, message from connector_test where connector_id = ? and number = ? and message is not null",
                            test -> new ConnectorTest(
                                    ConnectorRow.cause(test) == null,
                                    ConnectorRow.cause(test),
                                    test.getString("message")),
                            row.id(),
                            queued.get().number()));
            if (result.isPresent()) {
                return result.get();
            }
        }
        return new ConnectorTest(false, Cause.INTERNAL, "The connector worker did not answer in time. Try again.");
    }

    /** Empty if the region has no worker. */
    private Optional<Queued> queue(Scope scope, ConnectorRow row) {
        if (!sql.exists(
                "select 1 from connector_worker where region = ? and seen_at > now() - ? * interval '1 second'",
                regions.home(row.region()).name(),
                Heartbeat.LEASE.toSeconds())) {
            return Optional.empty();
        }
        sql.lock("connector-tests:" + row.account());
        List<Long> recent = sql.list(
                "select number from connector_test where org_id = ? and account_id = ? and created_at > now() - interval '1 minute' order by number",
                Sql.LONG,
                scope.orgId(),
                row.account());
        if (recent.size() >= MAX_PER_MINUTE) {
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "An account can run " + MAX_PER_MINUTE
                                    + " connection tests a minute. Try again in a minute.")
                    .header("Retry-After", "60");
        }
        long number = Math.max(clock.millis(), recent.isEmpty() ? 0 : recent.getLast() + 1);
        sql.update(
                "insert into connector_test (connector_id, number, org_id, account_id) values (?, ?, ?, ?)",
                row.id(),
                number,
                scope.orgId(),
                row.account());
        audit.success(
                scope,
                "connector.tested",
                row.path(),
                Map.of("name", row.settings().name()));
        return Optional.of(new Queued(scope.orgId(), number));
    }
}
