package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A mirror or source in a stream's info.
 *
 * @param seq the origin's sequence of the last message stored; sources only
 * @param active nanoseconds since the origin was last heard, -1 for never
 */
public record StreamSourceInfo(
        @JsonProperty("name") String name,

        @JsonProperty("external") @JsonInclude(JsonInclude.Include.NON_NULL)
        ExternalStream external,

        @JsonProperty("lag") long lag,

        @JsonProperty("seq") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        long seq,

        @JsonProperty("active") long active,

        @JsonProperty("error") @JsonInclude(JsonInclude.Include.NON_NULL)
        ApiError error,

        @JsonProperty("filter_subject") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String filterSubject,

        @JsonProperty("subject_transforms") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<SubjectTransformConfig> subjectTransforms) {}
