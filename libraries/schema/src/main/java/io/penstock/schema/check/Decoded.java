package io.penstock.schema.check;

/** The result of reading a payload with its schema. */
public sealed interface Decoded {
    /** The payload as JSON text. {@code messageType} is null unless the schema is Protobuf. */
    record Json(String text, String messageType) implements Decoded {}

    record Failed(String reason) implements Decoded {}
}
