package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Consumer settings that are fields in the API and metadata in the broker. Pure. */
public final class ConsumerMetadata {
    public static final String DEAD_LETTER_SUBJECT = "dead_letter_subject";

    private static final String KEY_TOKEN = "key_token";
    static final String PREFIX = "penstock.";
    private static final List<String> FIELDS = List.of(DEAD_LETTER_SUBJECT, KEY_TOKEN);

    private ConsumerMetadata() {}

    /** Refuses a request body that names one of the metadata keys. */
    public static void refuseIn(JsonNode body) {
        FIELDS.forEach(field -> MetadataFlag.refuseKey(body, PREFIX + field, field));
    }

    /** A copy of the broker's configuration with the settings as fields. */
    public static ObjectNode asFields(JsonNode config) {
        ObjectNode out = config.deepCopy();
        if (!(out.get("metadata") instanceof ObjectNode metadata)) {
            return out;
        }
        JsonNode subject = metadata.remove(PREFIX + DEAD_LETTER_SUBJECT);
        if (subject != null && !subject.asText().isEmpty()) {
            out.set(DEAD_LETTER_SUBJECT, subject);
        }
        String token = metadata.path(PREFIX + KEY_TOKEN).asText().strip();
        // An earlier release stored any text under this key.
        if (token.matches("[1-9][0-9]{0,8}")) {
            metadata.remove(PREFIX + KEY_TOKEN);
            out.put(KEY_TOKEN, Integer.parseInt(token));
        }
        return metadata.isEmpty() ? out.without("metadata") : out;
    }

    /** The reverse of {@link #asFields}. An empty subject sets nothing. */
    public static ObjectNode asMetadata(JsonNode config) {
        ObjectNode out = config.deepCopy();
        for (String field : FIELDS) {
            JsonNode value = out.remove(field);
            if (value != null && !value.asText("").isEmpty()) {
                out.withObjectProperty("metadata").put(PREFIX + field, value.asText());
            }
        }
        return out;
    }
}
