package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * What a stream holds.
 *
 * @param localBytes what one replica keeps on its node; null for a stream without an archive
 * @param archivedBytes the part of {@code bytes} that is in object storage; null for a stream without an archive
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

        @JsonProperty("consumer_count") long consumerCount,

        @JsonProperty("local_bytes") @JsonInclude(JsonInclude.Include.NON_NULL)
        Long localBytes,

        @JsonProperty("archived_bytes") @JsonInclude(JsonInclude.Include.NON_NULL)
        Long archivedBytes) {
    /** Absent values become their defaults. */
    public StreamStateInfo {
        deleted = deleted == null ? List.of() : List.copyOf(deleted);
    }

    /** A stream without an archive. */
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
            LostMessages lost,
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
                lost,
                consumerCount,
                null,
                null);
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
        return with(losses, localBytes, archivedBytes);
    }

    public StreamStateInfo withArchive(long local, long archived) {
        return with(lost, local, archived);
    }

    private StreamStateInfo with(LostMessages losses, Long local, Long archived) {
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
                consumerCount,
                local,
                archived);
    }
}
