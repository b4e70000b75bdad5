package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;

/**
 * A stream as lists show it; the API has the same fields. Rates are per second, and unknown figures are null.
 *
 * @param subjects the first {@link #MOST_SUBJECTS}
 * @param lagMessages of the consumer that is furthest behind
 * @param problems what is wrong with the stream itself
 */
public record StreamSummary(
        String name,
        String kind,
        List<String> subjects,
        int subjectCount,
        String mirrorOf,
        int sourceCount,
        String retention,
        String maxAge,
        long maxBytes,
        long maxMsgs,
        int numReplicas,
        JsonNode cluster,
        String messages,
        Long bytes,
        Instant lastTime,
        Long consumerCount,
        long pausedConsumers,
        String lagMessages,
        Double lagSeconds,
        Double inRate,
        Double outRate,
        Double redeliveryRate,
        Health health,
        List<Health> problems) {
    public static final int MOST_SUBJECTS = 16;
}
