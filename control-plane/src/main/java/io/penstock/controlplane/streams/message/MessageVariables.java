package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.common.primitives.UnsignedLong;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelVariableResolver;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.Messages;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What an expression sees of one message. Each variable is made when it is first read. */
final class MessageVariables implements CelVariableResolver {
    static final Map<String, CelType> TYPES = Map.of(
            "json", SimpleType.DYN,
            "text", SimpleType.STRING,
            "subject", SimpleType.STRING,
            "headers", MapType.create(SimpleType.STRING, SimpleType.STRING),
            "seq", SimpleType.INT,
            "size", SimpleType.INT,
            "time", SimpleType.TIMESTAMP);

    private static final int MAX_DEPTH = 100;

    /** Field names are the tenant's, so they must not collect in a table that all parsers share. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private final RawMessage message;
    private final String decodedJson;
    private final Map<String, Optional<Object>> values = new HashMap<>();

    /** {@code decodedJson} replaces the payload as the source of {@code json}, unless it is null. */
    MessageVariables(RawMessage message, String decodedJson) {
        this.decodedJson = decodedJson;
        this.message = message;
    }

    @Override
    public Optional<Object> find(String name) {
        return values.computeIfAbsent(name, this::make);
    }

    /** Whether {@code json} was read and the payload is something else. */
    boolean lacksJson() {
        return values.containsKey("json") && values.get("json").isEmpty();
    }

    private Optional<Object> make(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "json" -> json();
                    case "text" -> text();
                    case "subject" -> message.subject();
                    case "headers" -> headers();
                    case "seq" -> message.seq();
                    case "size" -> (long) message.payload().length;
                    case "time" -> message.time();
                    default -> null;
                });
    }

    private String text() {
        return new String(message.payload(), StandardCharsets.UTF_8);
    }

    private Map<String, String> headers() {
        Map<String, String> first = new HashMap<>();
        Messages.headers(message.headers()).forEach((name, all) -> first.put(name, all.getFirst()));
        return first;
    }

    /** Null when the payload is not JSON. */
    private Object json() {
        String text = decodedJson == null ? text() : decodedJson;
        try (JsonParser parser = JSON.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text)) {
            Object value = parser.nextToken() == null ? null : value(parser);
            return parser.nextToken() == null ? value : null;
        } catch (IOException notJson) {
            return null;
        }
    }

    private static Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> fields = new HashMap<>();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    fields.put(name, value(parser));
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(value(parser));
                }
                yield items;
            }
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT -> integer(parser);
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            default -> NullValue.NULL_VALUE;
        };
    }

    /** Never a double, which would equal its neighbours. What fits no integer of CEL is a string of its digits. */
    private static Object integer(JsonParser parser) throws IOException {
        if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return parser.getLongValue();
        }
        BigInteger big = parser.getBigIntegerValue();
        return big.signum() > 0 && big.bitLength() <= Long.SIZE ? UnsignedLong.valueOf(big) : big.toString();
    }
}
