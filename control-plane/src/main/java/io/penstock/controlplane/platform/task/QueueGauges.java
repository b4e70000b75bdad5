package io.penstock.controlplane.platform.task;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.observe.GaugeSource;
import io.penstock.support.observe.Gauges;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Reports the length and delay of the queues of background work to the operator. */
@Singleton
class QueueGauges implements GaugeSource {
    /** {@code rows} is a table with a condition; {@code failing} a condition; {@code since} when an item became due. */
    private record Queue(String name, String rows, String failing, String since) {
        String query() {
            return "select count(*), count(*) filter (where %s), greatest(0, extract(epoch from now() - min(%s))) from %s"
                    .formatted(failing, since, rows);
        }
    }

    private static final List<Queue> QUEUES = List.of(
            new Queue("account_sync", "sync_task", "attempts > 0", "queued_at"),
            new Queue("sign_up", "bootstrap where state <> 'ready'", "state = 'failed'", "due_at"),
            new Queue("due_tasks", "due_task where due_at <= now() or attempts > 0", "attempts > 0", "due_at"),
            new Queue("samples", "sample_task where next_at <= now() or failures > 0", "failures > 0", "next_at"),
            new Queue("alert_deliveries", "alert_delivery where state = 'PENDING'", "error is not null", "due_at"));

    /** Without billing, nothing is ever taken from it. */
    private static final Queue DIRECTORY =
            new Queue("billing_directory", "directory_task where due_at is not null", "attempts > 1", "due_at");

    private final List<Queue> queues;
    private final Tenancy tenancy;
    private final Sql sql;

    private record Backlog(String queue, long items, long failing, double delaySeconds) {}

    QueueGauges(Tenancy tenancy, Sql sql, @ConfigProperty(name = "penstock.billing.url") Optional<String> billing) {
        this.queues = Stream.concat(QUEUES.stream(), billing.map(_ -> DIRECTORY).stream())
                .toList();
        this.tenancy = tenancy;
        this.sql = sql;
    }

    @Override
    public String name() {
        return "database";
    }

    @Override
    public void read(Gauges gauges) {
        List<Backlog> rows = tenancy.worker(() -> queues.stream()
                .map(queue -> sql.one(
                        queue.query(),
                        row -> new Backlog(queue.name(), row.getLong(1), row.getLong(2), row.getDouble(3))))
                .toList());
        rows.forEach(row -> gauges.queue(row.queue(), row.items(), row.failing(), row.delaySeconds()));
    }
}
