package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

/** The JSON of a job in its operation's request. Field names are stored, so they must not change. */
final class StoredRequests {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private StoredRequests() {}

    static String write(Object job) {
        return JSON.valueToTree(job).toString();
    }

    static <T> T read(String text, Class<T> type) {
        try {
            return JSON.readValue(text, type);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("a stored request cannot be read", damaged);
        }
    }
}
