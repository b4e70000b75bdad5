package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Asks the broker what is {@link Uncopied}. */
@ApplicationScoped
class UncopiedSearch {
    private final JetStream jetStream;

    UncopiedSearch(JetStream jetStream) {
        this.jetStream = jetStream;
    }

    Uncopied find(String account, StreamInfo old, StreamInfo live) {
        long from = FailbackPlan.firstUncopied(old, live, (stream, query) -> jetStream.message(account, stream, query));
        JsonNode found =
                ask(account, old.name(), JsonNodeFactory.instance.objectNode().put("start_seq", from));
        long messages = found.path("messages").asLong();
        return new Uncopied(
                messages == 0 ? old.lastSeq() + 1 : found.path("first_seq").asLong(),
                found.path("copied_seq").asLong(),
                messages,
                found.path("total").asLong(),
                found.path("in_place").asBoolean(),
                found.path("identity").asText(),
                found.path("erased").valueStream().map(JsonNode::asLong).toList());
    }

    /** The page of uncopied jobs that begins at an offset; empty behind the last one. */
    List<JsonNode> jobs(String account, String stream, long offset) {
        return ask(account, stream, JsonNodeFactory.instance.objectNode().put("offset", offset))
                .path("jobs")
                .valueStream()
                .toList();
    }

    private JsonNode ask(String account, String stream, ObjectNode page) {
        return jetStream.call(account, "STREAM.UNCOPIED." + stream, page);
    }
}
