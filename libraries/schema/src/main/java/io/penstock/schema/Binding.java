package io.penstock.schema;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * Binds the subjects that match a filter to a schema name.
 *
 * @param version the version for messages that carry no id, or {@link #LATEST}
 * @param messageType a Protobuf message's name. Null means the file's first message, or with Confluent framing any.
 */
public record Binding(
        String filter,
        String schema,
        int version,
        @JsonProperty("message_type") String messageType,
        Framing framing,
        Mode mode) {
    public static final int LATEST = 0;

    /** The header that chooses a schema under plain framing. */
    public static final String ID_HEADER = "Penstock-Schema-Id";

    /** The header with which a Kafka connector marks a record that has no value. */
    public static final String TOMBSTONE_HEADER = "Penstock-Kafka-Tombstone";

    public enum Framing {
        @JsonProperty("plain")
        PLAIN,
        @JsonProperty("confluent")
        CONFLUENT
    }

    public enum Mode {
        @JsonProperty("off")
        OFF,
        @JsonProperty("warn")
        WARN,
        @JsonProperty("reject")
        REJECT
    }

    public Binding {
        if (filter == null || schema == null || framing == null || mode == null) {
            throw SchemaException.invalid("a binding needs filter, schema, framing and mode");
        }
        messageType = messageType == null || messageType.isBlank() ? null : messageType.strip();
        if (messageType != null && messageType.length() > Bundle.MAX_NAME_CHARS) {
            throw SchemaException.invalid("a message type may have " + Bundle.MAX_NAME_CHARS + " characters");
        }
    }

    /** Whether an empty message with this value of {@link #TOMBSTONE_HEADER} passes unchecked. */
    public boolean takesTombstone(String header) {
        return framing == Framing.CONFLUENT && "true".equals(header);
    }
}
