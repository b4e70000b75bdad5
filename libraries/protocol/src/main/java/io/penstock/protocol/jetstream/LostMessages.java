package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Messages that a stream lost to damage in storage.
 *
 * @param msgs their sequences
 * @param bytes what they counted for in the stream
 */
public record LostMessages(
        @JsonProperty("msgs") List<Long> msgs,
        @JsonProperty("bytes") long bytes) {
    /** Absent values become their defaults. */
    public LostMessages {
        msgs = msgs == null ? List.of() : List.copyOf(msgs);
    }
}
