package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.BrokerTimes;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * The cumulative counters of a stream or consumer.
 *
 * @param messages a stream's last sequence less those that promotions skipped, or a consumer's deliveries
 * @param countedSince when the leader began to count acks and redeliveries; null when they were not read
 * @param figures by {@link StatusFigure}; null in a snapshot of an earlier release
 */
public record Counters(
        Instant created, long messages, Instant countedSince, long acks, long redeliveries, Map<String, Long> figures) {

    /** By {@link SeriesKey#text}. */
    static Map<String, Counters> of(Sample sample) {
        Map<String, Counters> all = new HashMap<>();
        for (StreamSample stream : sample.streams()) {
            if (stream.hasState()) {
                long skipped = FailoverMetadata.skippedBetween(
                        stream.info().config(), 1, stream.info().lastSeq());
                long last = Math.max(0, stream.info().lastSeq() - skipped);
                all.put(
                        stream.name(),
                        new Counters(instant(stream.info().created()), last, null, 0, 0, StatusFigure.of(stream)));
            }
            for (ConsumerSample consumer : stream.consumers()) {
                JsonNode status = consumer.status();
                long delivered =
                        consumer.info().json().at("/delivered/consumer_seq").asLong();
                all.put(
                        new SeriesKey(stream.name(), consumer.name()).text(),
                        new Counters(
                                instant(consumer.info().created()),
                                delivered,
                                BrokerTimes.of(status.path("counted_since")).orElse(null),
                                status.path("acks").asLong(),
                                status.path("redeliveries").asLong(),
                                StatusFigure.of(status)));
            }
        }
        return all;
    }

    private static Instant instant(JsonNode time) {
        return BrokerTimes.of(time).orElse(Instant.EPOCH);
    }
}
