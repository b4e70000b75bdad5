package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns the query parameters of the two lists into questions to the nodes. Pure. */
record ConnectionQuery(Map<String, List<String>> parameters) {
    private static final int MAX_TEXT = 256;
    private static final List<String> KINDS = List.of("client", "websocket", "leaf", "mqtt");
    private static final List<String> LOGINS = List.of(ConnectionViews.ISSUED, "tenant_key", "callout");
    private static final List<String> REFUSALS = List.of("login", "permission", "limit", "message", "slow_consumer");
    private static final List<String> DISCONNECTS = List.of("disconnect", "leaf_disconnect");
    private static final List<String> SORTS = List.of(
            "connected_at",
            "last_active_at",
            "name",
            "user",
            "rtt",
            "subscriptions",
            "pending_bytes",
            "in_messages",
            "in_bytes",
            "out_messages",
            "out_bytes");

    /** The user or issuance whose connections are asked for. */
    Optional<String> credential() {
        return text("filter[issuance]").or(() -> text("filter[user]"));
    }

    ObjectNode connections(Window window) {
        String sort = text("sort").orElse("-connected_at");
        boolean descending = sort.startsWith("-");
        ObjectNode question =
                page(window, descending).put("sort", oneOf("sort", sort.substring(descending ? 1 : 0), SORTS));
        text("filter[subject]").ifPresent(subject -> {
            if (!SubjectPatterns.isPattern(subject)) {
                throw ProblemException.invalidQuery("filter[subject]", "must be a subject, such as orders.*");
            }
            question.put("subject", subject);
        });
        parameter("filter[consumer]").ifPresent(consumer -> {
            String[] names = consumer.split("/", -1);
            if (names.length != 2 || !Names.isBrokerName(names[0]) || !Names.isBrokerName(names[1])) {
                throw ProblemException.invalidQuery("filter[consumer]", "must be STREAM/CONSUMER");
            }
            question.put("consumer", names[0] + "." + names[1]);
        });
        return question;
    }

    ObjectNode events(Window window) {
        ObjectNode question = page(window, true);
        ArrayNode kinds = question.putArray("kinds");
        text("filter[type]").ifPresent(type -> {
            switch (type) {
                case "refusal" -> REFUSALS.forEach(kinds::add);
                case "disconnect" -> DISCONNECTS.forEach(kinds::add);
                default -> kinds.add(oneOf("filter[type]", type, REFUSALS));
            }
        });
        return question;
    }

    private ObjectNode page(Window window, boolean descending) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("limit", window.size() + 1)
                .put("after", window.after())
                .put("descending", descending)
                .put(
                        "kind",
                        text("filter[kind]")
                                .map(kind -> oneOf("filter[kind]", kind, KINDS))
                                .orElse(null))
                .put(
                        "login",
                        text("filter[login]")
                                .map(login -> oneOf("filter[login]", login, LOGINS))
                                .orElse(credential().isPresent() ? ConnectionViews.ISSUED : null))
                .put("node", text("filter[node]").orElse(null))
                .put("text", text("filter[text]").orElse(null));
    }

    private static String oneOf(String parameter, String value, List<String> allowed) {
        if (!allowed.contains(value)) {
            throw ProblemException.invalidQuery(parameter, "must be one of " + String.join(", ", allowed));
        }
        return value;
    }

    Optional<String> text(String name) {
        Optional<String> value = parameter(name);
        if (value.filter(text -> text.length() > MAX_TEXT || text.indexOf(0) >= 0)
                .isPresent()) {
            throw ProblemException.invalidQuery(name, "must be a text of at most " + MAX_TEXT + " characters");
        }
        return value;
    }

    private Optional<String> parameter(String name) {
        return parameters.getOrDefault(name, List.of()).stream()
                .findFirst()
                .map(String::strip)
                .filter(value -> !value.isEmpty());
    }
}
