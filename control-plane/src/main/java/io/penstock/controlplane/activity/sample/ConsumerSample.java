package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A consumer in a {@link Sample}.
 *
 * @param info the answer to {@code CONSUMER.INFO}
 * @param status the answer to {@code CONSUMER.STATUS} with the oldest pending message; a missing node when it was not read
 * @param lag the age of the oldest message that is not acknowledged; zero without one, empty when unknown
 */
public record ConsumerSample(JsonNode info, JsonNode status, Optional<Duration> lag) {
    public String name() {
        return info.path("name").asText();
    }

    public String stream() {
        return info.path("stream_name").asText();
    }

    /** Messages that are not delivered yet, plus those that are not acknowledged. */
    public long lagMessages() {
        return info.path("num_pending").asLong() + info.path("num_ack_pending").asLong();
    }

    /** Empty for a consumer of all subjects. */
    public List<String> filters() {
        String one = info.at("/config/filter_subject").asText("");
        return one.isEmpty()
                ? info.at("/config/filter_subjects")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList()
                : List.of(one);
    }
}
