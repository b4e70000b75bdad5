package io.penstock.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** What a payload must be. Both methods throw {@link Mismatch} or {@link Budget.Exhausted}. Thread-safe. */
public interface PayloadType {
    void check(Input payload, Budget budget);

    void writeJson(Input payload, Budget budget, JsonGenerator out) throws IOException;

    /** Returns the full name of a Protobuf message, and null for the other formats. */
    default String messageType() {
        return null;
    }
}
