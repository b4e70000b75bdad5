package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.penstock.chaos.check.ScheduleCheck;
import io.penstock.chaos.check.ScheduleCheck.Job;
import io.penstock.chaos.check.ScheduleCheck.Outcome;
import io.penstock.chaos.check.ScheduleCheck.Run;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Schedules jobs on a work queue whose worker has no filter, and cancels some about when they are due. */
public final class DelayedJobs {
    private static final String STREAM = "DELAYED";
    private static final int NOT_PENDING = 19061;
    private static final int ATTEMPTS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration DRAIN = Duration.ofSeconds(90);

    /** By how many milliseconds cancellations precede their job's time, in turn. Those near 0 race with the firing. */
    private static final List<Integer> CANCEL_LEADS = List.of(8_000, 1_000, 150, 100, 50, 0, -500);

    private record Cancellation(Instant at, String job) {}

    private final ChaosCluster cluster;
    private final Violations violations;
    private final boolean trueTime;
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();
    private final Queue<Run> runs = new ConcurrentLinkedQueue<>();
    private final Routine publisher;
    private final Routine worker;
    private String inbox;

    // The publisher's thread owns these until it has stopped.
    private final Queue<Cancellation> cancellations = new PriorityQueue<>(Comparator.comparing(Cancellation::at));
    private int tooLate;

    /** @param trueTime whether the fault leaves the clocks alone */
    public DelayedJobs(ChaosCluster cluster, boolean trueTime, Violations violations) {
        this.cluster = cluster;
        this.trueTime = trueTime;
        this.violations = violations;
        this.publisher = new Routine("delayed-publisher", () -> cluster.connect("app"), PAUSE, this::publish);
        this.worker = new Routine("delayed-worker", () -> cluster.connect("app"), PAUSE.multipliedBy(2), this::pull);
    }

    public void prepare() throws IOException {
        try (Client client = cluster.connect("app")) {
            Api.require(client.nats(), "STREAM.CREATE." + STREAM, """
                    {"name":"%s","subjects":["delayed.>"],"retention":"workqueue","allow_msg_schedules":true,\
                    "num_replicas":%d,"duplicate_window":%d}""".formatted(
                            STREAM, cluster.nodes().size(), Workload.DUPLICATE_WINDOW.toNanos()));
            Api.require(client.nats(), "CONSUMER.CREATE." + STREAM + ".worker", """
                    {"stream_name":"%s","config":{"durable_name":"worker","ack_policy":"explicit","ack_wait":5000000000}}""".formatted(STREAM));
        }
    }

    public void start() {
        publisher.start();
        worker.start();
    }

    /** Jobs are due within 8 s. Every fourth gets a cancellation. */
    private void publish(Connection nats, int round) {
        String name = "job" + round;
        Instant due = Instant.now().plusMillis(round * 733L % 8_000);
        Headers schedule = new Headers().add("Nats-Schedule", "@at " + due).add("Nats-Schedule-Target", "delayed.run");
        jobs.put(name, new Job(due, Outcome.UNKNOWN));
        if (isAck(send(nats, "delayed.at." + name, schedule.add("Nats-Msg-Id", name), name))) {
            jobs.put(name, new Job(due, Outcome.SCHEDULED));
            if (round % 4 == 3) {
                int lead = CANCEL_LEADS.get(round / 4 % CANCEL_LEADS.size());
                cancellations.add(new Cancellation(due.minusMillis(lead), name));
            }
        }
        // One in a round, so that a round ends soon while the cluster is down.
        if (!cancellations.isEmpty() && cancellations.element().at().isBefore(Instant.now())) {
            cancel(nats, cancellations.remove().job());
        }
    }

    private void cancel(Connection nats, String name) {
        Headers headers = new Headers()
                .add("Nats-Scheduler", "delayed.at." + name)
                .add("Nats-Schedule-Next", "purge")
                .add("Nats-Msg-Id", "cancel-" + name);
        JsonNode answer = send(nats, "delayed.run", headers, "");
        if (answer.at("/error/err_code").asInt() == NOT_PENDING) {
            tooLate++;
        } else {
            jobs.put(name, new Job(jobs.get(name).due(), isAck(answer) ? Outcome.CANCELLED : Outcome.UNKNOWN));
        }
    }

    private static boolean isAck(JsonNode answer) {
        return answer.path("seq").asLong() > 0 && !answer.has("error");
    }

    /** Repeats a message until the stream has decided on it. */
    private static JsonNode send(Connection nats, String subject, Headers headers, String body) {
        JsonNode answer = MissingNode.getInstance();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                Message reply = nats.request(subject, headers, body.getBytes(StandardCharsets.UTF_8), PATIENCE);
                answer = reply == null ? MissingNode.getInstance() : Api.parse(Api.text(reply));
            } catch (IllegalStateException e) {
                answer = MissingNode.getInstance();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
            if (isAck(answer) || answer.at("/error/err_code").asInt() == NOT_PENDING) {
                break;
            }
        }
        return answer;
    }

    private void pull(Connection nats, int round) {
        if (round == 0) {
            inbox = nats.createInbox();
            var _ = nats.createDispatcher(this::run).subscribe(inbox);
        }
        try {
            nats.publish(
                    "$JS.API.CONSUMER.MSG.NEXT." + STREAM + ".worker",
                    inbox,
                    "{\"batch\":100,\"expires\":300000000}".getBytes(StandardCharsets.UTF_8));
        } catch (IllegalStateException e) {
            // The connection is down, and the next round asks again.
        }
    }

    private void run(Message message) {
        if (message.isJetStream()) {
            runs.add(new Run(Stored.entry(message), Instant.now()));
            message.ack();
        }
    }

    /** Stops and checks. The queue must run empty: a schedule that stays has not fired. */
    public void finish() {
        publisher.stop();
        try (Client client = cluster.connect("app")) {
            Duration drained = ChaosCluster.await(
                    DRAIN,
                    () -> Api.ask(client.nats(), "STREAM.INFO." + STREAM, "", PATIENCE)
                                    .at("/state/messages")
                                    .asLong(-1)
                            == 0);
            if (drained == null) {
                violations.stuck(STREAM + " is not empty " + DRAIN.toSeconds() + " s after the last schedule");
            }
        } finally {
            worker.stop();
        }
        ScheduleCheck.check(jobs, List.copyOf(runs), trueTime, violations);
        long cancelled = jobs.values().stream()
                .filter(job -> job.outcome() == Outcome.CANCELLED)
                .count();
        System.err.printf(
                "  %d schedules, %d cancelled, %d cancelled too late, %d runs%n",
                jobs.size(), cancelled, tooLate, runs.size());
        if (runs.isEmpty()) {
            violations.stuck("no schedule fired");
        }
        if (cancelled == 0) {
            violations.stuck("no schedule was cancelled");
        }
    }
}
