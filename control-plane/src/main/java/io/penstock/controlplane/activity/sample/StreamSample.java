package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * A stream in a {@link Sample}.
 *
 * @param info the answer to {@code STREAM.INFO}
 * @param status the answer to {@code STREAM.STATUS}; a missing node when it was not read
 */
public record StreamSample(JsonNode info, JsonNode status, List<ConsumerSample> consumers, boolean consumersComplete) {
    public String name() {
        return info.at("/config/name").asText();
    }

    /** False for a stream without a leader: nothing is known of what it holds. */
    public boolean hasState() {
        return info.has("state");
    }

    public long consumerCount() {
        return consumersComplete
                ? consumers.size()
                : info.at("/state/consumer_count").asLong();
    }
}
