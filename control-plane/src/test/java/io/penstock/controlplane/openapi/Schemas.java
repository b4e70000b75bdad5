package io.penstock.controlplane.openapi;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CaseFormat;
import com.google.common.primitives.Primitives;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Paging;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Turns Java types and their annotations into JSON Schema. */
final class Schemas {
    static final String PREFIX = "#/components/schemas/";
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Map<Class<?>, String> TYPES = Map.of(
            String.class,
            "string",
            Instant.class,
            "string",
            Boolean.class,
            "boolean",
            Integer.class,
            "integer",
            Long.class,
            "integer",
            Double.class,
            "number",
            BigDecimal.class,
            "number",
            ObjectNode.class,
            "object");

    private Schemas() {}

    static ObjectNode object() {
        return JSON.createObjectNode();
    }

    static ObjectNode reference(String name) {
        return object().put("$ref", PREFIX + name);
    }

    static String name(JavaType type) {
        if (type.hasRawClass(Paging.Page.class)) {
            return name(type.containedType(0)) + "Page";
        }
        Schema schema = type.getRawClass().getAnnotation(Schema.class);
        checkArgument(schema != null, "%s needs @Schema, or a schema's name where it is used", type);
        return schema.name().isEmpty() ? type.getRawClass().getSimpleName() : schema.name();
    }

