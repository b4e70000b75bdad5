package io.penstock.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceOptions;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import io.penstock.support.nats.StoreRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code penstock-admin cluster}. */
@Command(name = "cluster", description = "Shows and pauses the balancer, drains nodes, and recovers a lost majority.")
public final class ClusterCommand {
    private static final String PATH = "/admin/clusters";
    private static final Duration POLL = Duration.ofSeconds(2);

    /** The cluster that a change is for. */
    static final class Target {
        @Mixin
        private AccountServiceOptions service;

        @Option(
                names = "--region",
                paramLabel = "NAME",
                description = "The region to act on. Required if there are several.")
        private String region = "";

        JsonNode send(String action, String node) throws IOException {
            return service.asOperator()
                    .post(PATH + "/actions", Map.of("region", region, "action", action, "node", node));
        }
    }

    @Spec
    private CommandSpec spec;

    @Command(
            name = "status",
            description = "Shows each region's nodes, moves and obstacles. Exits with 1 if a region does not answer.")
    int status(
            @Mixin AccountServiceOptions service, @Option(names = "--json", description = "Prints JSON.") boolean json)
            throws IOException {
        JsonNode answer = service.asOperator().get(PATH);
        JsonNode clusters = answer.path("clusters");
        say(
                json
                        ? answer.toPrettyString()
                        : clusters.valueStream().map(PlanText::of).collect(Collectors.joining("\n\n")));
        return clusters.valueStream().allMatch(cluster -> cluster.has("balancer")) ? 0 : 1;
    }

    @Command(name = "pause", description = "Stops the balancer from starting moves, except for drains and removals.")
    void pause(@Mixin Target target) throws IOException {
        target.send("pause", "");
        say("The balancer is paused. Running moves finish. Lost nodes are not replaced until you resume it.");
    }

    @Command(name = "resume", description = "Lets a paused balancer start moves again.")
    void resume(@Mixin Target target) throws IOException {
        target.send("resume", "");
        say("The balancer is running.");
    }

    @Command(
            name = "drain",
            description = "Moves all replicas and streams off a node. Restarting the node cancels the drain.")
    void drain(
            @Mixin Target target,
            @Parameters(paramLabel = "NODE") String node,
            @Option(names = "--wait", description = "Waits until the node is empty, and fails if the drain is blocked.")
                    boolean wait)
            throws IOException {
        String region = target.send("drain", node).path("region").asText();
        String name = node.strip();
        say(name + " is draining.");
        if (wait) {
            AccountServiceClient service = target.service.asOperator();
            while (service.get(PATH)
                    .path("clusters")
                    .valueStream()
                    .noneMatch(cluster -> cluster.path("region").asText().equals(region)
                            && isDrained(cluster.path("balancer"), name))) {
                Pause.of(POLL);
            }
            say(name + " is drained.");
        }
    }

    /** False also while a new metadata leader has no plan yet. */
    static boolean isDrained(JsonNode plan, String name) {
        if (plan.path("nodes").isEmpty()) {
            return false;
        }
        String drain = plan.path("nodes")
                .valueStream()
                .filter(node -> node.path("name").asText().equals(name))
                .map(node -> node.path("drain").asText())
                .findFirst()
                .orElse("none");
        if (drain.equals("none")) {
            throw new AdminException(
                    "the drain ended early: it was cancelled, or " + name + " was restarted or removed");
        }
        for (JsonNode obstacle : plan.path("obstacles")) {
            // These concern a node in service, and do not block its drain.
            boolean unrelated = Set.of("disk_full", "hot_loop", "sick_node")
                    .contains(obstacle.path("kind").asText());
            if (obstacle.path("node").asText().equals(name)
                    && !unrelated
                    && plan.path("moves_running").asInt() == 0) {
                throw new AdminException("the drain is blocked, and continues once this is solved: "
                        + obstacle.path("message").asText());
            }
        }
        return drain.equals("drained");
    }

    @Command(name = "cancel-drain", description = "Lets a draining or drained node take data again.")
    void cancelDrain(@Mixin Target target, @Parameters(paramLabel = "NODE") String node) throws IOException {
        target.send("cancel_drain", node);
        say(node.strip() + " takes data again.");
    }

    @Command(
            name = "recover",
            description = "Continues groups that have lost their majority from their best surviving replica. Without"
                    + " --yes, only shows what would be lost.")
    int recover(
            @Mixin StoreOptions options,
            @Option(
                            names = "--lost",
                            paramLabel = "NODE",
                            arity = "1..*",
                            split = "[,\\s]+",
                            splitSynopsisLabel = ",",
                            description =
                                    "The nodes whose stores are gone for good. They are removed from the cluster.")
                    List<String> lost,
            @Option(names = "--yes", description = "Carries the recovery out. This cannot be undone.") boolean yes,
            @Option(names = "--json", description = "Prints JSON.") boolean json)
            throws IOException {
        JsonNode answer;
        try (Stores stores = options.open()) {
            answer = stores.require(StoreRequest.recover(options.region(), lost, yes));
        }
        say(json ? answer.toPrettyString() : RecoveryText.of(answer, yes));
        return yes && !answer.path("applied").asBoolean() ? 1 : 0;
    }

    private void say(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }
}
