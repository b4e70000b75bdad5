package io.penstock.connectors.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.NKey;
import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.connectors.runner.RunnerProtocol.Command;
import io.penstock.connectors.runner.RunnerProtocol.ConnectionTest;
import io.penstock.connectors.runner.RunnerProtocol.Status;
import io.penstock.connectors.runner.RunnerProtocol.Task;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.worker.TestingServices;
import io.penstock.support.tls.OutgoingTls;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scripted connector type on a real broker. */
@Tag("connectors")
class RunnerTest {
    private static final Definition DEFINITION = TestingServices.webhook("S", "https://receiver.test");
    private static final ConnectorSecrets SECRETS = new ConnectorSecrets("hunter2", null, null, null, null, null);

    @AutoClose
    private static ServerProcess broker;

    private static NKey user;

    private final List<ConnectorContext> attempts = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Script> scripts = new LinkedBlockingQueue<>();
    private final Runner runner = new Runner(
            _ -> new TestingConnector(),
            null,
            new BrokerConnections(List.of(broker.url()), OutgoingTls.of(Optional.empty())));

    private Command command = command(1, user, 0);
    private Instant now = Instant.EPOCH;
    private Status status;

    private interface Script {
        void run(ConnectorContext context) throws Exception;
    }

    @BeforeAll
    static void startBroker(@TempDir Path folder) throws Exception {
        user = NKey.createUser(new SecureRandom());
        broker = ServerProcess.start(
                Programs.broker(),
                folder,
                "authorization { timeout: 10, users: [{nkey: " + new String(user.getPublicKey()) + "}] }");
    }

    @AfterEach
    void stopConnectors() {
        command = new Command(List.of(), List.of(), 0);
        until(() -> !runner.hasConnectors());
    }

    @Test
    void showsAStallWithoutTheSecretAndRetriesFromTheSavedPositions() {
        scripts.add(context -> {
            context.progress().savePositions(Map.of("0", "5"));
            context.progress().lag(-3);
            throw ConnectorException.stall(Cause.LOGIN, "hunter2 is wrong");
        });
        scripts.add(context -> context.stop().await(Duration.ofDays(1)));
        until(() -> attempts.size() == 2 && is(ConnectorState.STALLED));
        assertThat(status.reports().getFirst().reason()).isEqualTo("[secret] is wrong");
        assertThat(status.reports().getFirst().lag()).isZero();
        assertThat(attempts.getLast().progress().positions()).containsEntry("0", "5");
        assertThat(attempts.getFirst().nats().getStatus()).isEqualTo(Connection.Status.CLOSED);
    }

    @Test
    void restartsAFencedConnectorOnlyAfterALaterHeartbeatConfirmsItsLease() {
        CountDownLatch fence = new CountDownLatch(1);
        scripts.add(_ -> {
            fence.await();
            throw ConnectorException.fenced("fenced");
        });
        command = command(1, user, runner.reconcile(command, now).number());
        fence.countDown();
        until(() -> is(ConnectorState.RETRYING));
        await().during(Connector.RETRY_PAUSES.first().multipliedBy(2)).until(() -> attempts.size() == 1);

        command = command(1, user, status.number());
        until(() -> is(ConnectorState.RUNNING));
    }

    @Test
    void startsANewEpochOnlyAfterInterruptingTheOldOne() {
        scripts.add(_ -> new CountDownLatch(1).await());
        until(scripts::isEmpty);
        command = command(2, user, 0);
        until(() -> attempts.getFirst().stop().isRequested());
        assertThat(runner.reconcile(command, now).reports())
                .extracting(Report::epoch)
                .containsExactly(1L);

        now = now.plus(SupervisedThread.INTERRUPT_AFTER);
        until(() -> is(ConnectorState.RUNNING));
        assertThat(status.reports()).extracting(Report::epoch).containsExactly(2L);
    }

    @Test
    void givesUpOnAThreadThatIgnoresInterrupts() {
        Semaphore release = new Semaphore(0);
        SupervisedThread thread = new SupervisedThread("stuck", release::acquireUninterruptibly);
        assertThat(thread.stop(now)).isFalse();
        assertThat(thread.stop(now.plus(SupervisedThread.INTERRUPT_AFTER))).isFalse();
        assertThatThrownBy(() -> thread.stop(now.plus(SupervisedThread.MAX_STOP_TIME)))
                .hasMessageContaining("does not stop");
        release.release();
    }

    @Test
    void reconnectsWithTheLatestCredentialsAndStopsWhenTheBrokerRefusesThem() throws Exception {
        until(() -> is(ConnectorState.RUNNING));
        command = command(1, NKey.createUser(new SecureRandom()), 0);
        until(() -> is(ConnectorState.RUNNING));

        broker.kill();
        until(() -> is(ConnectorState.RETRYING));
        broker.start();
        until(() -> attempts.getFirst().stop().isRequested());
        until(() -> String.valueOf(status.reports().getFirst().reason()).contains("Authorization Violation"));

        command = command(1, user, 0);
        until(() -> attempts.size() == 2 && is(ConnectorState.RUNNING));
    }

    @Test
    void namesTheCauseOfAFailedTestWithoutTheSecret() {
        command = new Command(
                List.of(), List.of(new ConnectionTest(new TestRequest("c", "a", 4, DEFINITION), SECRETS)), 0);
        until(() -> !status.testResults().isEmpty());
        assertThat(status.testResults()).containsExactly(new TestResult("c", 4, Cause.TLS, "TLS failed: [secret]"));
    }

    private boolean is(ConnectorState state) {
        return status.reports().stream().anyMatch(report -> report.state() == state);
    }

    private void until(BooleanSupplier condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    status = runner.reconcile(command, now);
                    return condition.getAsBoolean();
                });
    }

    private static Command command(long epoch, NKey key, long confirmed) {
        Task task = new Task(
                new Assignment("c", "a", epoch, 0, Instant.EPOCH, DEFINITION, Map.of()),
                new Grant(SECRETS, TestingServices.credentials(key), null),
                new Report("c", epoch, ConnectorState.WAITING, null, null, null, null, 0, 0, 0, Map.of()));
        return new Command(List.of(task), List.of(), confirmed);
    }

    private final class TestingConnector implements Connector {
        @Override
        public void run(ConnectorContext context) throws Exception {
            attempts.add(context);
            Script script = scripts.poll();
            if (script == null) {
                context.progress().running();
                context.stop().await(Duration.ofDays(1));
            } else {
                script.run(context);
            }
        }

        @Override
        public void test(Remote remote) throws IOException {
            throw new IOException(
                    new javax.net.ssl.SSLException(remote.secrets().password()));
        }
    }
}
