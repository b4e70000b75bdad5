package io.penstock.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.penstock.schema.Definition;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/**
 * Builds Avro's schema objects from JSON. Avro's own parser reports no lines, and its check of default values has no
 * bound.
 */
public final class AvroParser {
    private static final int MAX_NAME_CHARS = 512;
    private static final int OBJECT_STEPS = 16;
    private static final String HAS_DEFAULT = "hasDefault";
    private static final String UNFIT_DEFAULT = "unfitDefault";
    private static final Pattern NAMESPACE_PART = Pattern.compile("[\\p{L}\\p{Nd}_-]+");
    private static final Set<String> PRIMITIVES =
            Set.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    /** A schema, and its JSON with full names and primitives in their short form. */
    private record Parsed(Schema schema, JsonNode normalised) {}

    public record Result(Schema schema, JsonNode normalised) {}

    public enum Rules {
        NEW,
        /** Also accepts what other registries hold: any name, and a default that does not fit its field's type. */
        IMPORTED
    }

    private record Default(Schema.Field field, JsonNode declaration) {}

    private final JsonSource source;
    private final Map<String, Schema> named;
    private final Budget budget;
    private final Rules rules;
    private final List<Default> defaults = new ArrayList<>();
    private final Set<String> definedHere = new HashSet<>();

    /** The types of earlier files that this one defines again, with their new declarations. */
    private final List<Repeated> repeated = new ArrayList<>();

    private record Repeated(Schema earlier, JsonNode declaration) {}

    private AvroParser(JsonSource source, Map<String, Schema> named, Budget budget, Rules rules) {
        this.source = source;
        this.named = named;
        this.budget = budget;
        this.rules = rules;
    }

    /** Reads a schema that is registered already. */
    public static Result parse(JsonSource source, Map<String, Definition> imports, Budget budget) {
        return parse(source, imports, budget, Rules.IMPORTED);
    }

    @SuppressWarnings("deprecation") // Avro has no other way to relax names outside its own parser.
    public static Result parse(JsonSource source, Map<String, Definition> imports, Budget budget, Rules rules) {
        // Avro's constructors take their rule for names from the thread. This parser checks names itself.
        NameValidator before = Schema.getNameValidator();
        Schema.setNameValidator(NameValidator.NO_VALIDATION);
        try {
            Map<String, Schema> named = new HashMap<>();
            for (Definition imported : new LinkedHashSet<>(imports.values())) {
                JsonSource text = JsonSource.read(imported.content(), budget);
                new AvroParser(text, named, budget, Rules.IMPORTED).file();
            }
            return new AvroParser(source, named, budget, rules).file();
        } finally {
            Schema.setNameValidator(before);
        }
    }

    static boolean hasDefault(Schema.Field field) {
        return field.getProp(HAS_DEFAULT) != null && field.getProp(UNFIT_DEFAULT) == null;
    }

    private Result file() {
        Parsed parsed = type(source.root(), source.root(), "");
        for (Default given : defaults) {
            if (!fits(given.field.schema(), given.declaration.get("default"), 0)) {
                if (rules == Rules.NEW) {
                    throw source.mistake(
                            given.declaration,
                            "the default of field '" + given.field.name() + "' does not fit its type");
                }
                given.field.addProp(UNFIT_DEFAULT, "true");
            }
        }
        for (Repeated one : repeated) {
            String name = one.earlier.getFullName();
            if (!outline(one.earlier).equals(outline(named.get(name)))) {
                throw source.mistake(one.declaration, "type '" + name + "' is defined differently in a reference");
            }
        }
        return new Result(parsed.schema, parsed.normalised);
    }

    /** Returns what decides a named type's encoding. The named types within it are compared on their own. */
    private List<?> outline(Schema type) {
        return switch (type.getType()) {
            case RECORD ->
                type.getFields().stream()
                        .map(field -> List.of(field.name(), use(field.schema())))
                        .toList();
            case ENUM -> List.of(type.getType(), type.getEnumSymbols());
            default -> List.of(type.getFixedSize(), use(type));
        };
    }

    private List<?> use(Schema type) {
        budget.spend(2);
        return switch (type.getType()) {
            case ARRAY -> List.of(type.getType(), use(type.getElementType()));
            case MAP -> List.of(type.getType(), use(type.getValueType()));
            case UNION -> type.getTypes().stream().map(this::use).toList();
            default -> List.of(type.getFullName(), String.valueOf(type.getObjectProp(AvroType.DECIMAL_SCALE)));
        };
    }