    static ObjectNode ofRecord(Class<?> type) {
        Schema schema = type.getAnnotation(Schema.class);
        ObjectNode out = object().put("type", "object");
        putText(out, "description", schema.description());
        for (RecordComponent component : type.getRecordComponents()) {
            Method accessor = component.getAccessor();
            JsonProperty renamed = accessor.getAnnotation(JsonProperty.class);
            String name = renamed == null
                    ? CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, component.getName())
                    : renamed.value();
            Doc doc = doc(component);
            ObjectNode field = name.equals("etag") && doc.type().isEmpty()
                    ? reference("ETag")
                    : of(JSON.constructType(component.getGenericType()), doc);
            addConstraints(field, accessor);
            if (component.isAnnotationPresent(Nullable.class)) {
                field = orNull(field);
            }
            putText(field, "description", doc.value());
            out.withObjectProperty("properties").set(name, field);
            boolean required = doc.required()
                    || accessor.isAnnotationPresent(NotNull.class)
                    || accessor.isAnnotationPresent(NotBlank.class);
            if (!doc.optional() && (required || !schema.input())) {
                out.withArrayProperty("required").add(name);
            }
        }
        if (schema.input() && !type.isAnnotationPresent(JsonIgnoreProperties.class)) {
            out.put("additionalProperties", false);
        }
        if (!schema.example().isEmpty()) {
            out.putArray("examples").add(parse(schema.example()));
        }
        return out;
    }

    static ObjectNode of(JavaType type, Doc doc) {
        ObjectNode out = object();
        if (type.isCollectionLikeType()) {
            out.put("type", "array").set("items", of(type.getContentType(), doc));
            putBound(out, "minItems", doc.minItems());
            putBound(out, "maxItems", doc.maxItems());
            return doc.uniqueItems() ? out.put("uniqueItems", true) : out;
        }
        if (type.isMapLikeType() && !doc.type().equals("object")) {
            ObjectNode values = of(type.getContentType(), doc);
            return out.put("type", "object").set("additionalProperties", values.isEmpty() ? BooleanNode.TRUE : values);
        }
        if (doc.type().equals("array")) {
            return out.put("type", "array").set("items", reference(doc.schema()));
        }
        if (!doc.schema().isEmpty()) {
            return reference(doc.schema());
        }
        return type.isRecordType() && doc.type().isEmpty() ? reference(name(type)) : scalar(type.getRawClass(), doc);
    }

    private static ObjectNode scalar(Class<?> type, Doc doc) {
        String kind = doc.type().isEmpty() ? jsonType(type) : doc.type();
        ObjectNode out = object();
        putText(out, "type", kind);
        if (kind.equals("object")) {
            return out.put("additionalProperties", true);
        }
        putText(out, "format", kind.equals("integer") ? "int64" : type == Instant.class ? "date-time" : "");
        putText(out, "format", doc.format());
        if (doc.format().equals("uint64")) {
            out.put("pattern", "^[0-9]{1,20}$");
        } else if (doc.format().equals("duration-go")) {
            out.putArray("examples").add("72h");
        } else if (!doc.id().isEmpty()) {
            out.put("pattern", "^" + doc.id() + "_[0-9A-Z]{26}$").put("maxLength", 64);
            out.putArray("examples").add(doc.id() + "_01J9ZQ4T7YJ3M5X8R2B6C0D1EF");
        }
        putText(out, "pattern", doc.pattern());
        putBound(out, "minLength", doc.minLength());
        putBound(out, "maxLength", doc.maxLength());
        putBound(out, "minimum", doc.minimum());
        putBound(out, "maximum", doc.maximum());
        Function<String, JsonNode> value = kind.equals("string") ? TextNode::valueOf : Schemas::parse;
        if (doc.values().length > 0) {
            out.putArray("enum").addAll(Stream.of(doc.values()).map(value).toList());
        } else if (type.isEnum()) {
            out.set("enum", JSON.valueToTree(type.getEnumConstants()));
        }
        if (doc.examples().length > 0) {
            out.putArray("examples").addAll(Stream.of(doc.examples()).map(value).toList());
        }
        if (!doc.byDefault().isEmpty()) {
            out.set("default", value.apply(doc.byDefault()));
        }
        return doc.writeOnly() ? out.put("writeOnly", true) : out;
    }

    private static String jsonType(Class<?> type) {
        if (type == Object.class || type == JsonNode.class) {
            return "";
        }
        String kind = type.isEnum() ? "string" : TYPES.get(Primitives.wrap(type));
        checkArgument(kind != null, "%s has no JSON type: give one in @Doc", type);
        return kind;
    }

    /** Patterns are left out, because Java's syntax is not that of JSON Schema. */
    private static void addConstraints(ObjectNode field, Method accessor) {
        String kind = field.path("type").asText();
        ObjectNode bounds = object();
        Size size = accessor.getAnnotation(Size.class);
        if (size != null && Set.of("array", "string").contains(kind)) {
            String unit = kind.equals("array") ? "Items" : "Length";
            putBound(bounds, "min" + unit, size.min() == 0 ? Doc.UNSET : size.min());
            putBound(bounds, "max" + unit, size.max() == Integer.MAX_VALUE ? Doc.UNSET : size.max());
        }
        if (accessor.isAnnotationPresent(NotBlank.class) && kind.equals("string")) {
            bounds.putIfAbsent("minLength", IntNode.valueOf(1));
        }
        Min min = accessor.getAnnotation(Min.class);
        if (min != null) {
            bounds.put("minimum", min.value());
        }
        Max max = accessor.getAnnotation(Max.class);
        if (max != null) {
            bounds.put("maximum", max.value());
        }
        bounds.forEachEntry(field::putIfAbsent);
    }

    static ObjectNode orNull(ObjectNode schema) {
        ObjectNode out = schema.deepCopy();
        if (out.has("$ref")) {
            out.putArray("oneOf")
                    .add(object().<JsonNode>set("$ref", out.remove("$ref")))
                    .add(object().put("type", "null"));
        } else if (out.path("type").isTextual()) {
            out.putArray("type").add(schema.get("type")).add("null");
            if (out.has("enum")) {
                out.withArrayProperty("enum").addNull();
            }
        }
        return out;
    }

    private record Undocumented(@Doc String field) {}

    /** The element's annotation, or one with the defaults. */
    static Doc doc(AnnotatedElement element) {
        return Objects.requireNonNullElse(
                element.getAnnotation(Doc.class), Undocumented.class.getRecordComponents()[0].getAnnotation(Doc.class));
    }

    static void putText(ObjectNode node, String key, String text) {
        if (!text.isEmpty()) {
            node.put(key, text);
        }
    }

    private static void putBound(ObjectNode node, String key, long bound) {
        if (bound != Doc.UNSET) {
            node.put(key, bound);
        }
    }

    private static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException("not JSON: " + json, malformed);
        }
    }
}
