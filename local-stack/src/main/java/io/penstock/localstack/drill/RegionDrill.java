package io.penstock.localstack.drill;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.localstack.home.Region;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/** Switches an account to the other region and returns it, under load: planned, with its home killed, and frozen. */
public final class RegionDrill {
    private static final Duration STEP = Duration.ofSeconds(3);
    private static final Duration REST_POLL = Duration.ofMillis(500);
    private static final Duration MAX_REST_WAIT = Duration.ofMinutes(3);

    private enum Kind {
        PLANNED,
        KILLED,
        FROZEN
    }

    private final Stack stack;
    private final Cluster cluster;
    private final PrintStream out;
    private final Region home;
    private final Region away;
    private final DrillAccount account;
    private final JobLedger ledger = new JobLedger();
    private final Timeline timeline;

    public RegionDrill(Stack stack, Cluster cluster, CountDownLatch cancelled, PrintStream out) throws IOException {
        this.stack = stack;
        this.cluster = cluster;
        this.out = out;
        home = stack.defaultRegion();
        away = stack.regions().getLast();
        account = DrillAccount.signIn(stack, out);
        timeline = new Timeline(cancelled, out, ledger::acknowledged);
    }

    /**
     * Prints the progress and the report, and returns the exit code. However it ends, it brings the home region back and
     * deletes the account's streams.
     *
     * @throws CancellationException once {@code cancelled} is counted down
     */
    @SuppressWarnings("try") // Closing a connection may be interrupted.
    public int run() throws IOException, InterruptedException {
        try (Timeline.CleanUp _ = this::cleanUp) {
            setUp();
            try (Connection atHome = DrillTenant.connect(home.brokerUrls(), account.credentials());
                    Connection elsewhere = DrillTenant.connect(away.brokerUrls(), account.credentials())) {
                RegionReport report = play(new JobLoad(atHome, elsewhere, ledger));
                out.print("\n" + report.text());
                return report.exitCode();
            }
        }
    }

    private void setUp() throws InterruptedException {
        account.open(stack.regions());
        awaitRest(timeline, account::isOpen, "the account did not open in " + away.name());
        awaitRest(timeline, account::clear, "the streams of the last drill were not deleted");
        JobLoad.QUEUES.forEach(account::createQueue);
        timeline.say("Mirroring an account with two work queues from " + home.name() + " to " + away.name());
        act("mirror", Map.of("region", away.name()));
    }

    /** Stops after a round that does not end as it began. */
    private RegionReport play(JobLoad load) throws InterruptedException {
        List<RegionReport.Round> rounds = new ArrayList<>();
        try (Timeline.CleanUp _ = load::stop) {
            load.start();
            for (Kind kind : Kind.values()) {
                rounds.add(round(kind, load));
                if (!rounds.getLast().problems().isEmpty()) {
                    break;
                }
            }
        }
        return new RegionReport(rounds);
    }

    private RegionReport.Round round(Kind kind, JobLoad load) throws InterruptedException {
        String name = kind.name().toLowerCase(Locale.ROOT);
        ledger.beginRound(System.nanoTime());
        load.publish();
        keepFlowing(load, "before the switch");
        if (kind != Kind.PLANNED) {
            loseHome(kind);
        }
        timeline.say("Switching to " + away.name() + (kind == Kind.PLANNED ? ", planned" : ""));
        act("switch", kind == Kind.PLANNED ? Map.of("planned", true) : Map.of());
        keepFlowing(load, "after the switch");
        if (kind != Kind.PLANNED) {
            timeline.say("Bringing " + home.name() + " back");
            cluster.restore();
            awaitRest(timeline, () -> account.status().reachesAllRegions(), home.name() + " did not come back");
            keepFlowing(load, "with " + home.name() + " back");
        }
        timeline.say("Returning to " + home.name());
        JsonNode plan = act("return", Map.of("republish", true));
        keepFlowing(load, "after the return");
        ledger.endPauses(System.nanoTime());
        load.drain();
        timeline.say("Working off the backlog");
        boolean drained = timeline.await(this::isDrained, REST_POLL, Timeline.MAX_WAIT);
        FailoverStatus status = account.status();
        List<String> problems = status.problems(JobLoad.QUEUES, account.streams());
        if (!drained) {
            problems.add("jobs still wait after " + Timeline.MAX_WAIT.toSeconds() + " s");
        }
        long keptAside = plan.path("uncopied_messages").asLong();
        return new RegionReport.Round(name, ledger.endRound(), keptAside, keptAside - status.keptAside(), problems);
    }

    /** The copies are read before the loss, because reading them afterwards would delay the switch. */
    private void loseHome(Kind kind) {
        List<String> nodes = stack.nodesOf(home).stream().map(Service::name).toList();
        long copiedNanos = System.nanoTime() - account.status().oldestCopy().toNanos();
        if (kind == Kind.KILLED) {
            cluster.kill(nodes);
        } else {
            nodes.forEach(cluster::pause);
        }
        ledger.regionLost(copiedNanos, JobLoad::isWorkedAtOnce);
        timeline.say(
                kind == Kind.KILLED ? "Killed " + home.name() + " (SIGKILL)" : "Froze " + home.name() + " (SIGSTOP)");
    }

    /** Makes one call, and waits for its operation. Returns the call's answer. */
    private JsonNode act(String action, Map<String, ?> body) throws InterruptedException {
        JsonNode plan = account.begin(action, body);
        if (!timeline.await(() -> account.hasSucceeded(plan), REST_POLL, MAX_REST_WAIT)) {
            throw new StackException("the " + action + " did not end within " + MAX_REST_WAIT.toMinutes() + " minutes: "
                    + account.operation(plan).path("steps"));
        }
        return plan;
    }

    private boolean isDrained() {
        return ledger.acknowledged() == ledger.sent() && JobLoad.QUEUES.stream().allMatch(account::isEmpty);
    }

    /** Waits until new jobs are acknowledged and delivered, then lets the load run for a step. */
    private void keepFlowing(JobLoad load, String when) throws InterruptedException {
        int next = ledger.sent();
        if (!timeline.await(() -> ledger.flowsFrom(next))) {
            throw new StackException("no job got through for " + Timeline.MAX_WAIT.toSeconds() + " s " + when
                    + "; last refusal: " + load.lastRefusal());
        }
        timeline.pass(STEP);
    }

    private static void awaitRest(Timeline waits, BooleanSupplier condition, String otherwise)
            throws InterruptedException {
        if (!waits.await(condition, REST_POLL, MAX_REST_WAIT)) {
            throw new StackException(otherwise + " within " + MAX_REST_WAIT.toMinutes() + " minutes");
        }
    }

    private void cleanUp() {
        cluster.restore();
        Timeline uncancelled = new Timeline(new CountDownLatch(1), out, ledger::acknowledged);
        try {
            awaitRest(uncancelled, account::clear, "the drill's streams were not deleted");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted", e);
        }
    }
}