    private Parsed type(JsonNode node, JsonNode parent, String namespace) {
        budget.spend(OBJECT_STEPS);
        try {
            if (node.isTextual()) {
                return byName(node, namespace);
            }
            if (node.isArray()) {
                List<Parsed> branches = node.valueStream()
                        .map(branch -> type(branch, node, namespace))
                        .toList();
                ArrayNode normalised = JsonNodeFactory.instance.arrayNode();
                branches.forEach(branch -> normalised.add(branch.normalised));
                return new Parsed(
                        Schema.createUnion(branches.stream().map(Parsed::schema).toList()), normalised);
            }
            if (!node.isObject()) {
                throw source.mistake(parent, "a type is a name in quotes, an object or a list, not " + node);
            }
            return declaration(node, namespace);
        } catch (AvroRuntimeException | UnsupportedOperationException e) {
            throw source.mistake(node, e.getMessage());
        }
    }

    private Parsed byName(JsonNode node, String namespace) {
        String name = node.textValue();
        Schema schema = PRIMITIVES.contains(name)
                ? Schema.create(Schema.Type.valueOf(name.toUpperCase(Locale.ROOT)))
                : named.getOrDefault(qualified(name, namespace), named.get(name));
        if (schema == null) {
            throw source.mistake(node, "unknown Avro type '" + name + "'; define it before its use or add a reference");
        }
        budget.spendBytes(schema.getFullName().length());
        return new Parsed(schema, new TextNode(schema.getFullName()));
    }

    private Parsed declaration(JsonNode node, String namespace) {
        ObjectNode out = copy(node);
        String kind = text(node, "type");
        Schema schema = switch (kind) {
            case "record", "error" -> record(node, out, namespace);
            case "enum" ->
                define(
                        node,
                        Schema.createEnum(
                                name(node, out, namespace),
                                null,
                                null,
                                symbols(node),
                                node.path("default").textValue()));
            case "fixed" -> define(node, Schema.createFixed(name(node, out, namespace), null, null, size(node)));
            case "array" -> Schema.createArray(member(node, out, "items", namespace));
            case "map" -> Schema.createMap(member(node, out, "values", namespace));
            default -> member(node, out, "type", namespace);
        };
        if ((kind.equals("bytes") || kind.equals("fixed"))
                && node.path("logicalType").asText().equals("decimal")) {
            schema.addProp(AvroType.DECIMAL_SCALE, node.path("scale").asInt());
        }
        if ((kind.equals("int") || kind.equals("long"))
                && node.path("logicalType").isTextual()) {
            schema.addProp(AvroType.UNIT, node.get("logicalType").asText());
        }
        return new Parsed(schema, out.size() == 1 ? out.get("type") : out);
    }

    private Schema record(JsonNode node, ObjectNode out, String namespace) {
        Schema record = define(node, Schema.createRecord(name(node, out, namespace), null, null, false));
        Map<String, Schema.Field> fields = new LinkedHashMap<>();
        ArrayNode normalised = out.putArray("fields");
        for (JsonNode declared : list(node, "fields")) {
            budget.spend(OBJECT_STEPS);
            String name = identifier(declared, text(declared, "name"));
            ObjectNode copy = copy(declared);
            Schema.Field field = new Schema.Field(
                    name, member(declared, copy, "type", Objects.requireNonNullElse(record.getNamespace(), "")));
            aliases(declared).forEach(field::addAlias);
            if (declared.has("default")) {
                field.addProp(HAS_DEFAULT, "true");
                defaults.add(new Default(field, declared));
            }
            if (!declared.path("order").asText("ignore").matches("(?i)ascending|descending|ignore")) {
                throw source.mistake(declared, "\"order\" must be ascending, descending or ignore");
            }
            if (fields.put(name, field) != null) {
                throw source.mistake(declared, "field '" + name + "' is defined twice");
            }
            normalised.add(copy);
        }
        record.setFields(List.copyOf(fields.values()));
        return record;
    }

    private Schema define(JsonNode node, Schema schema) {
        if (!definedHere.add(schema.getFullName())) {
            throw source.mistake(node, "type '" + schema.getFullName() + "' is defined twice");
        }
        Schema earlier = named.put(schema.getFullName(), schema);
        if (earlier != null) {
            repeated.add(new Repeated(earlier, node));
        }
        budget.spendBytes(
                4L * schema.getFullName().length() * (1 + node.path("aliases").size()));
        for (String alias : aliases(node)) {
            identifier(node, alias.substring(alias.lastIndexOf('.') + 1));
            schema.addAlias(alias);
        }
        return schema;
    }

