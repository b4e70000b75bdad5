package io.penstock.controlplane.openapi;

import static com.google.common.base.Preconditions.checkArgument;
import static io.penstock.controlplane.openapi.Schemas.JSON;
import static io.penstock.controlplane.openapi.Schemas.object;
import static io.penstock.controlplane.openapi.Schemas.reference;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.support.problem.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Generates the OpenAPI document from the resources, their records, and the YAML for what has no Java type. */
final class ApiDocument {
    private static final ObjectMapper YAML = new YAMLMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    private static final List<String> VERBS = List.of("get", "post", "put", "patch", "delete");

    private final ObjectNode document =
            object().put("x-generated", "Do not edit. Run `npm run api` in web-console to generate this file.");
    private final ObjectNode schemas;

    ApiDocument(Path folder, List<Class<?>> classes) throws IOException {
        document.setAll((ObjectNode) YAML.readTree(folder.resolve("api.yaml").toFile()));
        schemas = document.withObject("/components/schemas");
        try (Stream<Path> files = Files.list(folder.resolve("schemas"))) {
            for (Path file : files.toList()) {
                YAML.readTree(file.toFile()).forEachEntry(this::define);
            }
        }
        classes.stream()
                .filter(type -> type.isAnnotationPresent(Schema.class))
                .forEach(type -> define(Schemas.name(JSON.constructType(type)), Schemas.ofRecord(type)));
        addValues("ErrorCode", Stream.of(ErrorCode.values()).map(ErrorCode::code));
        addValues("Permission", Stream.of(Permission.values()).map(Permission::code));
        addValues("FindingKind", Stream.of(FindingKind.values()).map(FindingKind::code));
        schemas.forEach(schema -> inheritFields((ObjectNode) schema));
        classes.stream()
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Endpoint.class))
                .map(method -> new Route(method, document.get("components")))
                .sorted(Comparator.comparing(Route::path).thenComparingInt(route -> VERBS.indexOf(route.verb())))
                .forEach(route -> document.withObjectProperty("paths")
                        .withObjectProperty(route.path())
                        .set(route.verb(), route.describe()));
        document.findValuesAsText("$ref").forEach(this::resolve);
        Map<String, JsonNode> sorted = new TreeMap<>();
        schemas.forEachEntry(sorted::put);
        schemas.removeAll().setAll(sorted);
    }

    String text() throws IOException {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n");
        Separators separators =
                Separators.createDefaultInstance().withObjectFieldValueSpacing(Separators.Spacing.AFTER);
        return JSON.writer(new DefaultPrettyPrinter(separators)
                                .withObjectIndenter(indenter)
                                .withArrayIndenter(indenter))
                        .writeValueAsString(document)
                + "\n";
    }

    private void define(String name, JsonNode schema) {
        checkArgument(schemas.replace(name, schema) == null, "two schemas are named %s", name);
    }

    private void addValues(String name, Stream<String> values) {
        values.forEach(schemas.withObjectProperty(name).putArray("enum")::add);
    }

    /** Expands {@code x-fields: {of, without, nullable}}. The schema's own properties override inherited ones. */
    private void inheritFields(ObjectNode schema) {
        JsonNode rule = schema.remove("x-fields");
        if (rule == null) {
            return;
        }
        ObjectNode parent = (ObjectNode) schemas.required(rule.path("of").asText());
        inheritFields(parent);
        ObjectNode fields = object();
        parent.path("properties")
                .forEachEntry((name, field) -> fields.set(
                        name, rule.path("nullable").asBoolean() ? Schemas.orNull((ObjectNode) field) : field));
        rule.path("without").forEach(name -> fields.remove(name.asText()));
        schema.set("properties", fields.setAll(schema.withObjectProperty("properties")));
    }

    /** Defines a missing {@code XPage} as a page of {@code X}, and refuses any other dangling reference. */
    private void resolve(String reference) {
        if (!document.at(reference.substring(1)).isMissingNode()) {
            return;
        }
        String name = reference.replace(Schemas.PREFIX, "");
        String row = name.replaceFirst("Page$", "");
        checkArgument(schemas.has(row), "%s is not defined", reference);
        ObjectNode page = schemas.putObject(name).put("type", "object");
        page.withObject("/properties/data").put("type", "array").set("items", reference(row));
        page.withObjectProperty("properties").set("page", reference("Page"));
        page.putArray("required").add("data").add("page");
    }
}
