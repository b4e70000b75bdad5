package io.penstock.controlplane.clients.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.platform.tenancy.Scope;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.function.Function;

/**
 * Dry runs of changes in the database: the change itself runs, with every check and constraint, and its transaction is undone. So a dry
 * run cannot say something else than the change would.
 */
@ApplicationScoped
class DryRuns {
    /** Fields that tell when and not what. */
    private static final List<String> NOISE = List.of("etag", "updated_at", "sync", "usage");

    private final Caller caller;
    private final ObjectMapper json;

    DryRuns(Caller caller, ObjectMapper json) {
        this.caller = caller;
        this.json = json;
    }

    /** Carries the outcome out of the transaction that it ends. */
    private static final class Undone extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final transient Outcome<?> outcome;

        Undone(Outcome<?> outcome) {
            super(null, null, false, false);
            this.outcome = outcome;
        }
    }

    /** Runs the change on the object `id` and takes it back. */
    DryRun of(String id, Function<Scope, ? extends Outcome<?>> work) {
        try {
            return caller.onResource(id, scope -> {
                throw new Undone(work.apply(scope));
            });
        } catch (Undone undone) {
            return view(undone.outcome);
        }
    }

    DryRun view(Outcome<?> outcome) {
        JsonNode before = shown(outcome.before());
        JsonNode after = shown(outcome.after());
        return new DryRun(
                true, Views.changes(before, after), outcome.affected(), outcome.warnings(), outcome.restorableUntil());
    }

    private JsonNode shown(Object view) {
        if (view == null) {
            return json.createObjectNode();
        }
        ObjectNode node = json.valueToTree(view);
        node.remove(NOISE);
        return node;
    }
}
