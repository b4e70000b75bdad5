package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.ConsumerSample;
import io.penstock.chaos.check.StreamSample;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** What the leader tells of a stream and its consumers while the run goes on. Taken by one thread at a time. */
final class Samples {
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final String stream;
    private final List<StreamSample> ofStream = new CopyOnWriteArrayList<>();
    private final Map<String, List<ConsumerSample>> ofConsumers = new HashMap<>();

    Samples(String stream, List<String> consumers) {
        this.stream = stream;
        consumers.forEach(consumer -> ofConsumers.put(consumer, new CopyOnWriteArrayList<>()));
    }

    /** Somebody who takes them in the account under load. */
    Routine routine(ChaosCluster cluster) {
        return new Routine("sampler", () -> cluster.connect("app"), PAUSE, (connection, round) -> take(connection));
    }

    void take(Connection connection) {
        StreamSample sample = ask(connection, PATIENCE);
        if (sample == null) {
            return;
        }
        ofStream.add(sample);
        ofConsumers.forEach((consumer, samples) -> {
            JsonNode info = Api.ask(connection, "CONSUMER.INFO." + stream + "." + consumer, "", PATIENCE);
            if (isFromLeader(info)) {
                samples.add(new ConsumerSample(
                        System.nanoTime(),
                        info.at("/delivered/stream_seq").asLong(),
                        info.at("/ack_floor/stream_seq").asLong(),
                        info.path("num_ack_pending").asLong()));
            }
        });
    }

    /** The stream as it is now; null when no leader says. */
    StreamSample ask(Connection connection, Duration patience) {
        long asked = System.nanoTime();
        JsonNode info = Api.ask(connection, "STREAM.INFO." + stream, "{\"subjects_filter\":\">\"}", patience);
        if (!isFromLeader(info)) {
            return null;
        }
        JsonNode state = info.path("state");
        long most = 0;
        for (JsonNode count : state.path("subjects")) {
            most = Math.max(most, count.asLong());
        }
        return new StreamSample(
                asked,
                state.path("messages").asLong(),
                state.path("bytes").asLong(),
                state.path("last_seq").asLong(),
                most);
    }

    /** Without a majority a replica answers with what it has, which may be old, and names no leader. */
    private static boolean isFromLeader(JsonNode info) {
        return !info.at("/cluster/leader").asText().isEmpty();
    }

    List<StreamSample> ofStream(Violations violations) {
        return some(ofStream, stream, violations);
    }

    List<ConsumerSample> ofConsumer(String consumer, Violations violations) {
        return some(ofConsumers.get(consumer), consumer, violations);
    }

    /** No check finds anything in no samples. */
    private static <T> List<T> some(List<T> samples, String name, Violations violations) {
        if (samples.isEmpty()) {
            violations.add("rig", "there is no sample of " + name);
        }
        return List.copyOf(samples);
    }
}
