package io.penstock.broker.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.Durations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Reads and writes the JSON of requests and responses. */
final class Json {
    private static final int MAX_DURATION_CHARS = 32;
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(16)
                            .maxNumberLength(32)
                            .maxTokenCount(4096)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private Json() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static byte[] bytes(JsonNode json) {
        try {
            return MAPPER.writeValueAsBytes(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the missing node for what is no JSON. */
    static JsonNode read(byte[] bytes) {
        try {
            return MAPPER.readTree(bytes);
        } catch (IOException _) {
            return MissingNode.getInstance();
        }
    }

    /** Returns the value if it is an object with no other fields than these. */
    static JsonNode only(JsonNode value, String what, List<String> fields) throws RequestException {
        if (!value.isObject()) {
            throw ProblemCode.INVALID_REQUEST.refuse(what + " must be a JSON object with the fields " + fields + ".");
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            if (!fields.contains(field.getKey())) {
                throw ProblemCode.UNKNOWN_FIELD.refuse(
                        what + " has the field " + field.getKey() + ", and can have only " + fields + ".");
            }
        }
        return value;
    }

    static Duration duration(JsonNode value, String what, Duration longest) throws RequestException {
        try {
            if (value.isTextual() && value.asText().length() <= MAX_DURATION_CHARS) {
                Duration duration = Durations.parse(value.asText());
                if (!duration.isNegative() && duration.compareTo(longest) <= 0) {
                    return duration;
                }
            }
        } catch (IllegalArgumentException | ArithmeticException _) {
            // The refusal below says what is right.
        }
        throw ProblemCode.VALIDATION_FAILED.refuse(
                what + " must be a duration such as \"5s\", from 0s to " + longest.toSeconds() + "s.");
    }
}
