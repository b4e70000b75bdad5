package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.List;

/**
 * A stream as lists show it; the API has the same fields. Rates are per second, and unknown figures are null.
 *
 * @param subjects the first {@link #MOST_SUBJECTS}
 * @param lagMessages of the consumer that is furthest behind
 * @param problems what is wrong with the stream itself
 */
@Schema
public record StreamSummary(
        String name,

        @Doc(values = {"stream", "kv_bucket", "object_bucket"})
        String kind,

        @Doc("The first 16.") List<String> subjects,
        int subjectCount,
        @Nullable String mirrorOf,
        int sourceCount,
        @Doc(values = {"limits", "interest", "workqueue"}) String retention,
        @Doc(format = "duration-go") String maxAge,
        long maxBytes,
        long maxMsgs,
        int numReplicas,
        @Nullable @Doc(schema = "ClusterInfo") JsonNode cluster,

        @Nullable @Doc(value = "Null without a leader, as are the other figures.", format = "uint64")
        String messages,

        @Nullable Long bytes,
        @Nullable Instant lastTime,
        @Nullable Long consumerCount,
        long pausedConsumers,

        @Nullable @Doc(value = "The highest among its consumers.", format = "uint64")
        String lagMessages,

        @Nullable @Doc("The highest among its consumers.") Double lagSeconds,

        @Nullable @Doc("Messages stored, per second; null while unknown.")
        Double inRate,

        @Nullable @Doc("Deliveries, per second; null while unknown.")
        Double outRate,

        @Nullable @Doc("Redeliveries, per second; null while unknown.")
        Double redeliveryRate,

        Health health,

        @Doc("What is wrong with the stream itself, worst first.")
        List<Health> problems) {
    public static final int MOST_SUBJECTS = 16;

    public StreamSummary with(Health verdict, List<Health> ownProblems) {
        return new StreamSummary(
                name,
                kind,
                subjects,
                subjectCount,
                mirrorOf,
                sourceCount,
                retention,
                maxAge,
                maxBytes,
                maxMsgs,
                numReplicas,
                cluster,
                messages,
                bytes,
                lastTime,
                consumerCount,
                pausedConsumers,
                lagMessages,
                lagSeconds,
                inRate,
                outRate,
                redeliveryRate,
                verdict,
                ownProblems);
    }
}
