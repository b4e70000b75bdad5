package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** The JetStream API of one account. Thread-safe; failures are {@code ProblemException}s. */
@FunctionalInterface
interface JetStreamCalls {
    /**
     * Sends a request and waits for its answer.
     *
     * @param api the subject after {@code $JS.API.}
     * @param body null for none
     */
    JsonNode call(String api, ObjectNode body);
}
