package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.List;

/**
 * A stream in a {@link Sample}.
 *
 * @param status the answer to {@code STREAM.STATUS}; a missing node when it was not read
 */
public record StreamSample(
        StreamInfo info, JsonNode status, List<ConsumerSample> consumers, boolean consumersComplete) {
    public String name() {
        return info.name();
    }

    public boolean hasState() {
        return info.hasState();
    }

    /** Whether a promoted mirror has taken over its work. */
    public boolean isSuperseded() {
        return info.json().hasNonNull("superseded_by");
    }

    public long consumerCount() {
        return consumersComplete ? consumers.size() : info.consumerCount();
    }
}
