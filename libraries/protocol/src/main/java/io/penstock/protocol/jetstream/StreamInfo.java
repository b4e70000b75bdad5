package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;

/**
 * A stream as the API shows it.
 */
public record StreamInfo(
        @JsonProperty("config") StreamConfig config,
        @JsonProperty("created") Instant created,
        @JsonProperty("state") StreamStateInfo state,

        @JsonProperty("domain") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String domain,

        @JsonProperty("cluster") @JsonInclude(JsonInclude.Include.NON_NULL)
        ClusterInfo cluster,

        @JsonProperty("mirror") @JsonInclude(JsonInclude.Include.NON_NULL)
        StreamSourceInfo mirror,

        @JsonProperty("sources") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<StreamSourceInfo> sources,

        @JsonProperty("alternates") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<StreamAlternate> alternates,

        @JsonProperty("ts") Instant ts) {
    /** Absent values become their defaults. */
    public StreamInfo {
        domain = domain == null ? "" : domain;
        sources = sources == null ? List.of() : List.copyOf(sources);
        alternates = alternates == null ? List.of() : List.copyOf(alternates);
    }

    /** A stream that copies from none and has no mirrors. */
    public StreamInfo(
            StreamConfig config,
            Instant created,
            StreamStateInfo state,
            String domain,
            ClusterInfo cluster,
            Instant ts) {
        this(config, created, state, domain, cluster, null, List.of(), List.of(), ts);
    }

    public StreamInfo withAlternates(List<StreamAlternate> others) {
        return new StreamInfo(config, created, state, domain, cluster, mirror, sources, others, ts);
    }
}
