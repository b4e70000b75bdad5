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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads tenants' JSON within bounds and with exact numbers. */
public final class JsonTrees {
    public static final int MAX_DIGITS = 100;
    public static final int MAX_EXPONENT = 400;
    private static final int MAX_SCHEMA_TOKENS = 100_000;

    /** Estimates of the heap for the parts of a tree, without their characters. */
    private static final int VALUE_BYTES = 32;

    private static final int STRING_BYTES = 40;
    private static final int MEMBER_BYTES = 48;
    private static final int CONTAINER_BYTES = 128;

    static final JsonFactory SCHEMAS = factory(MAX_SCHEMA_TOKENS);
    private static final JsonFactory PAYLOADS = factory(Long.MAX_VALUE);

    private JsonTrees() {}

    /** The factory keeps no table of field names, which all tenants would share. */
    private static JsonFactory factory(long maxTokens) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNumberLength(MAX_DIGITS)
                        .maxTokenCount(maxTokens)
                        .build())
                .build();
    }

    public static JsonNode readPayload(Input payload, Budget budget) {
        CharBuffer text = payload.text(budget);
        if (!text.isEmpty() && text.charAt(0) == '\uFEFF') {
            throw new Mismatch("the payload starts with a byte order mark");
        }
        budget.keep(2L * text.length());
        try (JsonParser parser = text.length() > Input.SLICE_BYTES
                ? PAYLOADS.createParser(Paced.text(text, budget))
                : PAYLOADS.createParser(text.array(), 0, text.length())) {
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
        budget.keep(VALUE_BYTES + (parser.currentToken() == JsonToken.VALUE_STRING ? STRING_BYTES : 0));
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
        budget.keep(CONTAINER_BYTES);
        Map<String, JsonNode> members = new LinkedHashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            budget.spend(2);
            budget.keep(MEMBER_BYTES + STRING_BYTES);
            parser.nextToken();
            try {
                if (members.put(name, value(parser, budget, level)) != null) {
                    throw new Mismatch("the key appears twice");
                }
            } catch (Mismatch e) {
                throw e.inField(name);
            }
        }
        return new ObjectNode(JsonNodeFactory.instance, Paced.members(members, budget));
    }

    private static JsonNode array(JsonParser parser, Budget budget, int level) throws IOException {
        budget.keep(CONTAINER_BYTES);
        List<JsonNode> items = new ArrayList<>();
        try {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser, budget, level));
            }
        } catch (Mismatch e) {
            throw e.inItem(items.size());
        }
        return new ArrayNode(JsonNodeFactory.instance, Paced.items(items, budget));
    }

    private static BigDecimal decimal(JsonParser parser, Budget budget) throws IOException {
        budget.spend(parser.getTextLength() / 8);
        budget.keep(VALUE_BYTES);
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
