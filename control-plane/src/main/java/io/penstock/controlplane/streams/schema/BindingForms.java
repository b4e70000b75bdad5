package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaBinding;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaChecks;
import io.penstock.controlplane.streams.schema.BindingBodies.SchemaViolation;
import io.penstock.schema.Binding;
import io.penstock.schema.Version;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Translates bindings and their status between the API's form and the broker's. Pure. */
final class BindingForms {
    private static final int MAX_MESSAGE_TYPE_CHARS = 255;

    private BindingForms() {}

    static List<Binding> read(List<SchemaBinding> given) {
        List<Binding> bindings = new ArrayList<>();
        for (SchemaBinding form : given) {
            Binding binding = read(bindings.size(), form);
            for (Binding earlier : bindings) {
                if (SubjectPatterns.overlap(earlier.filter(), binding.filter())) {
                    throw invalid(
                            bindings.size(),
                            "filter",
                            "it overlaps " + earlier.filter() + "; a subject has one binding");
                }
            }
            bindings.add(binding);
        }
        return bindings;
    }

    private static Binding read(int at, SchemaBinding form) {
        if (form == null
                || form.filter() == null
                || !SubjectPatterns.isPattern(form.filter().strip())) {
            throw invalid(at, "filter", "give a subject such as orders.*.created");
        }
        if (form.schema() == null || form.schema().isBlank()) {
            throw invalid(at, "schema", "give a schema name");
        }
        if (form.messageType() != null && form.messageType().length() > MAX_MESSAGE_TYPE_CHARS) {
            throw invalid(at, "message_type", "it has at most " + MAX_MESSAGE_TYPE_CHARS + " characters");
        }
        int version = form.version() == null || form.version().isBlank()
                ? RegistryInput.LATEST
                : RegistryInput.asVersion(form.version())
                        .orElseThrow(() -> invalid(at, "version", "give a number from 1, or latest"));
        return new Binding(
                form.filter().strip(),
                form.schema().strip(),
                version == RegistryInput.LATEST ? Binding.LATEST : version,
                form.messageType(),
                RegistryInput.word(
                        Binding.Framing.class,
                        form.framing(),
                        Binding.Framing.PLAIN,
                        rule -> invalid(at, "framing", lower(rule))),
                RegistryInput.word(
                        Binding.Mode.class,
                        form.mode(),
                        Binding.Mode.REJECT,
                        rule -> invalid(at, "mode", lower(rule))));
    }

    /** Refuses bindings that the stream cannot have, or that would check nothing. */
    static void requireFit(List<Binding> bindings, SeenStream stream) {
        JsonNode config = stream.info().config();
        if (config.path("allow_msg_counter").asBoolean()
                || config.path("allow_msg_schedules").asBoolean()) {
            throw ProblemException.invalid(
                    "bindings", "a stream that allows counters or schedules cannot have bindings");
        }
        List<String> subjects = stream.info().subjects();
        for (int at = 0; at < bindings.size(); at++) {
            String filter = bindings.get(at).filter();
            if (subjects.stream().noneMatch(subject -> SubjectPatterns.overlap(subject, filter))) {
                throw invalid(
                        at,
                        "filter",
                        subjects.isEmpty()
                                ? "the stream has no subjects, and what it copies from other streams is not checked"
                                : "it matches none of the stream's subjects, such as " + subjects.getFirst());
            }
        }
    }

    static void requireRegistered(List<Binding> bindings, List<Version> versions) {
        for (int at = 0; at < bindings.size(); at++) {
            Binding binding = bindings.get(at);
            List<Integer> numbers = versions.stream()
                    .filter(one -> one.name().equals(binding.schema()))
                    .map(Version::version)
                    .toList();
            if (numbers.isEmpty()) {
                throw invalid(at, "schema", "the registry has no schema of this name");
            }
            if (binding.version() != Binding.LATEST && !numbers.contains(binding.version())) {
                throw invalid(at, "version", "there is no such version; the latest is " + numbers.getLast());
            }
        }
    }

    static SchemaBinding view(Binding binding) {
        return new SchemaBinding(
                binding.filter(),
                binding.schema(),
                binding.version() == Binding.LATEST ? "latest" : Integer.toString(binding.version()),
                binding.messageType(),
                lower(binding.framing().name()),
                lower(binding.mode().name()));
    }

    /** Reads the member {@code schemas} of a stream's status. Null without it. */
    static SchemaChecks checks(JsonNode schemas) {
        if (!schemas.isObject()) {
            return null;
        }
        return new SchemaChecks(
                schemas.path("checked").asText("0"),
                schemas.path("rejected").asText("0"),
                schemas.path("warned").asText("0"),
                schemas.path("violations")
                        .valueStream()
                        .map(BindingForms::violation)
                        .toList());
    }

    private static SchemaViolation violation(JsonNode one) {
        return new SchemaViolation(
                null,
                Instant.parse(one.path("time").asText()),
                one.path("subject").asText(),
                one.path("schema").asText(),
                one.path("version").asInt(),
                one.path("path").asText(),
                one.path("rule").asText(),
                one.path("rejected").asBoolean());
    }

    private static ProblemException invalid(int at, String field, String reason) {
        return ProblemException.invalid("bindings[" + at + "]." + field, reason);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
