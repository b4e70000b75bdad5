package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A mirror or source in the answer to {@code STREAM.STATUS}.
 *
 * @param state {@code connecting}, {@code catching_up}, {@code current} or {@code stalled}
 * @param lag messages that are known to be missing
 * @param lagTime nanoseconds since the copy was last known to be complete
 * @param lastSequence the origin's sequence up to which it is copied
 * @param stallReason empty unless it is stalled
 */
public record SourceStatus(
        @JsonProperty("name") String name,

        @JsonProperty("external") @JsonInclude(JsonInclude.Include.NON_NULL)
        ExternalStream external,

        @JsonProperty("filter_subject") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String filterSubject,

        @JsonProperty("subject_transforms") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<SubjectTransformConfig> subjectTransforms,

        @JsonProperty("state") String state,
        @JsonProperty("lag") long lag,
        @JsonProperty("lag_time") long lagTime,
        @JsonProperty("last_sequence") long lastSequence,
        @JsonProperty("stall_reason") String stallReason,

        @JsonProperty("error") @JsonInclude(JsonInclude.Include.NON_NULL)
        ApiError error) {}
