package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.connection.NodeQuestions;
import io.penstock.controlplane.testing.Contract.Operation;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One node on which an account has at most one connection. It applies no filter, and allows everything. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingNodeQuestions implements NodeQuestions {
    public static final String CONNECTION = "node1-1";

    private final Map<String, ObjectNode> open = new ConcurrentHashMap<>();
    private final Map<String, ObjectNode> prepared = new ConcurrentHashMap<>();
    private final Map<String, ObjectNode> asked = new ConcurrentHashMap<>();
    private final Set<String> incomplete = ConcurrentHashMap.newKeySet();

    /** From now on a second node fails to answer about the account. */
    public void loseNode(String accountId) {
        incomplete.add(accountId);
    }

    /** From now on the node gives this answer. */
    public void answer(String accountId, Operation operation, String fields) {
        prepared.put(accountId + operation, SampleOf.json(fields));
    }

    /** The latest such question. */
    public ObjectNode asked(String accountId, Operation operation) {
        return asked.get(accountId + operation);
    }

    /** Connects a client or leaf link, which replaces the account's earlier one. */
    public void connect(String accountId, String id, String kind, String userKey, String name) {
        String now = Instant.now().toString();
        open.put(
                accountId,
                JsonNodeFactory.instance
                        .objectNode()
                        .put("id", id)
                        .put("key", id)
                        .put("kind", kind)
                        .put("login", "credential")
                        .put("user_key", userKey)
                        .put("name", name)
                        .put("connected_at", now)
                        .put("last_active_at", now)
                        .put("in_messages", 0)
                        .put("out_messages", 0));
    }

    /** Says how the account's connection logged in. */
    public void signedBy(String accountId, String login, String issuerKey) {
        open.get(accountId).put("login", login).put("issuer_key", issuerKey);
    }

    public void disconnect(String accountId) {
        open.remove(accountId);
    }

    @Override
    public Answers ask(String accountId, Operation operation, ObjectNode question) {
        ObjectNode row = open.get(accountId);
        boolean named = row != null && row.path("id").equals(question.path("id"));
        ObjectNode empty = JsonNodeFactory.instance.objectNode();
        ObjectNode data = switch (operation) {
            case GET -> named ? row : null;
            case KICK -> named ? open.remove(accountId) : null;
            case LIST ->
                row == null
                        ? empty
                        : empty.put("total", 1).set("rows", empty.arrayNode().add(row));
            case ACCESS -> empty.put("allowed", true).put("reason", "no_allow_list");
            case TRAFFIC -> empty.put("since", Instant.EPOCH.toString());
            case USERS, EVENTS -> empty;
        };
        data = prepared.getOrDefault(accountId + operation, data);
        asked.put(accountId + operation, question);
        return new Answers(
                data == null ? List.of() : List.of(new Part("NODE1", "n1", "", data)),
                incomplete.contains(accountId) ? List.of("n2") : List.of());
    }
}
