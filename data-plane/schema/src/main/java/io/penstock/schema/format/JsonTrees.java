package io.penstock.schema.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.CharBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Reads tenants' JSON within bounds and with exact numbers. */
public final class JsonTrees {
    public static final int MAX_TOKENS = 100_000;
    public static final int MAX_DIGITS = 100;
    public static final int MAX_EXPONENT = 400;

    /** Keeps no table of field names, which all tenants would share. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(MAX_DIGITS)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build();

    private JsonTrees() {}

    public static JsonNode readPayload(Input payload, Budget budget) {
        CharBuffer text = payload.text(budget);
        if (!text.isEmpty() && text.charAt(0) == '\uFEFF') {
            throw new Mismatch("the payload starts with a byte order mark");
        }
        try (JsonParser parser = FACTORY.createParser(text.array(), 0, text.length())) {
            return read(parser, budget);
        } catch (JsonProcessingException e) {
            // Jackson's message would quote the payload.
            throw new Mismatch(
                    "the payload is not JSON (line " + e.getLocation().getLineNr() + ", column "
                            + e.getLocation().getColumnNr() + ")");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static JsonNode read(JsonParser parser, Budget budget) throws IOException {
        try {
            if (parser.nextToken() == null) {
                throw new Mismatch("there is no JSON value");
            }
            JsonNode value = value(parser, budget, 0);
            if (parser.nextToken() != null) {
                throw new Mismatch("more text follows the JSON value");
            }
            return value;
        } catch (StreamConstraintsException e) {
            throw new Budget.Exhausted(e.getOriginalMessage().replaceFirst(", from `.*`", ""));
        }
    }

    private static JsonNode value(JsonParser parser, Budget budget, int level) throws IOException {
        budget.spend(1);
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser, budget, Budget.deeper(level));
            case START_ARRAY -> array(parser, budget, Budget.deeper(level));
            case VALUE_STRING -> new TextNode(parser.getText());
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? new BigIntegerNode(decimal(parser, budget).toBigInteger())
                        : new LongNode(parser.getLongValue());
            case VALUE_NUMBER_FLOAT -> new DecimalNode(decimal(parser, budget));
            case VALUE_TRUE -> BooleanNode.TRUE;
            case VALUE_FALSE -> BooleanNode.FALSE;
            default -> NullNode.instance;
        };
    }

    private static JsonNode object(JsonParser parser, Budget budget, int level) throws IOException {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            budget.spend(2);
            parser.nextToken();
            try {
                if (object.replace(name, value(parser, budget, level)) != null) {
                    throw new Mismatch("the key appears twice");
                }
            } catch (Mismatch e) {
                throw e.inField(name);
            }
        }
        return object;
    }

    private static JsonNode array(JsonParser parser, Budget budget, int level) throws IOException {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        try {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(value(parser, budget, level));
            }
        } catch (Mismatch e) {
            throw e.inItem(array.size());
        }
        return array;
    }

    private static BigDecimal decimal(JsonParser parser, Budget budget) throws IOException {
        budget.spend(parser.getTextLength() / 8);
        try {
            BigDecimal number = parser.getDecimalValue();
            if (Math.abs(number.precision() - 1L - number.scale()) > MAX_EXPONENT) {
                throw exponentTooLarge();
            }
            return number;
        } catch (NumberFormatException e) {
            throw exponentTooLarge();
        }
    }

    private static Budget.Exhausted exponentTooLarge() {
        return new Budget.Exhausted("a number's exponent is beyond " + MAX_EXPONENT);
    }

    /** Returns a copy whose objects have sorted keys. */
    public static JsonNode sorted(JsonNode node) {
        if (node.isArray()) {
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(node.valueStream().map(JsonTrees::sorted).toList());
        }
        if (!node.isObject()) {
            return node;
        }
        Map<String, JsonNode> members = new TreeMap<>();
        node.forEachEntry((name, value) -> members.put(name, sorted(value)));
        return new ObjectNode(JsonNodeFactory.instance, members);
    }
}
