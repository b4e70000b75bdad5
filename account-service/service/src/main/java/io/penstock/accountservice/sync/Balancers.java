package io.penstock.accountservice.sync;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Gatherers;

/** Reads and controls the balancer of each region through the system account. */
@ApplicationScoped
public class Balancers {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Set<String> ACTIONS = Set.of("pause", "resume", "drain", "cancel_drain");
    private static final int NOT_A_MEMBER = 10044;
    private static final int NO_LEADER = 10008;

    /** A region's plan, or why it cannot be read. One of the two is null. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Cluster(String region, JsonNode balancer, String problem) {}

    /** All regions, the default one first. */
    public record Clusters(List<Cluster> clusters) {}

    /** @param region may be left out if there is only one */
    public record Command(String region, String action, String node) {}

    private final SystemConnections system;
    private final AuditLog audit;
    private final ObjectMapper json;

    Balancers(SystemConnections system, AuditLog audit, ObjectMapper json) {
        this.system = system;
        this.audit = audit;
        this.json = json;
    }

    public Clusters read() {
        return new Clusters(system.all().stream()
                .gather(Gatherers.mapConcurrent(system.all().size(), this::read))
                .toList());
    }

    private Cluster read(SystemConnection region) {
        try {
            return ask(region, "info", "");
        } catch (ProblemException e) {
            return new Cluster(region.region(), null, e.getMessage());
        }
    }

    /** Safe to repeat. The request is audited before it is sent, because its answer may be lost. */
    public Cluster apply(Statement statement, Command command) {
        if (command == null || command.action() == null || !ACTIONS.contains(command.action())) {
            throw ProblemException.invalid("action must be pause, resume, drain or cancel_drain");
        }
        SystemConnection region =
                system.named(Objects.requireNonNullElse(command.region(), "").strip());
        String node = Objects.requireNonNullElse(command.node(), "").strip();
        Transaction.run(() -> audit.append(
                statement,
                "cluster." + command.action() + "_requested",
                SystemAccount.OWNER,
                Map.of("region", region.region(), "node", node)));
        return ask(region, command.action(), node);
    }

    private Cluster ask(SystemConnection region, String action, String node) {
        ObjectNode answer;
        try {
            byte[] body = region.askBalancer(action.toUpperCase(Locale.ROOT), node, TIMEOUT)
                    .orElseThrow(() -> unavailable("No metadata leader answers. A single node has no balancer."));
            answer = json.readValue(body, ObjectNode.class);
        } catch (NoConnectionException e) {
            throw unavailable("No node of this region can be reached.");
        } catch (IOException e) {
            throw unavailable("The metadata leader's answer is not valid JSON.");
        }
        return switch (answer.at("/error/err_code").asInt()) {
            case 0 -> new Cluster(region.region(), answer.remove(List.of("type", "cluster")), null);
            case NO_LEADER -> throw unavailable("The cluster has no metadata leader.");
            case NOT_A_MEMBER ->
                throw ProblemException.invalid("Region %s has no node named \"%s\".".formatted(region.region(), node));
            default ->
                throw ProblemException.invalid("The cluster refuses: "
                        + answer.at("/error/description").asText() + ".");
        };
    }

    private static ProblemException unavailable(String detail) {
        return ProblemException.of(503, "broker_unavailable", detail);
    }
}
