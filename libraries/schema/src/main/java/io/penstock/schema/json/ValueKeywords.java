package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.penstock.schema.format.Budget;
import io.penstock.schema.pattern.BoundedPattern;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The keywords that compare values. The library's versions put JSON nodes into hash sets, which take quadratic time when
 * hashes collide, and let an integer such as 1e64 pass a maximum of 5.
 */
final class ValueKeywords implements KeywordValidator {
    static final Set<String> NAMES = Set.of(
            "enum", "const", "uniqueItems", "multipleOf", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum");
    private static final int LONG_DIGITS = 18;
    private static final int MAX_RULE_CHARS = 300;
    private static final int KEY_BYTES = 96;

    /** The heap for a character of a key, in a builder that has just doubled. */
    private static final int KEY_CHAR_BYTES = 4;

    private final String keyword;
    private final SchemaLocation location;
    private final String rule;
    private final BiPredicate<JsonNode, Budget> test;

    ValueKeywords(String keyword, JsonNode schema, SchemaLocation location, Budget compiling) {
        JsonNode argument = schema.get(keyword);
        this.keyword = keyword;
        this.location = location;
        switch (keyword) {
            case "uniqueItems" -> {
                rule = "the items must be unique";
                test = (value, budget) -> !argument.asBoolean()
                        || !value.isArray()
                        || keys(value, budget).size() == value.size();
            }
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum" -> {
                if (!argument.isNumber()) {
                    throw new IllegalArgumentException("must be a number");
                }
                int direction = Bounds.isUpper(keyword) ? -1 : 1;
                boolean exclusive = Bounds.isExclusive(keyword, schema);
                BigDecimal limit = argument.decimalValue();
                rule = "the " + (exclusive ? "exclusive " : "") + (direction < 0 ? "maximum" : "minimum") + " is "
                        + argument;
                test = (value, _) -> !value.isNumber()
                        || direction * Integer.signum(value.decimalValue().compareTo(limit)) >= (exclusive ? 1 : 0);
            }
            case "multipleOf" -> {
                if (argument.decimalValue().signum() <= 0) {
                    throw new IllegalArgumentException("must be a number above 0");
                }
                rule = "must be a multiple of " + argument;
                test = (value, budget) -> !value.isNumber() || isMultiple(value, argument, budget);
            }
            default -> {
                boolean single = keyword.equals("const");
                Set<String> allowed = keys(single ? List.of(argument) : argument, compiling);
                String text = (single ? "must be " : "must be one of ") + argument;
                rule = text.substring(0, Math.min(text.length(), MAX_RULE_CHARS));
                compiling.spendBytes(4L * text.length());
                test = (value, budget) -> allowed.contains(key(value, budget));
            }
        }
    }

    /** Replaces the library's {@code pattern}, which logs an error when the budget ends a match. */
    ValueKeywords(String source, BoundedPattern pattern, SchemaLocation location) {
        this.keyword = "pattern";
        this.location = location;
        rule = "does not match the regex pattern " + source.substring(0, Math.min(source.length(), MAX_RULE_CHARS));
        test = (value, budget) -> !value.isTextual() || pattern.matches(value.textValue(), budget);
    }

    /** Returns the extra steps for arithmetic on a number. */
    static long numberSteps(JsonNode value) {
        if (!value.isBigDecimal() && !value.isBigInteger()) {
            return 0;
        }
        BigDecimal number = value.decimalValue();
        long scale = Math.abs(number.scale());
        return number.precision() <= LONG_DIGITS ? 1 + scale / 8 : 2L * number.precision() + scale / 8;
    }

    private static boolean isMultiple(JsonNode value, JsonNode divisor, Budget budget) {
        budget.spend(2 + numberSteps(value) + numberSteps(divisor));
        int scale =
                Math.max(value.decimalValue().scale(), divisor.decimalValue().scale());
        BigInteger dividend = value.decimalValue().setScale(scale).unscaledValue();
        return dividend.remainder(divisor.decimalValue().setScale(scale).unscaledValue())
                        .signum()
                == 0;
    }

    private static Set<String> keys(Iterable<JsonNode> values, Budget budget) {
        Set<String> keys = new HashSet<>();
        for (JsonNode value : values) {
            budget.spend(2);
            budget.keep(KEY_BYTES);
            keys.add(key(value, budget));
        }
        return keys;
    }

    /** Returns a text that is equal for values that JSON Schema treats as equal, such as 1 and 1.0. */
    static String key(JsonNode value, Budget budget) {
        StringBuilder key = new StringBuilder();
        append(value, key, budget);
        return key.toString();
    }

    private static void append(JsonNode value, StringBuilder key, Budget budget) {
        budget.spend(2 + numberSteps(value));
        int before = key.length();
        switch (value.getNodeType()) {
            case STRING -> append(value.textValue(), key, budget);
            case NUMBER -> {
                budget.spend(value.isLong() ? 0 : value.decimalValue().precision());
                key.append(
                        value.isLong()
                                ? value.asText()
                                : value.decimalValue().stripTrailingZeros().toPlainString());
                budget.keep((long) KEY_CHAR_BYTES * (key.length() - before));
            }
            case ARRAY -> {
                key.append('[');
                value.forEach(item -> append(item, key, budget));
            }
            case OBJECT -> {
                budget.spend(2 + 4L * value.size());
                key.append('{');
                Comparator<String> paced = (one, other) -> {
                    budget.pace(1L + Math.min(one.length(), other.length()) / 256);
                    return one.compareTo(other);
                };
                value.propertyStream().sorted(Map.Entry.comparingByKey(paced)).forEach(member -> {
                    append(member.getKey(), key, budget);
                    append(member.getValue(), key, budget);
                });
            }
            default -> key.append(value.asText());
        }
        budget.keep(6L * KEY_CHAR_BYTES);
        key.append(';');
    }

    private static void append(String text, StringBuilder key, Budget budget) {
        budget.spendBytes(text.length());
        budget.keep((long) KEY_CHAR_BYTES * text.length());
        key.append(text.length()).append('"').append(text);
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
        if (!test.test(value, ((Evaluation) context).budget)) {
            context.addError(Error.builder()
                    .keyword(keyword)
                    .instanceLocation(at)
                    .messageSupplier(() -> rule)
                    .build());
        }
    }

    @Override
    public String getKeyword() {
        return keyword;
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return location;
    }
}
