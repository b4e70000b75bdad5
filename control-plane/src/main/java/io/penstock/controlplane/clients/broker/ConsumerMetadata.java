package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.protocol.text.WorkerSettings;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Consumer settings that are fields in the API and metadata in the broker. Pure. */
public final class ConsumerMetadata {
    public static final String DEAD_LETTER_SUBJECT = "dead_letter_subject";

    public static final String HOLD = "hold";
    public static final String NAK_DELAY = "nak_delay";
    private static final String KEY_TOKEN = "key_token";
    static final String PREFIX = "penstock.";
    static final List<String> FIELDS = List.of(DEAD_LETTER_SUBJECT, KEY_TOKEN, HOLD, NAK_DELAY);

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
        take(metadata, HOLD, WorkerSettings::hold).ifPresent(hold -> out.put(HOLD, hold.toNanos()));
        take(metadata, NAK_DELAY, WorkerSettings::nakDelays)
                .ifPresent(delays ->
                        delays.forEach(delay -> out.withArrayProperty(NAK_DELAY).add(delay.toNanos())));
        return metadata.isEmpty() ? out.without("metadata") : out;
    }

    /** Removes a key and returns its value. A value that cannot be read stays ordinary metadata. */
    private static <T> Optional<T> take(ObjectNode metadata, String field, Function<String, T> parser) {
        try {
            Optional<T> value = Optional.ofNullable(
                            metadata.path(PREFIX + field).textValue())
                    .map(parser);
            metadata.remove(PREFIX + field);
            return value;
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** The reverse of {@link #asFields}. An empty subject, an empty list and a hold of zero set nothing. */
    public static ObjectNode asMetadata(JsonNode config) {
        ObjectNode out = config.deepCopy();
        for (String field : FIELDS) {
            JsonNode value = out.remove(field);
            String text = value == null ? "" : text(field, value);
            if (!text.isEmpty()) {
                out.withObjectProperty("metadata").put(PREFIX + field, text);
            }
        }
        return out;
    }

    private static String text(String field, JsonNode value) {
        return switch (field) {
            case HOLD -> value.asLong() == 0 ? "" : checked(field, Stream.of(value), WorkerSettings::hold);
            case NAK_DELAY -> value.isEmpty() ? "" : checked(field, value.valueStream(), WorkerSettings::nakDelays);
            default -> value.asText("");
        };
    }

    /** Applies the broker's own check, so that the refusal names the API's field. */
    private static String checked(String field, Stream<JsonNode> nanos, Consumer<String> parser) {
        String text = nanos.map(one -> one.isNumber() ? Durations.format(one.asLong()) : one.asText())
                .collect(Collectors.joining(" "));
        try {
            parser.accept(text);
            return text;
        } catch (IllegalArgumentException refused) {
            throw ProblemException.invalid(field, "range", refused.getMessage().replaceFirst(".*? must be ", ""));
        }
    }
}
