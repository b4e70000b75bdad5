package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.PropertiesValidator;
import com.networknt.schema.path.NodePath;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Speeds up {@code properties}: a scalar that clearly fits a simple schema skips the library, whose tracking of paths
 * costs more than the test. The library decides all other values and reports every error.
 */
final class PropertiesKeyword implements KeywordValidator {
    private static final Set<String> TYPE_AND_NOTES =
            Set.of("type", "title", "description", "default", "examples", "format");
    private static final Set<String> BOUNDS = Set.of("minimum", "maximum", "minLength", "maxLength");

    private record Property(String name, Schema schema, Predicate<JsonNode> clearlyFits) {}

    private final PropertiesValidator library;
    private final BooleanSupplier collectsAnnotations;
    private final Property[] properties;

    PropertiesKeyword(PropertiesValidator library, BooleanSupplier collectsAnnotations) {
        this.library = library;
        this.collectsAnnotations = collectsAnnotations;
        this.properties = library.getSchemas().entrySet().stream()
                .map(one -> new Property(
                        one.getKey(), one.getValue(), shortcut(one.getValue().getSchemaNode())))
                .toArray(Property[]::new);
    }

    private static Predicate<JsonNode> shortcut(JsonNode schema) {
        for (var keyword : schema.properties()) {
            if (!TYPE_AND_NOTES.contains(keyword.getKey())
                    && !(BOUNDS.contains(keyword.getKey()) && keyword.getValue().isLong())) {
                return _ -> false;
            }
        }
        return switch (schema.path("type").asText()) {
            case "boolean" -> JsonNode::isBoolean;
            case "integer", "number" -> {
                long min = schema.path("minimum").asLong(Long.MIN_VALUE);
                long max = schema.path("maximum").asLong(Long.MAX_VALUE);
                yield value ->
                        value instanceof LongNode number && number.longValue() >= min && number.longValue() <= max;
            }
            case "string" -> {
                long min = schema.path("minLength").asLong(0);
                long max = schema.path("maxLength").asLong(Long.MAX_VALUE);
                // The bounds count code points, each of which has one or two chars.
                yield value -> value instanceof TextNode text
                        && text.textValue().length() / 2 >= min
                        && text.textValue().length() <= max;
            }
            default -> _ -> false;
        };
    }

    @Override
    public void validate(ExecutionContext context, JsonNode object, JsonNode root, NodePath at) {
        if (collectsAnnotations.getAsBoolean()) {
            library.validate(context, object, root, at);
        } else if (object.isObject()) {
            for (Property property : properties) {
                JsonNode value = object.get(property.name);
                if (value == null) {
                    continue;
                }
                if (property.clearlyFits.test(value)) {
                    ((Evaluation) context).budget.spend(1);
                } else {
                    context.evaluationPathAddLast(property.name);
                    property.schema.validate(context, value, root, at.append(property.name));
                    context.evaluationPathRemoveLast();
                }
            }
        }
    }

    @Override
    public String getKeyword() {
        return library.getKeyword();
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return library.getSchemaLocation();
    }
}
