package io.penstock.localstack;

import io.penstock.localstack.access.StaffLogin;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Programs;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.olddata.OldPorts;
import io.penstock.localstack.service.Demo;
import io.penstock.localstack.service.Stack;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts what does not run yet and returns when everything answers. */
@Command(name = "up", mixinStandardHelpOptions = true, description = "Starts the product on this machine.")
final class UpCommand implements Callable<Integer> {
    enum PortChoice {
        /** 4222 for clients, 8222 for monitoring, 8080 for the console. */
        DEFAULT,
        /** Whatever is free: for a second stack on the machine. */
        RANDOM
    }

    @Mixin
    private HomeOption home;

    @Option(
            names = "--ports",
            defaultValue = "default",
            description = "default or random; a home that has been up before keeps its ports.")
    private PortChoice ports;

    @Option(
            names = "--nodes",
            description =
                    "Broker nodes of each region, 1 or 3, each in a zone of its own. Default: 3; a home keeps its number.")
    private Integer nodes;

    @Option(
            names = "--regions",
            description =
                    "1, or 2 for the regions east and west, joined by gateways. Default: 1; a home keeps its number.")
    private Integer regions;

    @Option(
            names = "--only",
            paramLabel = "SERVICE",
            description = "Starts this service and those that it needs, and no others.")
    private String only;

    @Option(
            names = "--demo",
            description = "Adds a tenant with streams and traffic, and prints its login and credentials file.")
    private boolean withDemo;

    @Override
    public Integer call() {
        if (withDemo && only != null) {
            throw new StackException("--demo needs the whole stack: leave out --only");
        }
        if (nodes != null && nodes != 1 && nodes != Ports.DEFAULT_NODES) {
            throw new StackException("--nodes must be 1 or 3, not " + nodes);
        }
        if (regions != null && regions != 1 && regions != Stack.REGION_NAMES.size()) {
            throw new StackException("--regions must be 1 or 2, not " + regions);
        }
        StackHome folder = home.home();
        StackState state = StackState.load(folder.state());
        if (state == null) {
            int count = nodes == null ? Ports.DEFAULT_NODES : nodes;
            int clusters = regions == null ? 1 : regions;
            Ports chosen = ports == PortChoice.RANDOM ? Ports.random(count, clusters) : Ports.defaults(count, clusters);
            state = new StackState(chosen, new LinkedHashMap<>());
        } else if (nodes != null && nodes != state.ports().nodesPerRegion()) {
            throw new StackException("this stack has " + state.ports().nodesPerRegion()
                    + " broker nodes a region and keeps them; another number needs another --home");
        } else if (regions != null && regions != state.ports().regions()) {
            throw new StackException("this stack was made with --regions "
                    + state.ports().regions() + " and keeps that; another number needs another --home");
        }
        state = new StackState(OldPorts.completed(state.ports()), state.services());
        Path root = Programs.launchedFrom();
        Preflight.check(root, folder, state);
        Stack stack = new Stack(root, folder, state.ports(), Secrets.loadOrCreate(folder.secrets()));
        AdminSettings.write(stack);
        Starter starter = new Starter(stack, System.out);
        if (only != null) {
            starter.startTogether(stack.withNeeds(stack.service(only)));
            return 0;
        }
        if (stack.services().stream().allMatch(state::runs)) {
            System.out.println("Everything runs already.");
        } else {
            starter.start();
        }
        printWelcome(stack);
        if (withDemo) {
            startDemo(stack, starter);
        }
        return 0;
    }

    private static void startDemo(Stack stack, Starter starter) {
        Demo demo = new Demo(stack);
        System.out.println();
        starter.startTogether(List.of(demo));
        Demo.Login login = demo.login();
        System.out.printf(
                """

                  Demo login   %s  password %s      sign in at %s/auth/login
                  Credentials  %s
                  Try          nats --server %s --creds '%4$s' sub 'orders.>'
                """, login.email(), login.password(), stack.consoleUrl(), demo.credentials(), stack.clientUrl());
    }

    private static String regionLines(Stack stack) {
        if (stack.regions().size() == 1) {
            return "";
        }
        return stack.regions().stream()
                .map(region -> "  Region %-4s %s      lose it with %s%n"
                        .formatted(
                                region.name(),
                                region.clientUrl(),
                                stack.home().command("region kill " + region.name())))
                .collect(Collectors.joining());
    }

    private static void printWelcome(Stack stack) {
        System.out.printf(
                """

                Penstock is up.

                  Console     %s      sign up there
                  Mail        %s      where its mails arrive
                  Clients     %s      nats --server … --creds FILE
                  WebSocket   %s
                  MQTT        %s
                  Leaf nodes  %s      JetStream domain %s
                  Monitoring  %s
                %s\
                  Staff       %s  password %s      sign in at the console
                  Plans       %s

                %s

                Stop with %s; the data stays in %s.
                """,
                stack.consoleUrl(),
                stack.mailUrl(),
                stack.clientUrl(),
                stack.websocketUrl(),
                stack.mqttUrl(),
                stack.leafUrl(),
                Stack.DOMAIN,
                stack.monitorUrl(),
                regionLines(stack),
                StaffLogin.EMAIL,
                stack.secrets().staffLogin(),
                stack.home().catalog(),
                stack.programs().packaged()
                        ? "For REST and Terraform:  eval \"$(" + stack.home().command("token") + ")\""
                        : "From Terraform:  " + stack.home().command("terraform")
                                + " -chdir=terraform/examples/quickstart apply",
                stack.home().command("down"),
                stack.home().root());
    }
}
