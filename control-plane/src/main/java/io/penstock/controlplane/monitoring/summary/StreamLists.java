package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Filters and sorts streams. Pure. */
final class StreamLists {
    private static final Comparator<StreamSummary> BY_NAME = Comparator.comparing(
                    StreamSummary::name, String.CASE_INSENSITIVE_ORDER)
            .thenComparing(StreamSummary::name);

    /** The parts of an account's streams that a list may show. */
    enum View {
        STREAMS,
        NEEDS_LOOK,
        WORKQUEUE,
        NO_CONSUMER,
        BUCKETS,
        ALL;

        static View parse(String text) {
            return Arrays.stream(values())
                    .filter(view -> view.code().equals(text))
                    .findFirst()
                    .orElseThrow(() -> ProblemException.invalidQuery(
                            "filter[view]",
                            "must be one of "
                                    + Arrays.stream(values()).map(View::code).collect(Collectors.joining(", "))));
        }

        String code() {
            return name().toLowerCase(Locale.ROOT);
        }

        boolean holds(StreamSummary row) {
            boolean plain = StreamKind.STREAM.noun().equals(row.kind());
            return switch (this) {
                case STREAMS -> plain;
                case NEEDS_LOOK -> row.health().state().needsLook();
                case WORKQUEUE -> plain && "workqueue".equals(row.retention());
                case NO_CONSUMER -> plain && Long.valueOf(0).equals(row.consumerCount());
                case BUCKETS -> !plain;
                case ALL -> true;
            };
        }

        long count(List<StreamSummary> rows) {
            return rows.stream().filter(this::holds).count();
        }
    }

    private StreamLists() {}

    static Comparator<StreamSummary> order(String sort, RankedRows rows) {
        Order<StreamSummary> order = new Order<>(
                Map.of(
                        "health", Order.by(rows::ofStream),
                        "name", Order.by(BY_NAME),
                        "messages", Order.by((StreamSummary row) -> Order.count(row.messages())),
                        "bytes", Order.by(StreamSummary::bytes),
                        "in_rate", Order.by(StreamSummary::inRate),
                        "consumer_count", Order.by(StreamSummary::consumerCount),
                        "lag_messages", Order.by((StreamSummary row) -> Order.count(row.lagMessages())),
                        "lag_seconds", Order.by(StreamSummary::lagSeconds),
                        "last_time", Order.by(StreamSummary::lastTime)),
                BY_NAME);
        return order.of(sort);
    }

    static Predicate<StreamSummary> matching(View view, String text) {
        Predicate<Stream<String>> contains = containing(text);
        return row -> view.holds(row) && contains.test(Stream.concat(Stream.of(row.name()), row.subjects().stream()));
    }

    /** Whether any of some texts has this one in it, whatever the case and the spaces around it. */
    static Predicate<Stream<String>> containing(String text) {
        String wanted = text.strip().toLowerCase(Locale.ROOT);
        return texts -> wanted.isEmpty()
                || texts.anyMatch(one -> one.toLowerCase(Locale.ROOT).contains(wanted));
    }
}
