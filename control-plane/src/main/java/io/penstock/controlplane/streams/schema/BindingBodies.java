package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.support.web.Tagged;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import java.time.Instant;
import java.util.List;

/** The bodies of a stream's schema bindings. */
public final class BindingBodies {
    private BindingBodies() {}

    @Schema(input = true, description = "Answers have every field.")
    public record SchemaBinding(
            @Doc(
                    value = "The subjects to check, before the stream's transform. Filters must not overlap.",
                    required = true,
                    examples = "orders.*.created")
            String filter,

            @Doc(value = "A schema name of the account's registry.", required = true)
            String schema,

            @Doc("For plain messages without `Penstock-Schema-Id`: a version's number, or `latest` (the default).")
            String version,

            @Nullable @Doc("For plain Protobuf messages: the message's full name. Left out: the first message.")
            String messageType,

            @Doc(
                    value = "Left out: `plain`.",
                    values = {"plain", "confluent"})
            String framing,

            @Doc(
                    value = "Left out: `reject`.",
                    values = {"off", "warn", "reject"})
            String mode) {}

    @Schema(input = true)
    public record SchemaBindingsInput(
            @Doc("Replaces all bindings. An empty list removes them.")
            @NotNull(message = "a list is needed; an empty one removes the bindings")
            @Size(max = 64, message = "a stream has at most 64 bindings")
            List<SchemaBinding> bindings) {}

    @Schema
    public record SchemaBindings(
            String stream,
            List<SchemaBinding> bindings,

            @Doc("The stream has these bindings only in the state `synced`.")
            BindingState state,

            @Nullable @Doc("Why the state is not `synced`.") String reason,

            @Nullable @Doc("For a mirror: the stream whose bindings it holds for its promotion.")
            String origin,

            @Nullable @Doc("Null when the stream has never been bound or does not answer.")
            SchemaChecks checks,

            String etag)
            implements Tagged {}

    @Schema(description = "What the stream's present leader has checked.")
    public record SchemaChecks(
            @Doc(format = "uint64") String checked,
            @Doc(format = "uint64") String rejected,
            @Doc(format = "uint64") String warned,
            @Doc("The last 20, newest first.") List<SchemaViolation> violations) {}

    @Schema
    public record SchemaViolation(
            @Nullable @Doc(value = "The stored message, in a dry run.", format = "uint64")
            String seq,

            Instant time,
            String subject,
            String schema,

            @Doc("0 when the message names no known version.")
            int version,

            String path,
            String rule,

            @Doc("Whether the message was refused, or in a dry run would be.")
            boolean rejected) {}

    @Schema(description = "How the last 100 stored messages fit the bindings, whatever their modes.")
    public record SchemaBindingsTrial(
            int examined,
            @Doc("Those that a filter matched.") int checked,
            @Doc("Newest first.") List<SchemaViolation> violations,
            List<String> warnings) {}
}
