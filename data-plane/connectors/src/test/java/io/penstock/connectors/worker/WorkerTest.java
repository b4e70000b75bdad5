package io.penstock.connectors.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.connectors.runner.RunnerProtocol.Command;
import io.penstock.connectors.runner.RunnerProtocol.Status;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The worker's decisions on a simulated clock. */
class WorkerTest {
    private static final Definition DEFINITION = TestingServices.webhook("S", "https://receiver.test");

    private final Map<String, Assignment> assigned = new LinkedHashMap<>();
    private final List<TestRequest> tests = new ArrayList<>();
    private final List<Heartbeat> heartbeats = new ArrayList<>();
    private final List<TestingRunner> runners = new ArrayList<>();
    private final Worker worker = new Worker(
            null,
            2,
            new TestingCalls(),
            () -> {
                runners.add(new TestingRunner());
                return runners.getLast();
            },
            new Metrics(2));

    private Instant now = Instant.EPOCH;
    private boolean servicesDown;
    private boolean runnersStartFrozen;
    private int grants;

    @Test
    void givesEachAccountItsOwnRunnersAndFreesOneThatIsNoLongerNeeded() {
        IntStream.range(0, 9).forEach(i -> assign("a" + i, "a", 1));
        assign("b0", "b", 1);
        pass(6);
        assertThat(live()).map(List::size).containsExactly(8, 1);
        assertThat(report("b0").reason()).contains("no free runner");

        assigned.remove("a0");
        pass(6);
        assertThat(live()).containsExactly(List.of("a1", "a2", "a3", "a4", "a5", "a6", "a7", "a8"), List.of("b0"));
    }

    @Test
    void restartsACrashedRunnerFromItsLastPositionsWithGrowingPauses() {
        assign("c", "a", 1);
        pass(1);
        runners.getFirst().reports = List.of(running("c", 1));
        for (int pause : List.of(1, 2, 4)) {
            runners.getLast().exit = OptionalInt.of(ChildJvm.OUT_OF_MEMORY);
            pass(pause);
            assertThat(live()).isEmpty();
            pass(1);
            assertThat(live()).hasSize(1);
        }
        assertThat(runners.getLast().command.tasks().getFirst().last().positions())
                .containsEntry("0", "7");
        assertThat(report("c").state()).isEqualTo(ConnectorState.RETRYING);
        assertThat(report("c").reason()).contains("out of memory");
    }

    @Test
    void replacesAFrozenRunnerButNotBecauseTheWorkerItselfWasFrozen() {
        assign("c", "a", 1);
        pass(1);
        runners.getFirst().frozen = true;
        now = now.plusSeconds(600);
        pass(29);
        assertThat(runners.getFirst().exit).isEmpty();
        pass(3);
        assertThat(runners).hasSize(2);
        assertThat(live()).containsExactly(List.of("c"));
    }

    @Test
    void waitsLongerForARunnerThatIsStartingAndDoesNotBlameTheDestination() {
        runnersStartFrozen = true;
        assign("c", "a", 1);
        tests.add(new TestRequest("c", "a", 1, DEFINITION));
        pass(290);
        assertThat(runners).hasSize(1);
        assertThat(heartbeats)
                .flatMap(Heartbeat::testResults)
                .extracting(TestResult::cause)
                .containsExactly(Cause.INTERNAL);
        pass(20);
        assertThat(runners).hasSize(2);
    }

    @Test
    void ignoresReportsOfAnOldEpochAndOfAnotherAccountsConnector() {
        assign("c", "a", 1);
        assign("other", "b", 1);
        pass(1);
        runners.getFirst().reports = List.of(running("c", 1), running("other", 1));
        assign("c", "a", 2);
        pass(11);
        assertThat(runners.getFirst().command.tasks().getFirst().assignment().epoch())
                .isEqualTo(2);
        assertThat(heartbeats.getLast().reports()).extracting(Report::copied).containsExactly(0L, 0L);
    }

    @Test
    void keepsRunningWithoutTheServicesAndRenewsCredentialsWhenTheyReturn() {
        assign("c", "a", 1);
        pass(3_590);
        assertThat(grants).isEqualTo(1);
        Command before = runners.getFirst().command;

        servicesDown = true;
        pass(600);
        assertThat(runners.getFirst().command).isSameAs(before);

        servicesDown = false;
        pass(61);
        assertThat(runners).hasSize(1);
        assertThat(runners.getFirst().command.confirmed()).isGreaterThan(before.confirmed());
        assertThat(runners.getFirst().command.tasks().getFirst().grant().credentials())
                .isEqualTo("credentials 2");
    }

    @Test
    void renewsCredentialsEarlyWhenTheBrokerRefusesTheConnector() {
        assign("c", "a", 1);
        pass(100);
        runners.getFirst().reports =
                List.of(running("c", 1).withState(ConnectorState.RETRYING, Cause.STREAM, "revoked"));
        pass(20);
        assertThat(grants).isEqualTo(2);
    }

