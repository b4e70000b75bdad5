package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.schema.SchemaType;
import io.penstock.schema.registry.Compatibility;
import java.time.Instant;
import java.util.List;

/** The bodies of the registry's routes. Their field names are those of Confluent's API. */
public final class RegistryBodies {
    static final String V1_JSON = "application/vnd.schemaregistry.v1+json";
    static final String ANY_VERSION_JSON = "application/vnd.schemaregistry+json";
    static final String FORMAT = "`serialized` returns Protobuf as a file descriptor in base64.";
    private static final String WARNINGS = "Always left out, because the keywords of every draft are checked.";

    private RegistryBodies() {}

    @Schema(input = true)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RegistryReference(
            @Doc(value = "The Avro type, Protobuf import or JSON `$ref` that it resolves.", required = true)
            String name,

            @Doc(required = true) String subject,

            @Doc(value = "-1 means the version that is the latest now.", required = true)
            Integer version) {}

    @Schema(input = true)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RegistrySchemaInput(
            @Doc(value = "The text. Protobuf may also be a file descriptor in base64.", required = true)
            String schema,

            @JsonProperty("schemaType")
            @Doc(
                    value = "Left out: `AVRO`.",
                    values = {"AVRO", "PROTOBUF", "JSON"})
            String schemaType,

            List<RegistryReference> references,
            @Doc("For the mode `IMPORT`.") Integer id,
            @Doc("For the mode `IMPORT`.") Integer version,

            @JsonProperty("ruleSet") @Doc("Refused unless it is empty.")
            JsonNode ruleSet) {}

    @Schema
    public record RegistrySchema(
            @JsonProperty("schemaType") SchemaType schemaType, String schema, List<RegistryReference> references) {}

    @Schema
    public record RegistryVersion(
            String subject,
            int version,
            int id,
            @JsonProperty("schemaType") SchemaType schemaType,
            String schema,
            List<RegistryReference> references,

            @Doc("When it was registered, in milliseconds since 1970.")
            long ts,

            boolean deleted,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Doc(value = WARNINGS, optional = true)
            List<String> warnings) {}

    @Schema
    public record RegistrySubjectVersion(String subject, int version) {}

    @Schema
    public record RegistryCompatibility(
            @JsonProperty("is_compatible") boolean isCompatible,

            @Doc("The reasons, each with the version and the path.")
            List<String> messages,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Doc(value = WARNINGS, optional = true)
            List<String> warnings) {}

    @Schema
    public record RegistryConfig(
            @JsonProperty("compatibilityLevel") Settings.Level compatibilityLevel,
            @JsonProperty("compatibilityPolicy") Compatibility.Policy compatibilityPolicy) {}

    @Schema(input = true, description = "A field that is left out keeps its value.")
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record RegistryConfigUpdate(
            @Doc(
                    values = {
                        "NONE",
                        "BACKWARD",
                        "BACKWARD_TRANSITIVE",
                        "FORWARD",
                        "FORWARD_TRANSITIVE",
                        "FULL",
                        "FULL_TRANSITIVE"
                    })
            String compatibility,

            @JsonProperty("compatibilityPolicy") @Doc(values = {"STRICT", "LENIENT"})
            String compatibilityPolicy) {}

    @Schema(input = true)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RegistryMode(
            @Doc(
                    required = true,
                    values = {"READWRITE", "READONLY", "IMPORT"})
            String mode) {}

    @Schema(description = "A schema name with its latest version.")
    public record SchemaSummary(
            String name,
            SchemaType schemaType,
            int latestVersion,
            int latestId,
            @Doc("How many versions are not deleted.") int versions,
            Settings.Level compatibility,
            @Doc("The streams that are bound to it.") List<String> streams,
            Instant updatedAt) {}
}
