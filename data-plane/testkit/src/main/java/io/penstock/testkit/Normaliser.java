package io.penstock.testkit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes out of an answer what differs between two servers that behave the same: times, random names, versions. */
public final class Normaliser {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String END_OF_HEADERS = "\\r\\n\\r\\n";
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z");
    private static final Pattern ACK_TIME =
            Pattern.compile("(\\$JS\\.ACK\\.[^. ]+\\.[^. ]+\\.\\d+\\.\\d+\\.\\d+)\\.\\d{15,}");
    /** The last field of the header is a hash of the origin's creation time. */
    private static final Pattern SOURCE_IDENTITY =
            Pattern.compile("(Nats-Stream-Source: (?:[^ ]+ ){5})\\w{8}(?=\\\\r)");

    private static final Pattern SIZES = Pattern.compile("^(HMSG .*) \\d+ \\d+$|^(MSG .*) \\d+$");

    /** Values that are the server's own business; that the field is there is compared, its value is not. */
    private static final Set<String> OWN =
            Set.of("_nats.ver", "_nats.level", "leader", "level", "server_id", "id", "active");

    private Normaliser() {}

    public static String normalise(String item) {
        int bar = item.indexOf('|');
        if (bar < 0) {
            return item;
        }
        String line = ACK_TIME.matcher(item.substring(0, bar)).replaceAll("$1.<time>");
        String body = SOURCE_IDENTITY.matcher(item.substring(bar + 1)).replaceAll("$1<identity>");
        int headersEnd = body.startsWith("NATS/1.0") ? body.indexOf(END_OF_HEADERS) : -1;
        int start = headersEnd < 0 ? 0 : headersEnd + END_OF_HEADERS.length();
        String headers = TIME.matcher(body.substring(0, start)).replaceAll("<time>");
        String payload = body.substring(start);
        // Sizes follow from times and versions inside.
        String head = SIZES.matcher(line).replaceAll("$1$2").stripTrailing();
        return head + "|" + headers
                + (payload.startsWith("{")
                        ? json(payload)
                        : TIME.matcher(payload).replaceAll("<time>"));
    }

    private static String json(String body) {
        try {
            return JSON.writeValueAsString(sorted(JSON.readTree(body), ""));
        } catch (JsonProcessingException e) {
            return body;
        }
    }

    private static JsonNode sorted(JsonNode node, String name) {
        if (OWN.contains(name) && node.isValueNode()) {
            return TextNode.valueOf("<" + name + ">");
        }
        if (node instanceof ObjectNode object) {
            Map<String, JsonNode> fields = new TreeMap<>();
            object.properties().forEach(field -> fields.put(field.getKey(), sorted(field.getValue(), field.getKey())));
            // Only Penstock notes that a mirror was created with mirror_direct.
            fields.remove("_nats.mirror.follows");
            ObjectNode ordered = JSON.createObjectNode();
            fields.forEach(ordered::set);
            return ordered;
        }
        if (node instanceof ArrayNode array) {
            Stream<JsonNode> elements = array.valueStream().map(element -> sorted(element, ""));
            // nats-server lists the states of a stream's sources in any order.
            if (name.equals("sources") && array.path(0).has("active")) {
                elements = elements.sorted(Comparator.comparing(JsonNode::toString));
            }
            return JSON.createArrayNode().addAll(elements.toList());
        }
        if (node.isTextual()) {
            return TextNode.valueOf(TIME.matcher(node.textValue()).replaceAll("<time>"));
        }
        return node;
    }
}
