package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Set;
import java.util.stream.Collectors;

/** The public keys of an account's users that are connected now. Needs no caller. */
@ApplicationScoped
public class ConnectedKeys {
    private final NodeQuestions nodes;

    ConnectedKeys(NodeQuestions nodes) {
        this.nodes = nodes;
    }

    /** Throws a problem unless every node answers, so that a key that is absent is not connected. */
    public Set<String> of(String accountId) {
        NodeQuestions.Answers answers =
                nodes.ask(accountId, NodeQuestions.Operation.USERS, JsonNodeFactory.instance.objectNode());
        if (!answers.missing().isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE, "No answer came from " + String.join(", ", answers.missing()) + ".");
        }
        return answers.parts().stream()
                .flatMap(part -> part.data().path("keys").valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toUnmodifiableSet());
    }
}
