package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;

/** A stream, or one of its mirrors, and where it is. */
public record StreamAlternate(
        @JsonProperty("name") String name,

        @JsonProperty("domain") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String domain,

        @JsonProperty("cluster") String cluster) {}
