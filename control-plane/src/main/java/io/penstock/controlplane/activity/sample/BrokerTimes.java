package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.Views;
import java.time.Instant;
import java.util.Optional;

/** Reads the times in the broker's answers, to the millisecond. */
final class BrokerTimes {
    private BrokerTimes() {}

    static Optional<Instant> of(JsonNode time) {
        return time.isTextual()
                ? Optional.ofNullable(Views.time(time).textValue()).map(Instant::parse)
                : Optional.empty();
    }
}