    @Test
    void spreadsManyReportsOverSeveralHeartbeats() {
        IntStream.rangeClosed(0, Worker.MAX_REPORTS_PER_HEARTBEAT).forEach(i -> assign("c" + i, "a", 1));
        pass(11);
        assertThat(heartbeats.getLast().reports()).hasSize(Worker.MAX_REPORTS_PER_HEARTBEAT);
        assertThat(heartbeats).flatMap(Heartbeat::reports).map(Report::id).containsAll(assigned.keySet());
    }

    @Test
    void answersEveryTestOnceAndBoundsTheExtraRunners() {
        assign("a0", "a", 1);
        assign("b0", "b", 1);
        Stream.of("a", "x", "y", "z")
                .forEach(account -> tests.add(new TestRequest(account + "0", account, 1, DEFINITION)));
        pass(1);
        assertThat(runners).hasSize(2 + RunnerPool.MAX_EXTRA_RUNNERS);
        runners.getFirst().results = List.of(new TestResult("a0", 1, Cause.LOGIN, "refused"));
        pass((int) TestRequest.MAX_DURATION.toSeconds() + 12);
        assertThat(heartbeats)
                .flatMap(Heartbeat::testResults)
                .extracting(TestResult::cause)
                .containsExactly(Cause.LOGIN, Cause.UNREACHABLE, Cause.UNREACHABLE, Cause.INTERNAL);
        assertThat(live()).hasSize(2);
    }

    @Test
    void givesUpItsLeasesOnlyAfterItsRunnersHaveEnded() {
        assign("c", "a", 1);
        pass(1);
        runners.getFirst().reports = List.of(running("c", 1));
        runners.getFirst().frozen = true;
        assertThat(worker.leave(now)).isFalse();
        now = now.plus(RunnerSupervisor.MAX_STOP_TIME);
        assertThat(worker.leave(now)).isFalse();
        assertThat(heartbeats).noneMatch(Heartbeat::leaving);

        assertThat(worker.leave(now)).isTrue();
        assertThat(heartbeats.getLast().leaving()).isTrue();
        assertThat(report("c").positions()).containsEntry("0", "7");
    }

    private void assign(String id, String account, long epoch) {
        assigned.put(id, new Assignment(id, account, epoch, 0, Instant.EPOCH, DEFINITION, Map.of()));
    }

    private void pass(int seconds) {
        for (Instant end = now.plusSeconds(seconds); now.isBefore(end); now = now.plus(Worker.TICK)) {
            worker.tick(now);
        }
    }

    private List<List<String>> live() {
        return runners.stream()
                .filter(runner -> runner.exit.isEmpty())
                .map(runner -> runner.command.tasks().stream()
                        .map(task -> task.assignment().id())
                        .toList())
                .toList();
    }

    private Report report(String id) {
        return heartbeats.getLast().reports().stream()
                .filter(report -> report.id().equals(id))
                .findAny()
                .orElseThrow();
    }

    private static Report running(String id, long epoch) {
        return new Report(id, epoch, ConnectorState.RUNNING, null, null, 0L, null, 7, 0, 0, Map.of("0", "7"));
    }

    private final class TestingCalls implements Services {
        @Override
        public CompletableFuture<Heartbeat.Reply> heartbeat(Heartbeat heartbeat) {
            return answer(() -> {
                heartbeats.add(heartbeat);
                Heartbeat.Reply reply = new Heartbeat.Reply(List.copyOf(assigned.values()), List.copyOf(tests));
                tests.clear();
                return reply;
            });
        }

        @Override
        public CompletableFuture<Grant> grant(Assignment assignment) {
            return answer(() -> new Grant(ConnectorSecrets.NONE, "credentials " + ++grants, null));
        }

        @Override
        public CompletableFuture<Grant> grant(TestRequest test) {
            return answer(() -> new Grant(ConnectorSecrets.NONE, null, null));
        }

        private <T> CompletableFuture<T> answer(Supplier<T> value) {
            return servicesDown
                    ? CompletableFuture.failedFuture(new IOException("down"))
                    : CompletableFuture.completedFuture(value.get());
        }
    }

    private final class TestingRunner implements RunnerProcess {
        Command command;
        List<Report> reports = List.of();
        List<TestResult> results = List.of();
        OptionalInt exit = OptionalInt.empty();
        boolean frozen = runnersStartFrozen;
        long number;

        @Override
        public void send(Command command) {
            this.command = command;
        }

        @Override
        public Status status() {
            return new Status(frozen ? number : ++number, reports, results);
        }

        @Override
        public void stop() {
            if (!frozen) {
                exit = OptionalInt.of(0);
            }
        }

        @Override
        public void kill() {
            exit = OptionalInt.of(137);
        }

        @Override
        public OptionalInt exitCode() {
            return exit;
        }
    }
}
