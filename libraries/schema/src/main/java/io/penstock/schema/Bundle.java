package io.penstock.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.protocol.Subjects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A stream's bindings, the versions of the bound names, and by id their schemas and all that those refer to. */
public record Bundle(List<Binding> bindings, List<Version> versions, Map<Integer, Definition> schemas) {
    public static final int MAX_BYTES = 768 * 1024;
    public static final int MAX_BINDINGS = 64;
    public static final int MAX_NAME_CHARS = 1024;
    public static final Bundle EMPTY = new Bundle(List.of(), List.of(), Map.of());

    /** Ignores unknown fields, so that a later release can add some. */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public Bundle {
        if (bindings == null || versions == null || schemas == null) {
            throw SchemaException.invalid("a bundle needs bindings, versions and schemas");
        }
        bindings = List.copyOf(bindings);
        versions = versions.stream()
                .sorted(Comparator.comparing(Version::name).thenComparingInt(Version::version))
                .toList();
        schemas = Collections.unmodifiableMap(new TreeMap<>(schemas));
        checkFilters(bindings);
        for (Binding binding : bindings) {
            var _ = defaultVersion(binding, versions);
        }
        for (Version version : versions) {
            if (schemas.get(version.id()) == null) {
                throw SchemaException.invalid("the bundle lacks schema " + version.id());
            }
        }
    }

    private static void checkFilters(List<Binding> bindings) {
        if (bindings.size() > MAX_BINDINGS) {
            throw SchemaException.tooLarge("a stream may have " + MAX_BINDINGS + " bindings");
        }
        for (int i = 0; i < bindings.size(); i++) {
            String filter = bindings.get(i).filter();
            if (Math.max(filter.length(), bindings.get(i).schema().length()) > MAX_NAME_CHARS) {
                throw SchemaException.invalid("a filter or schema name may have " + MAX_NAME_CHARS + " characters");
            }
            if (!Subjects.isValidPattern(Subjects.fromUtf8(filter))) {
                throw SchemaException.invalid("'" + filter + "' is not a valid subject filter");
            }
            for (Binding earlier : bindings.subList(0, i)) {
                if (Subjects.overlap(earlier.filter(), filter)) {
                    throw SchemaException.invalid("filters '" + earlier.filter() + "' and '" + filter + "' overlap");
                }
            }
        }
    }

    /** Returns null if no filter matches. A subject from the wire must first pass {@link Subjects#toUtf8}. */
    public Binding bindingFor(String subject) {
        for (Binding binding : bindings) {
            if (Subjects.matches(binding.filter(), subject)) {
                return binding;
            }
        }
        return null;
    }

    /** Returns the version for messages that carry no id. */
    public Version defaultVersion(Binding binding) {
        return defaultVersion(binding, versions);
    }

    private static Version defaultVersion(Binding binding, List<Version> versions) {
        boolean latest = binding.version() == Binding.LATEST;
        for (Version version : versions.reversed()) {
            if (version.name().equals(binding.schema()) && (latest || version.version() == binding.version())) {
                return version;
            }
        }
        throw SchemaException.invalid(
                "schema '" + binding.schema() + "' has no version" + (latest ? "" : " " + binding.version()));
    }

    /** Returns a JSON object. Equal bundles give equal bytes. */
    public byte[] encode() {
        try {
            return bounded(JSON.writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Bundle decode(byte[] json) {
        try {
            Bundle bundle = JSON.readValue(bounded(json), Bundle.class);
            if (bundle == null) {
                throw SchemaException.invalid("a bundle is a JSON object");
            }
            return bundle;
        } catch (IOException e) {
            if (e.getCause() instanceof SchemaException refused) {
                throw refused;
            }
            throw SchemaException.invalid("malformed bundle: "
                    + (e instanceof JsonProcessingException syntax ? syntax.getOriginalMessage() : e.getMessage()));
        }
    }

    private static byte[] bounded(byte[] json) {
        if (json.length > MAX_BYTES) {
            throw SchemaException.tooLarge("the schemas bound to a stream may have " + MAX_BYTES / 1024
                    + " KiB in all; delete versions that are no longer used");
        }
        return json;
    }
}
