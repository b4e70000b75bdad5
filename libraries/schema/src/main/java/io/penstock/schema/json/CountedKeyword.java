package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.penstock.schema.format.Budget;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * Charges a keyword's own work before the library does it. The keywords of subschemas charge themselves.
 *
 * <p>Review these costs when you upgrade networknt.
 */
final class CountedKeyword implements KeywordValidator {
    private static final Set<String> ANNOTATING = Set.of(
            "properties",
            "patternProperties",
            "additionalProperties",
            "unevaluatedProperties",
            "items",
            "prefixItems",
            "additionalItems",
            "unevaluatedItems",
            "contains");

    private final KeywordValidator delegate;
    private final String keyword;
    private final boolean formatsErrors;
    private final ToLongFunction<JsonNode> cost;
    private final BooleanSupplier collectsAnnotations;

    CountedKeyword(
            String keyword,
            KeywordValidator delegate,
            ToLongFunction<JsonNode> cost,
            BooleanSupplier collectsAnnotations) {
        this.keyword = keyword;
        this.formatsErrors = keyword.equals("propertyNames");
        this.delegate = delegate;
        this.cost = cost;
        this.collectsAnnotations = collectsAnnotations;
    }

    /** Returns the steps that a keyword takes for a value. Patterns charge themselves. */
    static ToLongFunction<JsonNode> cost(String keyword, JsonNode argument) {
        return switch (keyword) {
            case "enum", "const", "uniqueItems", "multipleOf", "$ref", "not", "if", "anyOf", "oneOf", "pattern" ->
                _ -> 0;
            case "type" -> value -> argument.size() + (1L + argument.size()) * ValueKeywords.numberSteps(value);
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum" ->
                value -> ValueKeywords.numberSteps(value) + ValueKeywords.numberSteps(argument);
            case "minLength", "maxLength" ->
                value -> value.isTextual() ? value.textValue().length() / Budget.STEP_BYTES : 0;
            case "patternProperties", "additionalProperties", "propertyNames" -> CountedKeyword::nameSteps;
            case "items", "additionalItems", "contains", "unevaluatedItems", "unevaluatedProperties" -> JsonNode::size;
            case "properties", "required" -> {
                long steps = listSteps(argument) / 2;
                yield value -> value.isObject() ? steps : 0;
            }
            case "dependencies", "dependentRequired", "dependentSchemas" -> {
                long steps = listSteps(argument)
                        + argument.valueStream()
                                .mapToLong(CountedKeyword::listSteps)
                                .sum();
                yield value -> steps + value.size();
            }
            default -> _ -> argument.size();
        };
    }

    private static long listSteps(JsonNode names) {
        return names.isObject()
                ? nameSteps(names)
                : names.valueStream()
                        .mapToLong(name -> 1L + name.asText().length() / Budget.STEP_BYTES)
                        .sum();
    }

    private static long nameSteps(JsonNode object) {
        long steps = 0;
        for (var member : object.properties()) {
            steps += 1L + member.getKey().length() / Budget.STEP_BYTES;
        }
        return steps;
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
        Evaluation evaluation = (Evaluation) context;
        evaluation.budget.spend(2);
        boolean annotated = collectsAnnotations.getAsBoolean();
        if (annotated) {
            evaluation.chargeAnnotations(location, keyword.startsWith("unevaluated") ? 4L + value.size() : 0);
        }
        // Once an alternative has failed, its other keywords cannot change the result.
        if (evaluation.getErrors().isEmpty()) {
            evaluation.budget.spend(cost.applyAsLong(value));
            if (annotated) {
                evaluation.enterPlace(location, ANNOTATING.contains(keyword) ? value : null);
            }
            long keptBytes = evaluation.enter(formatsErrors);
            delegate.validate(evaluation, value, root, location);
            if (annotated) {
                evaluation.leavePlace();
            }
            evaluation.leave(formatsErrors, keptBytes);
        }
    }

    @Override
    public String getKeyword() {
        return keyword;
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return delegate.getSchemaLocation();
    }
}
