package io.penstock.jetstream.api.consumer;

import io.penstock.broker.ConnectionKind;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.sourcing.RestoredQueue;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The rules for the consumers that mirrors and sources make on their origin: those with {@code direct} or {@code sourcing}.
 * They do not count towards limits of consumers, and so have a bound of their own. Owned by the loop.
 *
 * <p>Under {@code flow_control} nothing is redelivered. The answer to a flow-control request acknowledges up to its
 * {@code Nats-Last-Stream}. While a work queue has such a consumer, a message stays until every consumer that matches
 * it has acknowledged it. When that consumer is deleted, the queue removes what it kept for that one alone. Direct and
 * sourcing consumers do not count towards a stream's limit of consumers. It may have twice that many of them, at least
 * 64 and at most 8,192. A bucket's readers have as many again, so that they displace no other user's copy.
 */
public final class SourcingConsumers {
    /** A stream may have this many, or twice its limit of consumers if that is more. */
    static final int LEAST_PLACES = 64;

    /** The bound, whatever the limit of consumers. */
    static final int MOST_PLACES = 8_192;

    private static final String IDENTITY = "Nats-Stream-Identity";

    /** For each stream, how many are on their way into its log. */
    private final Map<StreamMachine, Integer> coming = new HashMap<>();

    /**
     * What a mirror's or source's request becomes. Where acknowledgements remove messages, the consumer is durable and is
     * acknowledged through flow control. Elsewhere each request gets a consumer of its own.
     *
     * @param suffix makes a name unique
     */
    static ConsumerConfig adapt(ConsumerConfig asked, StreamMachine stream, Supplier<String> suffix) {
        ConsumerConfig config = asked;
        if (asked.direct() && asked.sourcing() && !asked.name().isEmpty()) {
            config = stream.config().retention() == RetentionPolicy.LIMITS || ConsumerRules.feedsFailover(asked)
                    ? withinLimits(asked, stream.config())
                            .name(asked.name() + "-" + suffix.get())
                            .build()
                    : asked.toBuilder()
                            .direct(false)
                            .durableName(asked.name())
                            .ackPolicy(AckPolicy.FLOW_CONTROL)
                            .ackWait(0)
                            .maxDeliver(0)
                            .inactiveThreshold(0)
                            .build();
        }
        ConsumerState existing = config.sourcing() ? stream.consumer(config.durableName()) : null;
        if (existing == null) {
            return config;
        }
        // It goes on from its ack floor, wherever the request wants to start.
        return config.toBuilder()
                .deliverPolicy(existing.config().deliverPolicy())
                .optStartSeq(existing.config().optStartSeq())
                .optStartTime(existing.config().optStartTime())
                .build();
    }

    /** Fits a consumer without acknowledgements to the stream's {@code consumer_limits}, which would otherwise refuse it. */
    private static ConsumerConfig.Builder withinLimits(ConsumerConfig asked, StreamConfig stream) {
        ConsumerConfig.Builder fitted = asked.toBuilder();
        var limits = stream.consumerLimits();
        if (limits != null && limits.maxAckPending() > 0 && asked.ackPolicy() == AckPolicy.NONE) {
            fitted.maxAckPending(-1);
        }
        if (limits != null && limits.inactiveThreshold() > 0) {
            fitted.inactiveThreshold(Math.min(asked.inactiveThreshold(), limits.inactiveThreshold()));
        }
        return fitted;
    }

    /** Refuses a request that is meant for an earlier stream of this name. */
    static void checkIdentity(ApiCall call, StreamLeader stream) {
        String expected = Headers.value(call.headers(), IDENTITY);
        if (expected != null && !expected.isEmpty() && !expected.equals(stream.identity())) {
            throw JsError.CONSUMER_STREAM_IDENTITY_MISMATCH.raise(stream.identity());
        }
    }

    /** Lets a restored queue go on behind its mirror. No client may move its sequence. */
    static void skipMirrored(ApiCall call, StreamLeader stream) {
        if (call.origin() == null || call.origin().kind().equals(ConnectionKind.JETSTREAM.text())) {
            RestoredQueue.skipMirrored(stream, call.headers());
        }
    }

    static boolean asksForIdentity(ApiCall call) {
        return Headers.value(call.headers(), IDENTITY) != null;
    }

    /** The header block that tells the stream's identity. */
    static byte[] identity(ApiCall call, StreamLeader stream) {
        return RestoredQueue.withOutcome(
                Headers.of(IDENTITY + ": " + stream.identity() + "\r\n"), stream, call.headers());
    }

    /**
     * Takes a place for a new consumer.
     *
     * @param limit the stream's limit of consumers, 0 for none
     * @return to be run when the record has its outcome
     */
    Runnable admit(StreamLeader leader, ConsumerConfig config, int limit) {
        StreamMachine stream = leader.machine();

        int there = stream.consumerTable().size() - stream.consumerTable().limited();
        boolean reader = ConsumerRules.isReaders(config);
        if (there >= places(limit)) {
            there = (int) stream.consumers().stream()
                    .map(ConsumerState::config)
                    .filter(other -> !ConsumerRules.counts(other) && ConsumerRules.isReaders(other) == reader)
                    .count();
        }
        if (there >= places(limit) && !reader) {
            // This request is refused, and the copy's next one finds room.
            leader.ledConsumers().evictAbsentCopy();
        }
        checkPlace(there + coming.getOrDefault(stream, 0), limit);
        coming.merge(stream, 1, Integer::sum);
        return () -> coming.computeIfPresent(stream, (_, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Refuses one more beside those that are there.
     *
     * @param limit the stream's limit of consumers, 0 for none
     */
    public static void checkPlace(int there, int limit) {
        long places = places(limit);
        if (there >= places) {
            ApiError error = JsError.MAXIMUM_CONSUMERS_LIMIT.of();
            throw new JsException(new ApiError(
                    error.code(),
                    error.errCode(),
                    error.description() + ": a stream may have " + places + " direct and sourcing consumers"));
        }
    }

    private static long places(int limit) {
        return limit == 0 ? MOST_PLACES : Math.clamp(2L * limit, LEAST_PLACES, MOST_PLACES);
    }

    /** Whether a mirror or source sent the request. */
    static boolean isFromCopy(ApiCall call) {
        return (call.reply() != null && call.reply().startsWith("$JSC.R."))
                || (call.origin() != null && call.origin().kind().equals(ConnectionKind.JETSTREAM.text()));
    }
}
