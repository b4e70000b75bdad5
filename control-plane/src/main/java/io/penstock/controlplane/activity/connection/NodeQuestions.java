package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;

/** Asks the nodes of all regions about one account. */
public interface NodeQuestions {
    /** Throws a problem when no node answers. */
    Answers ask(String accountId, Operation operation, ObjectNode question);

    /** What can be asked. */
    enum Operation {
        LIST,
        GET,
        KICK,
        USERS,
        TRAFFIC,
        EVENTS,
        ACCESS
    }

    /** The answer of one node that has something to say. */
    record Part(String serverId, String node, String cluster, JsonNode data) {}

    /** One row of a part. */
    record Row(Part from, JsonNode fields) {
        public String text(String field) {
            return fields.path(field).asText();
        }

        /** The row's place in the order that was asked for. */
        public String key() {
            return text("key");
        }
    }

    /** @param missing the nodes and regions that should have answered and did not */
    record Answers(List<Part> parts, List<String> missing) {
        public List<Row> rows(boolean descending) {
            Comparator<Row> order = Comparator.comparing(Row::key);
            return parts.stream()
                    .flatMap(part -> part.data().path("rows").valueStream().map(row -> new Row(part, row)))
                    .sorted(descending ? order.reversed() : order)
                    .toList();
        }

        public long total() {
            return parts.stream()
                    .mapToLong(part -> part.data().path("total").asLong())
                    .sum();
        }
    }
}
