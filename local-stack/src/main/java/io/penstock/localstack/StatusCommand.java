package io.penstock.localstack;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.localstack.StackState.Started;
import io.penstock.localstack.home.Region;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.service.Service;
import io.penstock.localstack.service.Stack;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Tells what runs. Exit code 0 when all of it does, 3 when something does not. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Tells what runs and where its log is. Exit code 3 when a service does not run.")
final class StatusCommand implements Callable<Integer> {
    private static final int NOT_RUNNING = 3;

    /** The state of one service. */
    enum State {
        /** Runs and answers. */
        READY,
        /** Runs but does not answer (yet). */
        STARTING,
        /** Was started and has ended by itself or was killed. */
        DEAD,
        /** Was not started, or stopped by {@code down}. */
        STOPPED;

        String word() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /** JSON of one service. */
    record ServiceView(String name, Long pid, String state, String log) {}

    /** JSON of one region. */
    record RegionView(
            String name,
            String client,
            String websocket,
            List<String> leaf,
            List<String> mqtt,
            String monitor,
            List<String> nodes) {
        static RegionView of(Stack stack, Region region) {
            return new RegionView(
                    region.name(),
                    region.clientUrl(),
                    region.websocketUrl(),
                    region.leafUrls(),
                    region.mqttUrls(),
                    region.monitorUrl(),
                    stack.nodesOf(region).stream().map(Service::name).toList());
        }
    }

    /** JSON of {@code --json}. */
    record View(
            String console,
            String api,
            String client,
            String websocket,
            String monitor,
            String mail,
            String leaf,
            String mqtt,
            String domain,
            List<RegionView> regions,
            List<ServiceView> services) {}

    @Mixin
    private HomeOption home;

    @Option(names = "--json", description = "Machine-readable output.")
    private boolean json;

    @Override
    public Integer call() throws JsonProcessingException {
        StackState state = home.startedState();
        Stack stack = home.stack(state);
        List<ServiceView> services = new ArrayList<>();
        for (Service service : state.servicesOf(stack)) {
            services.add(view(service, state.services().get(service.name()), stack.home()));
        }
        View view = new View(
                stack.consoleUrl(),
                stack.consoleUrl() + "/v1",
                stack.clientUrl(),
                stack.websocketUrl(),
                stack.monitorUrl(),
                stack.mailPageUrl(),
                stack.leafUrl(),
                stack.mqttUrl(),
                Stack.DOMAIN,
                stack.regions().stream()
                        .map(region -> RegionView.of(stack, region))
                        .toList(),
                services);
        if (json) {
            System.out.println(
                    new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(view));
        } else {
            print(view, stack.home());
        }
        boolean all = services.stream().allMatch(service -> service.state().equals(State.READY.word()));
        return all ? 0 : NOT_RUNNING;
    }

    private static ServiceView view(Service service, Started started, StackHome home) {
        String log = home.log(service.name()).toString();
        if (started == null) {
            return new ServiceView(service.name(), null, State.STOPPED.word(), log);
        }
        if (started.alive() == null) {
            return new ServiceView(service.name(), null, State.DEAD.word(), log);
        }
        State state = service.ready() ? State.READY : State.STARTING;
        return new ServiceView(service.name(), started.pid(), state.word(), log);
    }

    private static void print(View view, StackHome home) {
        for (ServiceView service : view.services()) {
            System.out.printf(
                    "%-16s %-9s %-8s %s%n",
                    service.name(), service.state(), service.pid() == null ? "-" : service.pid(), service.log());
        }
        System.out.printf(
                "%nConsole %s  Clients %s  WebSocket %s  MQTT %s  Leaf nodes %s  Monitoring %s  Mail %s%n",
                view.console(), view.client(), view.websocket(), view.mqtt(), view.leaf(), view.monitor(), view.mail());
        if (view.regions().size() > 1) {
            view.regions()
                    .forEach(region -> System.out.printf(
                            "Region %s: %s  Clients %s%n",
                            region.name(), String.join(", ", region.nodes()), region.client()));
        }
        view.services().stream()
                .filter(service -> service.state().equals(State.DEAD.word()))
                .forEach(dead -> System.out.printf(
                        "%s has ended: %s shows why, %s starts it again.%n",
                        dead.name(), home.command("logs " + dead.name()), home.command("up")));
    }
}
