package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import java.time.Duration;
import java.util.Optional;

/**
 * A consumer in a {@link Sample}.
 *
 * @param status the answer to {@code CONSUMER.STATUS} with the oldest pending message; a missing node when it was not read
 * @param lag the age of the oldest message that is not acknowledged; zero without one, empty when unknown
 */
public record ConsumerSample(ConsumerInfo info, JsonNode status, Optional<Duration> lag) {
    public String name() {
        return info.name();
    }

    public String stream() {
        return info.stream();
    }

    /** A copy on a failover mirror, or a consumer of a superseded stream. It delivers nothing, so it has no lag. */
    public boolean isStandby() {
        return info.json().path("standby").asBoolean();
    }

    public long lagMessages() {
        return isStandby() ? 0 : info.unprocessed();
    }
}
