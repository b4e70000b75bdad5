package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryReference;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchemaInput;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads and checks the names, numbers and words of a request. Pure. */
final class RegistryInput {
    static final int LATEST = -1;
    static final int MAX_NAME_BYTES = 255;

    private RegistryInput() {}

    static String name(String given) {
        String name = given == null ? "" : given.strip();
        if (name.startsWith(":.")) {
            throw RegistryError.INVALID_NAME.because("Contexts are not supported. Use a name without ':.' in front.");
        }
        if (!isName(name)) {
            throw RegistryError.INVALID_NAME.because(
                    "A schema name has 1 to " + MAX_NAME_BYTES + " bytes and no control characters.");
        }
        return name;
    }

    private static boolean isName(String name) {
        return name != null
                && !name.isBlank()
                && name.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES
                && name.chars().noneMatch(Character::isISOControl);
    }

    static int version(String given) {
        return asVersion(given)
                .orElseThrow(() -> RegistryError.INVALID_VERSION.because("A version is a number from 1, or 'latest'."));
    }

    static Optional<Integer> asVersion(String given) {
        return "latest".equalsIgnoreCase(given.strip())
                ? Optional.of(LATEST)
                : number(given).filter(version -> version > 0 || version == LATEST);
    }

    static Optional<Integer> number(String given) {
        try {
            return Optional.of(Integer.parseInt(given.strip()));
        } catch (NumberFormatException notANumber) {
            return Optional.empty();
        }
    }

    /** Finds a constant by its name in any case. Null and blank text give {@code absent}. */
    static <E extends Enum<E>> E word(
            Class<E> type, String given, E absent, Function<String, ProblemException> refusal) {
        if (given == null || given.isBlank()) {
            return absent;
        }
        List<E> all = List.of(type.getEnumConstants());
        return all.stream()
                .filter(constant -> constant.name().equalsIgnoreCase(given.strip()))
                .findFirst()
                .orElseThrow(() -> refusal.apply(
                        all.stream().map(Enum::name).collect(Collectors.joining(", ", "must be one of ", ""))));
    }

    static SchemaType type(RegistrySchemaInput input) {
        return word(
                SchemaType.class,
                input.schemaType(),
                SchemaType.AVRO,
                rule -> RegistryError.INVALID_SCHEMA.because("schemaType " + rule + "."));
    }

    static String text(RegistrySchemaInput input) {
        if (input.schema() == null || input.schema().isBlank()) {
            throw RegistryError.INVALID_SCHEMA.because("The field 'schema' must hold the schema's text.");
        }
        refuseUnsupported("ruleSet", input.ruleSet());
        return input.schema();
    }

    /** Sorted by name, because their order must not change a schema's id. */
    static List<RegistryReference> references(RegistrySchemaInput input) {
        List<RegistryReference> given = input.references() == null ? List.of() : input.references();
        if (given.size() > Definition.MAX_REFERENCES) {
            throw RegistryError.TOO_LARGE.because("A schema has at most " + Definition.MAX_REFERENCES + " references.");
        }
        if (given.stream()
                .anyMatch(
                        one -> one == null || !isName(one.name()) || !isName(one.subject()) || one.version() == null)) {
            throw RegistryError.INVALID_SCHEMA.because(
                    "A reference needs a version, and a name and a subject of at most " + MAX_NAME_BYTES + " bytes.");
        }
        return given.stream()
                .map(one ->
                        new RegistryReference(one.name().strip(), one.subject().strip(), one.version()))
                .distinct()
                .sorted(Comparator.comparing(RegistryReference::name))
                .toList();
    }

    /** Clients send the features that they do not use as null or as empty lists. */
    static void refuseUnsupported(String field, JsonNode value) {
        if (value == null || value.isNull()) {
            return;
        }
        if (!value.asText().isEmpty()) {
            throw RegistryError.NOT_PERMITTED.because("'" + field + "' is not supported. Leave it out.");
        }
        value.forEach(member -> refuseUnsupported(field, member));
    }
}
