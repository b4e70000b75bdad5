package io.penstock.controlplane.monitoring.alert;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.activity.sample.Traffic;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.Figures;
import io.penstock.controlplane.monitoring.advisor.SampleIndex;
import io.penstock.controlplane.monitoring.advisor.Target;
import java.time.Duration;
import java.util.Optional;

/** A figure of a sample that a rule can watch. Pure. */
enum Metric {
    STORAGE_BYTES(Level.ACCOUNT, "Storage", true),
    MEMORY_BYTES(Level.ACCOUNT, "Memory storage", true),
    CONNECTIONS(Level.ACCOUNT, "The number of connections", true),
    STREAM_BYTES(Level.STREAM, "The size", true),
    STREAM_MESSAGES(Level.STREAM, "The number of messages", true),
    CONSUMER_LAG(Level.CONSUMER, "The number of waiting messages", false),
    CONSUMER_LAG_SECONDS(Level.CONSUMER, "The lag", false),
    CONSUMER_ACK_PENDING(Level.CONSUMER, "The number of unacknowledged messages", true),
    CONSUMER_REDELIVERED(Level.CONSUMER, "The number of messages being retried", false);

    private final Level level;
    private final String words;
    private final boolean hasLimit;

    enum Level {
        ACCOUNT,
        STREAM,
        CONSUMER
    }

    /** {@code limit} is not positive where there is none. */
    record Reading(long value, long limit) {}

    Metric(Level level, String words, boolean hasLimit) {
        this.level = level;
        this.words = words;
        this.hasLimit = hasLimit;
    }

    Level level() {
        return level;
    }

    String words() {
        return words;
    }

    boolean hasLimit() {
        return hasLimit;
    }

    @JsonValue
    String code() {
        return Codes.of(this);
    }

    /** Of a target that the sample has; empty where the broker did not tell. */
    Optional<Reading> read(SampleIndex sample, Target target, long connectionLimit) {
        return switch (this) {
            case STORAGE_BYTES -> stored(sample.sample(), "storage");
            case MEMORY_BYTES -> stored(sample.sample(), "memory");
            case CONNECTIONS ->
                sample.sample()
                        .traffic()
                        .filter(Traffic::complete)
                        .map(traffic -> new Reading(traffic.connections(), connectionLimit));
            case STREAM_BYTES -> ofStream(sample, target, "bytes", "max_bytes");
            case STREAM_MESSAGES -> ofStream(sample, target, "messages", "max_msgs");
            case CONSUMER_LAG -> consumer(sample, target).map(one -> new Reading(one.lagMessages(), 0));
            case CONSUMER_LAG_SECONDS ->
                consumer(sample, target).flatMap(ConsumerSample::lag).map(lag -> new Reading(lag.toSeconds(), 0));
            case CONSUMER_ACK_PENDING ->
                consumer(sample, target).map(one -> new Reading(one.info().numAckPending(), ackWindow(sample, one)));
            case CONSUMER_REDELIVERED ->
                consumer(sample, target).map(one -> new Reading(one.info().numRedelivered(), 0));
        };
    }

    String text(long value) {
        return switch (this) {
            case STORAGE_BYTES, MEMORY_BYTES, STREAM_BYTES -> Figures.bytes(value);
            case CONSUMER_LAG_SECONDS -> value == 0 ? "0 s" : Figures.span(Duration.ofSeconds(value));
            default -> Figures.count(value);
        };
    }

    /** The consumer's {@code max_ack_pending}, or the account's if that is lower. */
    private static long ackWindow(SampleIndex sample, ConsumerSample consumer) {
        JsonNode usage = sample.sample().usage();
        long ofAccount = sample.stream(consumer.stream())
                .map(stream -> usage.path("tiers").get("R" + stream.info().replicas()))
                .orElse(usage)
                .at("/limits/max_ack_pending")
                .asLong();
        long declared = consumer.info().maxAckPending();
        return ofAccount > 0 ? Math.min(declared, ofAccount) : declared;
    }

    /** With tiers, the limit is the total at which the account would be as full as its fullest tier is. */
    private static Optional<Reading> stored(Sample sample, String field) {
        JsonNode usage = sample.usage();
        if (!usage.has(field) || !usage.path("missing_regions").isEmpty()) {
            return Optional.empty();
        }
        long value = usage.path(field).asLong();
        String limit = "/limits/max_" + field;
        double fullest = usage.path("tiers")
                .valueStream()
                .filter(tier -> tier.at(limit).asLong() > 0)
                .mapToDouble(
                        tier -> tier.path(field).asDouble() / tier.at(limit).asDouble())
                .max()
                .orElse(0);
        return Optional.of(new Reading(
                value,
                fullest > 0
                        ? Math.round((double) value / fullest)
                        : usage.at(limit).asLong()));
    }

    private static Optional<Reading> ofStream(SampleIndex sample, Target target, String field, String limit) {
        return sample.stream(target.stream())
                .filter(StreamSample::hasState)
                .map(StreamSample::info)
                .map(info -> new Reading(
                        info.state().path(field).asLong(),
                        info.config().path(limit).asLong()));
    }

    private static Optional<ConsumerSample> consumer(SampleIndex sample, Target target) {
        return sample.consumer(target.stream(), target.name());
    }
}
