package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;

/**
 * The answer to {@code STREAM.STATUS}, a request that only Penstock has.
 *
 * @param discarded messages that limits removed under {@code discard: old}
 * @param refusedWithoutReply refused publishes whose publisher was not told
 * @param countedSince when the present leader began to count these two
 */
public record StreamStatus(
        @JsonProperty("discarded") long discarded,
        @JsonProperty("refused_without_reply") long refusedWithoutReply,
        @JsonProperty("counted_since") Instant countedSince,

        @JsonProperty("mirror") @JsonInclude(JsonInclude.Include.NON_NULL)
        SourceStatus mirror,

        @JsonProperty("sources") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<SourceStatus> sources,

        @JsonProperty("schedules") @JsonInclude(JsonInclude.Include.NON_NULL)
        Schedules schedules) {

    /**
     * A stream's schedules.
     *
     * @param next when the earliest one is due
     * @param failed firings that the stream refused
     * @param error why firings wait, or why the last one failed
     */
    public record Schedules(
            @JsonProperty("count") long count,

            @JsonProperty("next") @JsonInclude(JsonInclude.Include.NON_NULL)
            Instant next,

            @JsonProperty("failed") long failed,

            @JsonProperty("error") @JsonInclude(JsonInclude.Include.NON_NULL)
            ApiError error) {}
}
