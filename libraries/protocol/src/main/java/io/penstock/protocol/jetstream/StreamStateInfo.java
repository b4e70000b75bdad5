package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * What a stream holds.
 */
public record StreamStateInfo(
        @JsonProperty("messages") long messages,
        @JsonProperty("bytes") long bytes,
        @JsonProperty("first_seq") long firstSeq,
        @JsonProperty("first_ts") Instant firstTs,
        @JsonProperty("last_seq") long lastSeq,
        @JsonProperty("last_ts") Instant lastTs,

        @JsonProperty("num_subjects") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        long numSubjects,

        @JsonProperty("subjects") @JsonInclude(JsonInclude.Include.NON_NULL)
        Map<String, Long> subjects,

        @JsonProperty("num_deleted") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        long numDeleted,

        @JsonProperty("deleted") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<Long> deleted,

        @JsonProperty("lost") @JsonInclude(JsonInclude.Include.NON_NULL)
        LostMessages lost,

        @JsonProperty("consumer_count") long consumerCount) {
    /** Absent values become their defaults. */
    public StreamStateInfo {
        deleted = deleted == null ? List.of() : List.copyOf(deleted);
    }

    /** A stream that has lost nothing. */
    public StreamStateInfo(
            long messages,
            long bytes,
            long firstSeq,
            Instant firstTs,
            long lastSeq,
            Instant lastTs,
            long numSubjects,
            Map<String, Long> subjects,
            long numDeleted,
            List<Long> deleted,
            long consumerCount) {
        this(
                messages,
                bytes,
                firstSeq,
                firstTs,
                lastSeq,
                lastTs,
                numSubjects,
                subjects,
                numDeleted,
                deleted,
                null,
                consumerCount);
    }

    /** The same state with these losses; null for none. */
    public StreamStateInfo withLost(LostMessages losses) {
        return new StreamStateInfo(
                messages,
                bytes,
                firstSeq,
                firstTs,
                lastSeq,
                lastTs,
                numSubjects,
                subjects,
                numDeleted,
                deleted,
                losses,
                consumerCount);
    }
}
