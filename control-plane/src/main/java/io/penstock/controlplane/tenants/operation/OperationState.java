package io.penstock.controlplane.tenants.operation;

import com.fasterxml.jackson.annotation.JsonValue;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Converter;
import java.util.Locale;

/** The state of an operation, or of one of its steps. */
public enum OperationState {
    QUEUED,
    RUNNING,
    WAITING,
    SUCCEEDED,
    FAILED;

    /** As the API and the database spell it. */
    @JsonValue
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean hasEnded() {
        return this == SUCCEEDED || this == FAILED;
    }

    @Converter
    public static class Column implements AttributeConverter<OperationState, String> {
        @Override
        public String convertToDatabaseColumn(OperationState state) {
            return state == null ? null : state.code();
        }

        @Override
        public OperationState convertToEntityAttribute(String code) {
            return code == null ? null : valueOf(code.toUpperCase(Locale.ROOT));
        }
    }
}
