package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Filters and sorts consumers. Pure. */
final class ConsumerLists {
    private static final Comparator<ConsumerSummary> BY_NAME = Comparator.comparing(
                    ConsumerSummary::name, String.CASE_INSENSITIVE_ORDER)
            .thenComparing(ConsumerSummary::name)
            .thenComparing(ConsumerSummary::streamName);

    private static final Order.Key<ConsumerSummary> LAG_MESSAGES =
            Order.by((ConsumerSummary row) -> Order.count(row.lagMessages()));

    private ConsumerLists() {}

    static Comparator<ConsumerSummary> order(String sort, RankedRows rows) {
        Order<ConsumerSummary> order = new Order<>(
                Map.of(
                        "health", Order.by(rows::ofConsumer),
                        "name", Order.by(BY_NAME),
                        "stream_name", Order.by(ConsumerSummary::streamName),
                        "lag_messages", LAG_MESSAGES,
                        "lag_seconds", Order.by(ConsumerSummary::lagSeconds),
                        "num_ack_pending", Order.by(ConsumerSummary::numAckPending),
                        "num_redelivered", Order.by(ConsumerSummary::numRedelivered),
                        "out_rate", Order.by(ConsumerSummary::outRate),
                        "last_delivered_at", Order.by(ConsumerSummary::lastDeliveredAt)),
                BY_NAME);
        return order.of(sort);
    }

    /** {@code health} is a state, {@code needs_look} or null. */
    static Predicate<ConsumerSummary> matching(String health, String text) {
        Predicate<Health.State> state = state(health);
        Predicate<Stream<String>> contains = StreamLists.containing(text);
        return row ->
                ("held".equals(health) ? row.held() : state.test(row.health().state()))
                        && contains.test(
                                Stream.concat(Stream.of(row.name(), row.streamName()), row.filterSubjects().stream()));
    }

    private static Predicate<Health.State> state(String wanted) {
        if (wanted == null) {
            return _ -> true;
        }
        if ("needs_look".equals(wanted)) {
            return Health.State::needsLook;
        }
        if (Arrays.stream(Health.State.values()).noneMatch(state -> state.code().equals(wanted))) {
            throw ProblemException.invalidQuery(
                    "filter[health]", "must be one of needs_look, fault, watch, held, steady");
        }
        return state -> state.code().equals(wanted);
    }
}
