package io.penstock.broker.leaf;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.permission.SubjectPermission;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads and writes the JSON of a leaf link's INFO and CONNECT. */
public final class LeafJson {
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(16).build())
            .build());

    private LeafJson() {}

    public static ObjectNode object() {
        return JSON.createObjectNode();
    }

    /** @throws IOException when the bytes are no JSON object */
    public static ObjectNode read(byte[] bytes, int offset, int length) throws IOException {
        if (JSON.readTree(bytes, offset, length) instanceof ObjectNode object) {
            return object;
        }
        throw new IOException("it is not a JSON object");
    }

    /** The line of an operation, without the fields that are null or false. */
    public static byte[] line(String verb, ObjectNode json) {
        json.properties()
                .removeIf(field -> field.getValue().isNull()
                        || (field.getValue().isBoolean() && !field.getValue().asBoolean()));
        return (verb + " " + json + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    public static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /** Reads {@code {allow, deny}}. */
    public static SubjectPermission permission(JsonNode lists) {
        return SubjectPermission.ofUtf8(texts(lists.path("allow")), texts(lists.path("deny")));
    }
}
