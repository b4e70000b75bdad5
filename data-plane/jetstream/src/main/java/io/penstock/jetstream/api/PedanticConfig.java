package io.penstock.jetstream.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;

/** Reads the switch {@code pedantic} of a request that is otherwise a configuration. */
final class PedanticConfig {
    record Split(byte[] rest, boolean pedantic) {}

    private record Switch(@JsonProperty("pedantic") boolean pedantic) {}

    private PedanticConfig() {}

    static Split split(byte[] body) throws InvalidJsonException {
        return new Split(body, JetStreamJson.read(body, Switch.class, false).pedantic());
    }
}
