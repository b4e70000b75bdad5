package io.penstock.localstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.localstack.StackState.Started;
import io.penstock.localstack.access.StaffLogin;
import io.penstock.localstack.home.NodePorts;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.BrokerNode;
import io.penstock.localstack.service.Demo;
import io.penstock.localstack.service.Postgres;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import io.penstock.localstack.trial.Volume;
import io.penstock.localstack.trial.WebPort;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The first process of the trial image: runs a stack of one node until it is told to stop or a service ends. The mail sink
 * and the demo's traffic run in this process, which saves two JVMs.
 */
@Command(
        name = "trial",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Runs the whole product with a demo, in the foreground. It is not for production.",
        footer = {
            "Variables say where the container's ports are published:",
            "  PENSTOCK_PUBLIC_URL             http://localhost:8080",
            "  PENSTOCK_PUBLIC_NATS_PORT       4222",
            "  PENSTOCK_PUBLIC_WEBSOCKET_PORT  9222",
            "  PENSTOCK_PUBLIC_MQTT_PORT       1883",
            "  PENSTOCK_PUBLIC_LEAF_PORT       7422"
        })
final class TrialCommand implements Callable<Integer> {
    /** The internal ports are unusual, so that no public address on localhost is mistaken for one of them. */
    private static final Ports PORTS = new Ports(
            28_180,
            28_181,
            28_182,
            28_183,
            28_184,
            28_185,
            28_186,
            28_187,
            List.of(28_188),
            List.of(new NodePorts(
                    Published.DEFAULT.nats(),
                    Published.DEFAULT.websocket(),
                    28_189,
                    28_190,
                    28_191,
                    Published.DEFAULT.leaf(),
                    0,
                    Published.DEFAULT.mqtt())),
            1);

    /** A stop has two steps, and Docker kills a container after 10 s. */
    private static final Duration STOP_STEP = Duration.ofSeconds(4);

    @Mixin
    private HomeOption home;

    /** The first of these decides: 0 after a signal, 1 after a failure. */
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    @Override
    public Integer call() throws IOException {
        Published published = Published.from(System.getenv());
        // The JVM's name for a user without an entry in /etc/passwd is "?".
        if (List.of("root", "?").contains(System.getProperty("user.name"))) {
            throw new StackException("PostgreSQL runs neither as root nor as an unknown user: leave out --user");
        }
        StackHome folder = home.home();
        Volume volume = Volume.open(folder);
        published.save(folder.published());
        StackState state = new StackState(PORTS, Map.of());
        state.save(folder.state());
        Stack stack = home.stack(state);
        Preflight.check(stack.root(), folder, state);
        // The hook refers to the volume, so its lock lasts until the services have stopped.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(stack, volume)));
        System.out.println("Starting the Penstock trial. It is not for production.");
        PrintStream errors = System.err;
        try {
            start(stack, volume);
            throw firstEnd(stack);
        } catch (IOException | RuntimeException e) {
            System.setErr(errors);
            if (exitCode.complete(1)) {
                throw e;
            }
            return 0;
        }
    }

    private void start(Stack stack, Volume volume) throws IOException {
        WebPort web = new WebPort(stack);
        web.listen("0.0.0.0", Published.DEFAULT.web());
        MailSinkCommand.start(stack.home().data("mail"), PORTS.smtp(), PORTS.mail());
        AdminSettings.write(stack);
        new Starter(stack, System.out).start();
        Demo demo = new Demo(stack);
        demo.prepare();
        // The demo reports each failed order, which would bury the logins in the container's log.
        System.setErr(
                new PrintStream(new FileOutputStream(stack.home().log("trial").toFile(), true), true, UTF_8));
        Thread.ofPlatform().daemon().name("demo").start(() -> makeTraffic(stack));
        volume.markReady();
        web.markReady();
        printWelcome(stack, demo);
    }

    /** The trial goes on without traffic, since the user may have deleted the demo or revoked its credential. */
    private static void makeTraffic(Stack stack) {
        try {
            DemoTrafficCommand.run(stack);
        } catch (Exception e) {
            System.out.println("The demo makes no more traffic: " + e.getMessage());
        }
    }

    private static void printWelcome(Stack stack, Demo demo) {
        Demo.Login login = demo.login();
        // One write, so that a script that has seen the first line finds the others too.
        System.out.print("""

                Penstock is up. This trial has one node and no TLS, and is not for production.

                  Console     %1$s      sign up there, or sign in at %1$s/auth/login
                  Demo login  %2$s  password %3$s
                  Staff       %4$s  password %5$s
                  Mail        %6$s      shows every mail, so keep this address secret

                Store a message, and watch the demo's orders:

                  nats --no-context --server %7$s --token %8$s pub --jetstream orders.eu.new hello
                  nats --no-context --server %7$s --token %8$s sub 'orders.>'

                """.formatted(
                        stack.consoleUrl(),
                        login.email(),
                        login.password(),
                        StaffLogin.EMAIL,
                        stack.secrets().staffLogin(),
                        stack.mailPageUrl(),
                        stack.clientUrl(),
                        demo.token()));
    }

    /** Waits until a service ends, and returns the failure to report. */
    private static StackException firstEnd(Stack stack) {
        CompletableFuture<String> ended = new CompletableFuture<>();
        StackState.load(stack.home().state()).services().forEach((name, started) -> {
            ProcessHandle process = started.alive();
            if (process == null) {
                ended.complete(name);
            } else {
                var _ = process.onExit().thenRun(() -> ended.complete(name));
            }
        });
        String name = ended.join();
        return new StackException(name + " has ended, so the trial stops. Its log ends with:\n"
                + Starter.tail(stack.home().log(name)));
    }

    /** Stops the services side by side, and then what they store in. The container's end kills whatever is left. */
    private void stop(Stack stack, Volume volume) {
        exitCode.complete(0);
        Predicate<Service> stores = service -> service instanceof BrokerNode || service instanceof Postgres;
        stopTogether(stack, stores.negate());
        stopTogether(stack, stores);
        System.out.println("Stopped. The data stays in " + volume.mount() + ".");
        Runtime.getRuntime().halt(exitCode.join());
    }

    private static void stopTogether(Stack stack, Predicate<Service> which) {
        Map<String, Started> started = StackState.load(stack.home().state()).services();
        List<ProcessHandle> processes = stack.services().stream()
                .filter(which)
                .map(service -> started.get(service.name()))
                .filter(Objects::nonNull)
                .map(Started::alive)
                .filter(Objects::nonNull)
                .toList();
        processes.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, STOP_STEP.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        for (ProcessHandle process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
