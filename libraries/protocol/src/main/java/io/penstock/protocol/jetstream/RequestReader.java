package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads a request by the rules of Go's encoding/json, which nats-server uses, into a tree that binds to the request's
 * record without coercion. Field names match in any case. A repeated field replaces a value and extends an object. A
 * number must be a whole one of its Go type. Null leaves a number, flag or string as it is.
 */
final class RequestReader {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Fields that are uint64 in every request. */
    private static final Set<String> UNSIGNED =
            Set.of("seq", "keep", "first_seq", "opt_start_seq", "up_to_seq", "rate_limit_bps");

    /** The only int32 of the API. Every other int has 64 bits in Go. */
    private static final String INT32 = "max_msg_size";

    private record Field(String name, Type type) {}

    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (RecordComponent component : type.getRecordComponents()) {
                JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
                String name = property == null ? component.getName() : property.value();
                fields.put(name, new Field(name, component.getGenericType()));
            }
            return Collections.unmodifiableMap(fields);
        }
    };

    private final JsonParser in;
    private final Class<?> request;
    private final boolean strict;
    private final Deque<String> path = new ArrayDeque<>();

    RequestReader(JsonParser in, Class<?> request, boolean strict) {
        this.in = in;
        this.request = request;
        this.strict = strict;
    }

    /** Reads exactly one value when {@code single}, else any number of objects on top of each other. */
    ObjectNode read(boolean single) throws IOException, InvalidJsonException {
        ObjectNode tree = NODES.objectNode();
        int values = 0;
        while (in.nextToken() != null) {
            if (++values > 1 && single) {
                throw new InvalidJsonException(
                        "invalid character '" + in.getText().charAt(0) + "' after top-level value");
            }
            if (in.currentToken() != JsonToken.VALUE_NULL) {
                fields(request, tree);
            }
        }
        if (values == 0 && single) {
            throw new InvalidJsonException("unexpected end of JSON input");
        }
        return tree;
    }

    private ObjectNode fields(Class<?> type, ObjectNode tree) throws IOException, InvalidJsonException {
        expect(in.currentToken() == JsonToken.START_OBJECT, "server." + type.getSimpleName());
        Map<String, Field> fields = FIELDS.get(type);
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            Field field = fields.get(name);
            in.nextToken();
            if (field == null) {
                if (strict && !isPedantic(name)) {
                    throw new InvalidJsonException("json: unknown field \"" + name + "\"");
                }
                in.skipChildren();
                continue;
            }
            path.addLast(field.name());
            JsonNode value = value(field.type(), tree.get(field.name()));
            path.removeLast();
            if (value == null) {
                tree.remove(field.name());
            } else {
                tree.set(field.name(), value);
            }
        }
        return tree;
    }

    /** A request that is a stream's configuration may carry this switch, which is read separately. */
    private boolean isPedantic(String name) {
        return request == StreamConfig.class && path.isEmpty() && name.equalsIgnoreCase("pedantic");
    }

    /** The value at the current token, or null for none. {@code before} is the field's earlier value, or null. */
    private JsonNode value(Type type, JsonNode before) throws IOException, InvalidJsonException {
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        JsonToken token = in.currentToken();
        if (raw.isEnum()) {
            if (token != JsonToken.VALUE_STRING) {
                throw new InvalidJsonException("can not unmarshal \"" + in.getText() + "\"");
            }
            return NODES.textNode(in.getText());
        }
        if (token == JsonToken.VALUE_NULL) {
            return raw.isPrimitive() || raw == String.class ? before : null;
        }
        if (raw == String.class) {
            expect(token == JsonToken.VALUE_STRING, "string");
            return NODES.textNode(wellFormed(in.getText()));
        }
        if (raw == boolean.class) {
            expect(token.isBoolean(), "bool");
            return NODES.booleanNode(token == JsonToken.VALUE_TRUE);
        }
        if (raw == int.class) {
            return NODES.numberNode(Math.clamp(number(), Integer.MIN_VALUE, Integer.MAX_VALUE));
        }
        if (raw == long.class || raw == Long.class) {
            return NODES.numberNode(number());
        }
        if (raw == Instant.class) {
            return time();
        }
        if (raw == List.class) {
            return list(((ParameterizedType) type).getActualTypeArguments()[0]);
        }
        ObjectNode object = before instanceof ObjectNode earlier ? earlier : NODES.objectNode();
        if (raw == Map.class) {
            return strings(object);
        }
        return raw.isRecord() ? fields(raw, object) : in.<JsonNode>readValueAsTree();
    }

    /** An unsigned number above what a long holds counts as the largest long: no sequence gets that far. */
    private long number() throws IOException, InvalidJsonException {
        boolean unsigned = UNSIGNED.contains(path.getLast());
        boolean small = INT32.equals(path.getLast());
        String goType = unsigned ? "uint64" : small ? "int32" : "int64";
        expect(in.currentToken() == JsonToken.VALUE_NUMBER_INT, goType);
        boolean signed = in.getTextCharacters()[in.getTextOffset()] == '-';
        expect(!(unsigned && signed), goType);
        if (in.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            BigInteger value = in.getBigIntegerValue();
            expect(unsigned && value.bitLength() <= Long.SIZE, goType);
            return Long.MAX_VALUE;
        }
        expect(!small || in.getNumberType() == JsonParser.NumberType.INT, goType);
        return in.getLongValue();
    }

    private JsonNode time() throws IOException, InvalidJsonException {
        if (in.currentToken() != JsonToken.VALUE_STRING) {
            throw new InvalidJsonException("Time.UnmarshalJSON: input is not a JSON string");
        }
        String text = in.getText();
        try {
            return NODES.textNode(GoTime.format(GoTime.parseRequested(text)));
        } catch (DateTimeException e) {
            throw new InvalidJsonException("parsing time \"" + text
                    + "\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"" + text + "\" as \"2006\"");
        }
    }

    private ArrayNode list(Type element) throws IOException, InvalidJsonException {
        expect(in.currentToken() == JsonToken.START_ARRAY, element == String.class ? "[]string" : "slice");
        ArrayNode list = NODES.arrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            JsonNode value = value(element, null);
            if (value != null) {
                list.add(value);
            } else if (element == String.class) {
                list.add("");
            } else if (element == Long.class) {
                list.add(0L);
            } else {
                list.addObject();
            }
        }
        return list;
    }

    private ObjectNode strings(ObjectNode map) throws IOException, InvalidJsonException {
        expect(in.currentToken() == JsonToken.START_OBJECT, "map[string]string");
        for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
            in.nextToken();
            map.set(wellFormed(key), value(String.class, NODES.textNode("")));
        }
        return map;
    }

    /** Replaces surrogates without a partner, which UTF-8 cannot store, as Go does. */
    private static String wellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                StringBuilder out = new StringBuilder(text.length());
                text.codePoints()
                        .forEach(c -> out.appendCodePoint(Character.getType(c) == Character.SURROGATE ? 0xFFFD : c));
                return out.toString();
            }
        }
        return text;
    }

    private void expect(boolean fits, String goType) throws IOException, InvalidJsonException {
        if (fits) {
            return;
        }
        String found = switch (in.currentToken()) {
            case START_OBJECT -> "object";
            case START_ARRAY -> "array";
            case VALUE_STRING -> "string";
            case VALUE_TRUE, VALUE_FALSE -> "bool";
            default -> goType.contains("int") ? "number " + in.getText() : "number";
        };
        String place = path.isEmpty() ? "value" : "struct field " + owner() + String.join(".", path);
        throw new InvalidJsonException("json: cannot unmarshal " + found + " into Go " + place + " of type " + goType);
    }

    /** The name clients know the request by. */
    private String owner() {
        return switch (request.getSimpleName()) {
            case "StreamConfig" -> "StreamConfigRequest.StreamConfig.";
            case "ConsumerCreate" -> "ConsumerConfig.";
            case "PullRequest" -> "JSApiConsumerGetNextRequest.";
            case "MessageGetRequest" -> "JSApiMsgGetRequest.";
            default -> request.getSimpleName() + ".";
        };
    }
}
