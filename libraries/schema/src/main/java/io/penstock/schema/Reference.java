package io.penstock.schema;

/**
 * One schema's use of another.
 *
 * @param name an Avro type name, a Protobuf import path or the target of a JSON {@code $ref}
 */
public record Reference(String name, int id) {
    public Reference {
        if (name == null || name.isBlank()) {
            throw SchemaException.invalid("a reference needs a name");
        }
    }
}
