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
    public static final String KEY_LIMIT = "key_limit";
    private static final String RATE = "rate";
    static final String PREFIX = "penstock.";
    static final List<String> FIELDS = List.of(DEAD_LETTER_SUBJECT, KEY_TOKEN, KEY_LIMIT, HOLD, NAK_DELAY, RATE);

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
        for (String field : List.of(KEY_TOKEN, KEY_LIMIT)) {
            String number = metadata.path(PREFIX + field).asText().strip();
            // An earlier release stored any text under these keys.
            if (number.matches("[1-9][0-9]{0,8}") && (field.equals(KEY_TOKEN) || out.has(KEY_TOKEN))) {
                metadata.remove(PREFIX + field);
                out.put(field, Integer.parseInt(number));
            }
        }
        take(metadata, HOLD, WorkerSettings::hold).ifPresent(hold -> out.put(HOLD, hold.toNanos()));
        take(metadata, NAK_DELAY, WorkerSettings::nakDelays)
                .ifPresent(delays ->
                        delays.forEach(delay -> out.withArrayProperty(NAK_DELAY).add(delay.toNanos())));
        JsonNode rate = metadata.get(PREFIX + RATE);
        take(metadata, RATE, WorkerSettings::rateGap).ifPresent(_ -> out.set(RATE, rate));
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

    /** The reverse of {@link #asFields}. An empty text, an empty list and a hold of zero set nothing. */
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
            case RATE -> value.asText("").isEmpty() ? "" : checked(field, Stream.of(value), WorkerSettings::rateGap);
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
