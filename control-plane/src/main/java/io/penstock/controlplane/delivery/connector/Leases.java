package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Lease;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Renews, expires and hands out the workers' leases by the database's clock. Runs in a worker transaction. */
@ApplicationScoped
class Leases {
    private static final int MAX_WAITING_CONSIDERED = 5_000;
    private static final int MAX_TESTS_PER_HEARTBEAT = 8;
    private static final String LEASE_BEGAN = "now() - interval '" + Heartbeat.LEASE.toSeconds() + " seconds'";
    private static final String TEST_BEGAN = "now() - interval '" + ConnectionTests.MAX_WAIT.toSeconds() + " seconds'";

    /** A worker that was not seen since then has missed two heartbeats. */
    private static final String RECENTLY = "now() - interval '" + 3 * Heartbeat.INTERVAL.toSeconds() + " seconds'";

    /** The default region, {@code ?3}, also serves connectors whose region is no longer among {@code ?2}. */
    private static final String IN_REGION = "(case when c.region = any (?2) then c.region else ?3 end) = ?1";

    /** A worker is a NATS client, and knows a stream that has failed over by its first name. */
    private static final String WORKER_DEFINITION =
            "coalesce(cast(jsonb_set(cast(definition as jsonb), array['stream'], to_jsonb(first_stream)) as text), definition) as definition";

    private final Sql sql;
    private final Regions regions;

    Leases(Sql sql, Regions regions) {
        this.sql = sql;
        this.regions = regions;
    }

    /** A lease that account-service has to learn before the worker can use it. */
    record Unregistered(String account, String connector, Lease lease) {}

    private record Load(String worker, int maxRunners, List<String> accounts) {}

    /** Orders the region's heartbeats until the transaction ends. */
    void lock(String region) {
        sql.lock("connector-workers:" + region);
    }

    void leave(String worker) {
        sql.update("delete from connector_worker where id = ?", worker);
        sql.update("update connector set worker = null where worker = ?", worker);
    }

    /**
     * Renews the worker's leases and ends those of silent workers. When no heartbeat at all has arrived recently, the
     * outage may have been ours, so every worker gets a whole lease to call again.
     */
    void renew(String worker, String region, int maxRunners) {
        boolean graceOver =
                sql.one("""
                insert into connector_worker (id, region, max_runners, seen_at, heard_since)
                select ?, ?, ?, now(), coalesce(min(heard_since), now()) from connector_worker where seen_at > %s
                on conflict (id) do update set region = excluded.region, max_runners = excluded.max_runners,
                  seen_at = excluded.seen_at, heard_since = excluded.heard_since
                returning heard_since <= %s
                """.formatted(RECENTLY, LEASE_BEGAN), row -> row.getBoolean(1), worker, region, maxRunners);
        if (graceOver) {
            sql.list(
                            "select id from connector_worker c where " + IN_REGION + " and seen_at < " + LEASE_BEGAN,
                            Sql.TEXT,
                            inRegion(region))
                    .forEach(this::leave);
        }
    }

    /** Gives the worker its share of the waiting connectors. The others take theirs with their own heartbeats. */
    void assign(String worker, String region) {
        String waits = "worker is null and not paused and not account_stopped and start_after <= now()";
        List<Map.Entry<String, String>> waiting = sql.list(
                // The organisation with the fewest assigned connectors goes first.
                "select id, account_id from connector c where " + waits + " and " + IN_REGION
                        + " order by row_number() over (partition by org_id order by id)"
                        + " + (select count(worker) from connector held where held.org_id = c.org_id), id limit "
                        + MAX_WAITING_CONSIDERED,
                row -> Map.entry(row.getString(1), row.getString(2)),
                inRegion(region));
        if (waiting.isEmpty()) {
            return;
        }
        Placement placement = new Placement();
        sql.list(
                        "select id, max_runners, array(select account_id from connector where worker = w.id) from connector_worker w where region = ? and seen_at > "
                                + RECENTLY,
                        row -> new Load(row.getString(1), row.getInt(2), List.of((String[])
                                row.getArray(3).getArray())),
                        region)
                .forEach(load -> placement.add(load.worker(), load.maxRunners(), load.accounts()));
        List<String> taken = new ArrayList<>();
        for (Map.Entry<String, String> connector : waiting) {
            if (placement.place(connector.getValue(), worker).equals(Optional.of(worker))) {
                taken.add(connector.getKey());
            }
        }
        sql.update("update connector set worker = ? where id = any (?) and " + waits, worker, taken);
    }

    /** New leases first. Old ones are registered again, in case account-service was restored from a backup. */
    List<Unregistered> unregistered(String worker) {
        return sql.list("""
                select account_id, id, epoch, secrets, %s from connector where worker = ? and (registered_at is null
                  or registered_at < now() - case when state = 'RUNNING' then interval '30 minutes' else interval '1 minute' end)
                order by registered_at nulls first, row_number() over (partition by account_id order by id)
                """.formatted(WORKER_DEFINITION), row -> lease(row, worker, /* test= */ false), worker);
    }

    /** Takes the region's waiting tests. An organisation runs one at a time, so it cannot occupy all spare runners. */
    List<Unregistered> takeTests(String worker, String region) {
        sql.update("delete from connector_test where created_at < now() - interval '1 minute'");
        return sql.list(
                """
                with oldest as (
                  select distinct on (c.org_id) c.id, t.number, t.worker, c.secrets, c.definition
                  from connector_test t join connector c on c.id = t.connector_id
                  where t.message is null and t.created_at > %s and %s order by c.org_id, t.worker nulls last, t.number)
                update connector_test t set worker = ?4 from (select * from oldest where worker is null order by number limit %d) due
                where t.connector_id = due.id and t.number = due.number
                returning t.account_id, due.id, t.number, due.secrets, due.definition
                """.formatted(TEST_BEGAN, IN_REGION, MAX_TESTS_PER_HEARTBEAT),
                row -> lease(row, worker, /* test= */ true),
                inRegion(region, worker));
    }

    /** Notes whether account-service took the lease. If not, a later heartbeat tries again. */
    void settle(Unregistered one, boolean registered) {
        if (one.lease().test() && !registered) {
            sql.update(
                    "update connector_test set worker = null where connector_id = ? and number = ?",
                    one.connector(),
                    one.lease().epoch());
        } else if (!one.lease().test() && registered) {
            sql.update(
                    "update connector set registered_at = now() where id = ? and epoch = ?",
                    one.connector(),
                    one.lease().epoch());
        }
    }

    List<Assignment> assignments(String worker) {
        return sql.list(
                "select id, account_id, epoch, resets, since, " + WORKER_DEFINITION
                        + ", positions from connector where worker = ? and registered_at is not null order by id",
                row -> new Assignment(
                        row.getString(1),
                        row.getString(2),
                        row.getLong(3),
                        row.getInt(4),
                        Sql.instant(row, 5),
                        ConnectorRow.definition(row),
                        ConnectorRow.map(row, "positions")),
                worker);
    }

    private static Unregistered lease(ResultSet row, String worker, boolean test) throws SQLException {
        return new Unregistered(
                row.getString(1),
                row.getString(2),
                new Lease(
                        worker, test, row.getLong(3), ConnectorRow.map(row, "secrets"), ConnectorRow.definition(row)));
    }

    private Object[] inRegion(String region, Object... more) {
        return Stream.concat(
                        Stream.of(
                                region,
                                Regions.names(regions.all()),
                                regions.home(null).name()),
                        Stream.of(more))
                .toArray();
    }
}
