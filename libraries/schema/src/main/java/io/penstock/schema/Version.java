package io.penstock.schema;

/** An undeleted version of a schema name. */
public record Version(String name, int version, int id) {
    public Version {
        if (name == null || version < 1 || id < 0) {
            throw SchemaException.invalid("a version needs a name, a number from 1 and an id");
        }
    }
}
