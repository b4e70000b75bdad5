package io.penstock.schema;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * A normalised schema. Equal definitions get the same id.
 *
 * @param content compact JSON with sorted keys, or a base64 {@code FileDescriptorProto}
 */
public record Definition(SchemaType type, String content, List<Reference> references) {
    /** The size of a schema together with all that it refers to. */
    public static final int MAX_BYTES = 256 * 1024;

    /** Direct and indirect references together. */
    public static final int MAX_REFERENCES = 32;

    public Definition {
        if (type == null || content == null) {
            throw SchemaException.invalid("a schema needs a type and content");
        }
        references = references == null ? List.of() : List.copyOf(references);
    }

    /** Returns the direct and indirect references by name, each after those that it refers to. */
    public SequencedMap<String, Definition> imports(Map<Integer, Definition> known) {
        SequencedMap<String, Definition> imports = new LinkedHashMap<>();
        collect(known, new HashSet<>(), imports);
        if (bytesWith(imports) > MAX_BYTES) {
            throw SchemaException.tooLarge("a schema with its references may have " + MAX_BYTES / 1024 + " KiB");
        }
        return imports;
    }

    public long bytesWith(Map<String, Definition> imports) {
        return bytes() + imports.values().stream().mapToLong(Definition::bytes).sum();
    }

    private long bytes() {
        return content.getBytes(StandardCharsets.UTF_8).length;
    }

    private void collect(Map<Integer, Definition> known, Set<String> entered, Map<String, Definition> imports) {
        for (Reference reference : references) {
            String name = reference.name();
            Definition target = known.get(reference.id());
            if (target == null) {
                throw SchemaException.invalid("reference '" + name + "' names the unknown schema " + reference.id());
            }
            if (target.type != type) {
                throw SchemaException.invalid("reference '" + name + "' is " + target.type + ", not " + type);
            }
            if (entered.add(name)) {
                if (entered.size() > MAX_REFERENCES) {
                    throw SchemaException.tooLarge(
                            "a schema may have " + MAX_REFERENCES + " references, including indirect ones");
                }
                target.collect(known, entered, imports);
                imports.put(name, target);
            } else if (!target.equals(imports.get(name))) {
                throw SchemaException.invalid(
                        "reference '" + name + "' is circular or names two different schemas; use one version of it");
            }
        }
    }
}
