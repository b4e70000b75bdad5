package io.penstock.protocol.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;

/**
 * A priority group in the information of a consumer.
 *
 * @param pinnedClientId empty while no client is pinned
 * @param pinnedTs {@link GoTime#ZERO} while no client is pinned
 */
public record PriorityGroupState(
        @JsonProperty("group") String group,

        @JsonProperty("pinned_client_id") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        String pinnedClientId,

        @JsonProperty("pinned_ts") Instant pinnedTs) {
    /** Absent values become their defaults. */
    public PriorityGroupState {
        pinnedClientId = pinnedClientId == null ? "" : pinnedClientId;
    }

    public static PriorityGroupState unpinned(String group) {
        return new PriorityGroupState(group, "", GoTime.ZERO);
    }
}
