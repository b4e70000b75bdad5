package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Asks the broker for the status of streams and consumers, and gives it in the API's form. */
@ApplicationScoped
public class Statuses {
    /** How long a list waits for the statuses of its rows. */
    private static final Duration LIST_WAIT = Duration.ofSeconds(3);

    private final JetStream jetStream;

    Statuses(JetStream jetStream) {
        this.jetStream = jetStream;
    }

    public ObjectNode stream(String account, String stream) {
        return StatusViews.stream(jetStream.call(account, "STREAM.STATUS." + stream, null));
    }

    public ObjectNode consumer(String account, String stream, String consumer) {
        return StatusViews.consumer(withPending(account, stream, consumer, null, 0));
    }

    /** The broker's answer as it is, with up to {@code limit} pending messages behind the cursor {@code after}, which may be null. */
    public JsonNode withPending(String account, String stream, String consumer, String after, int limit) {
        ObjectNode page = JsonNodeFactory.instance.objectNode().put("limit", limit);
        if (after != null) {
            page.put("after", after);
        }
        return jetStream.call(account, "CONSUMER.STATUS." + stream + "." + consumer, page);
    }

    /** Sets {@code status} in each row; null where the broker does not tell. */
    public static void addTo(List<ObjectNode> rows, UnaryOperator<ObjectNode> status) {
        // The tasks get copies, since a late one may still run while the rows are changed.
        List<ObjectNode> copies = rows.stream().map(ObjectNode::deepCopy).toList();
        List<Optional<ObjectNode>> found = Parallel.asFarAsPossible(copies, status, LIST_WAIT);
        for (int i = 0; i < rows.size(); i++) {
            rows.get(i).set("status", found.get(i).orElse(null));
        }
    }
}
