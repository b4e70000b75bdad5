package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Broker;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.function.Function;

/** This node's answer to one question about one account. */
final class Answers {
    /** The question that the asker's own node answers alone. */
    static final String ACCESS = "ACCESS";

    private final Broker broker;
    private final AccountDirectory directory;
    private final RecentEvents events;
    private final UserRules rules;
    private final Function<String, Instant> countedSince;

    /** @param countedSince when this node began to count an account's traffic */
    Answers(
            Broker broker,
            AccountDirectory directory,
            RecentEvents events,
            UserRules rules,
            Function<String, Instant> countedSince) {
        this.countedSince = countedSince;
        this.broker = broker;
        this.directory = directory;
        this.events = events;
        this.rules = rules;
    }

    /** The answer names the nodes and regions that answer too, so that the asker knows when it has all. */
    ObjectNode to(String accountName, String operation, JsonNode question) {
        ObjectNode answer = JsonNodeFactory.instance
                .objectNode()
                .put("server_id", broker.identity().id())
                .put("node", broker.identity().name())
                .put("cluster", broker.identity().cluster());
        ArrayNode peers = answer.putArray("peers");
        if (!operation.equals(ACCESS)) {
            broker.cluster().nodes().keySet().forEach(peers::add);
            broker.regions().others().forEach(answer.putObject("regions")::put);
        }
        LoadedAccount account = directory.find(accountName);
        String node = question.path("node").textValue();
        boolean asked = node == null || node.equals(broker.identity().name());
        if (asked && operation.equals("EVENTS")) {
            // A callout's refusals are also kept for targets that this node has not loaded.
            answer.set("data", events.list(accountName, question));
        } else if (asked && account != null) {
            answer.set("data", data(account, operation, question));
        }
        return answer;
    }

    private ObjectNode data(LoadedAccount loaded, String operation, JsonNode question) {
        return switch (operation) {
            case "LIST" -> open(loaded).list(question);
            case "GET" -> open(loaded).detail(question);
            case "KICK" -> open(loaded).kick(question);
            case "USERS" -> open(loaded).users();
            case "TRAFFIC" ->
                open(loaded)
                        .traffic()
                        .put("since", countedSince.apply(loaded.key()).toString());
            case ACCESS -> access(loaded, question);
            default -> JsonNodeFactory.instance.objectNode().put("error", "unknown operation " + operation);
        };
    }

    private OpenConnections open(LoadedAccount loaded) {
        return new OpenConnections(broker, loaded.account());
    }

    private ObjectNode access(LoadedAccount loaded, JsonNode question) {
        UserRules.User user = new UserRules.User(
                question.path("signing_key").asText(),
                question.path("user_key").asText(),
                question.path("user_name").asText(),
                Texts.all(question.path("tags")));
        String subject = Subjects.fromUtf8(question.path("subject").asText());
        String queue = question.path("queue").textValue();
        return switch (rules.of(loaded.claims(), user)) {
            case UserRules.Result.Refused refused ->
                AccessCheck.verdict(AccessCheck.Reason.LOGIN_REFUSED).put("detail", refused.reason());
            case UserRules.Result.Granted granted -> {
                AccessCheck check = new AccessCheck(granted, loaded.account().restriction());
                yield question.path("action").asText().equals("publish")
                        ? check.publish(
                                subject,
                                loaded.account().mappings(),
                                broker.identity().domain())
                        : check.subscribe(subject, queue == null ? null : Subjects.fromUtf8(queue));
            }
        };
    }
}