    private String name(JsonNode node, ObjectNode out, String enclosing) {
        String name = qualified(text(node, "name"), node.hasNonNull("namespace") ? text(node, "namespace") : enclosing);
        String[] parts = name.split("\\.", -1);
        for (int i = 0; i < parts.length - 1; i++) {
            // Avro's Java library does not check namespaces, and Debezium derives them from topic names.
            if (rules == Rules.NEW && !NAMESPACE_PART.matcher(parts[i]).matches()) {
                throw source.mistake(
                        node, "'" + parts[i] + "' is not part of a namespace: use letters, digits, _ and -");
            }
        }
        identifier(node, parts[parts.length - 1]);
        out.put("name", shortEnough(node, name)).remove("namespace");
        if (!name.contains(".") && !enclosing.isEmpty()) {
            out.put("namespace", "");
        }
        return name;
    }

    private static String qualified(String name, String namespace) {
        return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    }

    private String identifier(JsonNode at, String name) {
        if (!isName(name) && (rules == Rules.NEW || name.isEmpty())) {
            throw source.mistake(at, "'" + name + "' is not a name: use letters, digits and _, and no digit first");
        }
        return name;
    }

    private static boolean isName(String name) {
        return NameValidator.UTF_VALIDATOR.validate(name).isOK();
    }

    private List<String> symbols(JsonNode node) {
        return texts(node, "symbols").stream()
                .map(symbol -> identifier(node, symbol))
                .toList();
    }

    private Schema member(JsonNode node, ObjectNode out, String key, String namespace) {
        if (!node.hasNonNull(key)) {
            throw source.mistake(node, "\"" + key + "\" is missing");
        }
        Parsed parsed = type(node.get(key), node, namespace);
        out.set(key, parsed.normalised);
        return parsed.schema;
    }

    private int size(JsonNode node) {
        JsonNode size = node.path("size");
        if (!size.isIntegralNumber() || !size.canConvertToInt() || size.intValue() < 0) {
            throw source.mistake(node, "\"size\" must be a number of bytes");
        }
        return size.intValue();
    }

    private String text(JsonNode node, String key) {
        if (!node.path(key).isTextual()) {
            throw source.mistake(node, "\"" + key + "\" must be given as a string");
        }
        return shortEnough(node, node.get(key).textValue());
    }

    private String shortEnough(JsonNode at, String name) {
        if (name.length() > MAX_NAME_CHARS) {
            throw source.mistake(at, "a name may have " + MAX_NAME_CHARS + " characters");
        }
        return name;
    }

    private JsonNode list(JsonNode node, String key) {
        if (!node.path(key).isArray()) {
            throw source.mistake(node, "\"" + key + "\" must be given as a list");
        }
        return node.get(key);
    }

    private List<String> aliases(JsonNode node) {
        return node.has("aliases") ? texts(node, "aliases") : List.of();
    }

    private List<String> texts(JsonNode node, String key) {
        JsonNode list = list(node, key);
        budget.spend(2L * list.size());
        if (!list.valueStream().allMatch(JsonNode::isTextual)) {
            throw source.mistake(list, "\"" + key + "\" must be a list of strings");
        }
        return list.valueStream()
                .map(item -> shortEnough(item, item.textValue()))
                .toList();
    }

    private static ObjectNode copy(JsonNode object) {
        return JsonNodeFactory.instance.objectNode().setAll((ObjectNode) object);
    }

    private boolean fits(Schema schema, JsonNode value, int level) {
        budget.spend(2);
        return switch (schema.getType()) {
            case NULL -> value.isNull();
            case BOOLEAN -> value.isBoolean();
            case INT -> value.isIntegralNumber() && value.canConvertToInt();
            case LONG -> value.isIntegralNumber() && value.canConvertToLong();
            case FLOAT, DOUBLE ->
                value.isNumber() || List.of("NaN", "Infinity", "-Infinity").contains(value.asText());
            case STRING, BYTES, FIXED -> value.isTextual();
            case ENUM -> value.isTextual() && schema.hasEnumSymbol(value.textValue());
            case ARRAY -> value.isArray() && allFit(schema.getElementType(), value, level);
            case MAP -> value.isObject() && allFit(schema.getValueType(), value, level);
            case UNION -> schema.getTypes().stream().anyMatch(branch -> fits(branch, value, level));
            case RECORD -> {
                budget.spend(schema.getFields().size());
                yield value.isObject()
                        && schema.getFields().stream()
                                .allMatch(field -> value.has(field.name())
                                        ? fits(field.schema(), value.get(field.name()), Budget.deeper(level))
                                        : hasDefault(field));
            }
        };
    }

    private boolean allFit(Schema schema, JsonNode values, int level) {
        return values.valueStream().allMatch(value -> fits(schema, value, Budget.deeper(level)));
    }
}
