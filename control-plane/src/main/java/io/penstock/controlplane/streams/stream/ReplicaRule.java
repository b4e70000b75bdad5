package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.support.problem.ProblemException;

/**
 * Applies a project's numbers of replicas to a stream's configuration. Pure.
 *
 * @param usual what a stream gets when its creator names no number
 * @param minimum the project's `min_replicas`
 */
record ReplicaRule(int usual, int minimum) {
    private static final String FIELD = "num_replicas";

    /** A copy of the configuration with the number that was asked for; null or a missing node asks for the usual one. */
    ObjectNode apply(JsonNode config, JsonNode asked) {
        long replicas = asked.isNumber() ? asked.asLong() : usual;
        if (replicas > 1 && replicas < minimum) {
            throw ProblemException.invalid(
                    FIELD,
                    "min_replicas",
                    "at least " + minimum + ", the project's minimum, or 1 for a stream without copies");
        }
        // Also without a minimum: the broker may not have heard yet that the project has lowered it.
        boolean exempt = replicas == 1 && (asked.isNumber() || MetadataFlag.SINGLE_REPLICA.isSet(config));
        ObjectNode out = MetadataFlag.SINGLE_REPLICA.set(config, exempt);
        return asked.isNumber() ? out.set(FIELD, asked) : out.put(FIELD, usual);
    }
}
