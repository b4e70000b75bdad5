package io.penstock.server.metering;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/** Requests to JetStream in the metering account. */
interface Requests {
    /**
     * Sends a request and waits for its answer.
     *
     * @throws StreamException when the answer is an error or does not come
     */
    JsonNode ask(String subject, byte[] headers, byte[] payload, Duration timeout) throws StreamException;
}
