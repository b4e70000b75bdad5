package io.penstock.accountservice.sync;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.statement.Statement;
import io.penstock.support.nats.StoreRequest;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/** Lists the nodes' kept items, and passes an operator's restore, discard or recovery on to the nodes. */
@ApplicationScoped
public class Stores {
    private static final String UNREACHABLE = "No node of this region can be reached.";

    /** Each region's listing, or its {@code problem}. The default region is first. */
    public record Listings(List<JsonNode> clusters) {}

    /** @param answer the node's answer, which may be an error; null if there was none */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Outcome(JsonNode answer) {}

    private final SystemConnections system;
    private final AuditLog audit;

    Stores(SystemConnections system, AuditLog audit) {
        this.system = system;
        this.audit = audit;
    }

    public Listings list() {
        return new Listings(system.all().stream()
                .gather(Gatherers.mapConcurrent(system.all().size(), Stores::listing))
                .toList());
    }

    private static JsonNode listing(SystemConnection region) {
        try {
            return region.stores().list(region.region());
        } catch (NoConnectionException _) {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("region", region.region())
                    .put("problem", UNREACHABLE);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    /** Safe to repeat. A change is audited before it is sent, because its answer may be lost. */
    public Outcome send(Statement statement, StoreRequest request) {
        String action = request == null ? "" : request.action();
        boolean aboutItem = action.equals(StoreRequest.RESTORE) || action.equals(StoreRequest.DISCARD);
        if (!aboutItem && !action.equals(StoreRequest.RECOVER)) {
            throw ProblemException.invalid("action must be restore, discard or recover");
        }
        if (aboutItem && (request.node().isEmpty() || request.id().isEmpty())) {
            throw ProblemException.invalid("node and id are required");
        }
        SystemConnection region = system.named(request.region());
        if (aboutItem) {
            record(
                    statement,
                    "store." + action + "_requested",
                    Map.of(
                            "region",
                            region.region(),
                            "node",
                            request.node(),
                            "id",
                            request.id(),
                            "name",
                            request.name()));
        } else if (request.apply()) {
            record(statement, "cluster.recover_requested", Map.of("region", region.region(), "lost", request.lost()));
        }
        try {
            return new Outcome(region.stores().send(request).orElse(null));
        } catch (NoConnectionException _) {
            throw ProblemException.of(503, "broker_unavailable", UNREACHABLE);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    private void record(Statement statement, String action, Map<String, ?> details) {
        Transaction.run(() -> audit.append(statement, action, SystemAccount.OWNER, details));
    }

    private static ProblemException interrupted() {
        Thread.currentThread().interrupt();
        return ProblemException.of(503, "broker_unavailable", "The wait for the nodes was interrupted.");
    }
}
