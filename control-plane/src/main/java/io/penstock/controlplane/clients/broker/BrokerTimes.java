package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/** Reads the times in the broker's answers, to the millisecond. */
public final class BrokerTimes {
    private BrokerTimes() {}

    public static Optional<Instant> of(JsonNode time) {
        return time.isTextual()
                ? Optional.ofNullable(Views.time(time).textValue()).map(Instant::parse)
                : Optional.empty();
    }
}
