package io.penstock.jetstream.stream.schema;

import io.penstock.protocol.jetstream.ApiError;

/** The result of checking one publish. */
sealed interface Outcome {
    enum Passed implements Outcome {
        UNCHECKED,
        VALID
    }

    /** The check needs more turns. The gate never releases a message with this outcome. */
    record Unfinished(LongCheck check) implements Outcome {}

    /** @param rejects whether the message is refused; otherwise it is only counted */
    record Failed(ApiError error, boolean rejects, String filter, String schema, int version, String path, String rule)
            implements Outcome {}
}
