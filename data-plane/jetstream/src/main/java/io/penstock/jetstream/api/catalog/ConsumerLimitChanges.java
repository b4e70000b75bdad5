package io.penstock.jetstream.api.catalog;

import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamConsumerLimits;
import java.util.List;

/** A stream's consumers must fit its {@code consumer_limits} when an update changes them. */
public final class ConsumerLimitChanges {
    private static final StreamConsumerLimits NONE = new StreamConsumerLimits(0, 0);

    private ConsumerLimitChanges() {}

    /**
     * Checks an update against the consumers that the stream has.
     *
     * @throws io.penstock.protocol.jetstream.JsException naming every consumer that exceeds the new limits
     */
    public static void check(StreamMachine stream, StreamConfig next) {
        StreamConsumerLimits before = limits(stream.config());
        long threshold = limits(next).inactiveThreshold();
        int pending = limits(next).maxAckPending();
        boolean changed = (threshold > 0 && threshold != before.inactiveThreshold())
                || (pending > 0 && pending != before.maxAckPending());
        if (!changed) {
            return;
        }
        List<String> exceeding = stream.consumers().stream()
                .filter(c -> (threshold > 0
                                && c.config().inactiveThreshold() > threshold
                                && !ConnectorSubjects.isConsumer(c.name()))
                        || (pending > 0 && c.config().maxAckPending() > pending))
                .map(ConsumerState::name)
                .toList();
        if (!exceeding.isEmpty()) {
            throw JsError.STREAM_UPDATE.raise("change to limits violates consumers: " + String.join(", ", exceeding));
        }
    }

    private static StreamConsumerLimits limits(StreamConfig config) {
        return config.consumerLimits() == null ? NONE : config.consumerLimits();
    }
}
