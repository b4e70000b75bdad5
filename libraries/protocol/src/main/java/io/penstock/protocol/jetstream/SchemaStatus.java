package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;

/**
 * The field {@code schemas} in the answer to {@code STREAM.STATUS}. The counts are those of the present leader.
 *
 * @param error why the bundle could not be compiled, or null
 * @param checked messages that matched a binding in mode warn or reject
 * @param violations the latest, newest first
 */
public record SchemaStatus(
        @JsonProperty("generation") long generation,
        @JsonProperty("state") State state,

        @JsonProperty("error") @JsonInclude(JsonInclude.Include.NON_NULL)
        ApiError error,

        @JsonProperty("checked") long checked,
        @JsonProperty("rejected") long rejected,
        @JsonProperty("warned") long warned,
        @JsonProperty("violations") List<Violation> violations) {

    public enum State {
        @JsonProperty("unbound")
        UNBOUND,
        /** The next publish compiles the bundle. */
        @JsonProperty("idle")
        IDLE,
        @JsonProperty("compiling")
        COMPILING,
        @JsonProperty("ready")
        READY,
        @JsonProperty("failed")
        FAILED
    }

    /** @param version 0 when the message was not checked against a version */
    public record Violation(
            @JsonProperty("time") Instant time,
            @JsonProperty("subject") String subject,
            @JsonProperty("filter") String filter,
            @JsonProperty("schema") String schema,
            @JsonProperty("version") int version,
            @JsonProperty("path") String path,
            @JsonProperty("rule") String rule,
            @JsonProperty("err_code") int errCode,
            @JsonProperty("rejected") boolean rejected) {}
}
