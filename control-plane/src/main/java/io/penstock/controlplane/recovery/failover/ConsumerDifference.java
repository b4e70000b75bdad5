package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.clients.broker.ConsumerInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How the durable consumers of a superseded stream differ from those of its successor. Pure.
 *
 * @param live how many the successor has
 * @param uncopied those that were created after the state from which the successor went on
 * @param dropped the names of the others that the successor lacks; usually they were deleted there
 */
record ConsumerDifference(int live, List<ConsumerInfo> uncopied, List<String> dropped) {
    /** @param stateAt when the superseded stream had the promoted state, if that is known */
    static ConsumerDifference of(List<ConsumerInfo> old, List<ConsumerInfo> live, Optional<Instant> stateAt) {
        Set<String> names = live.stream().map(ConsumerInfo::name).collect(Collectors.toSet());
        Map<Boolean, List<ConsumerInfo>> lacking = old.stream()
                .filter(consumer -> !names.contains(consumer.name()) && !isRecreatedByItsOwner(consumer))
                .collect(Collectors.partitioningBy(consumer -> stateAt.filter(
                                Instant.parse(consumer.created().asText())::isAfter)
                        .isPresent()));
        return new ConsumerDifference(
                live.size(),
                lacking.get(true),
                lacking.get(false).stream().map(ConsumerInfo::name).toList());
    }

    /** Connectors, mirrors and sources create theirs. A side stream's must not reach the live stream. */
    private static boolean isRecreatedByItsOwner(ConsumerInfo consumer) {
        return consumer.connectorId().isPresent()
                || consumer.name().startsWith("JS_MIRROR_")
                || consumer.name().startsWith("JS_SRC_");
    }

    /**
     * Where an uncopied consumer goes on in the successor; empty if its deliver policy skips nothing. In doubt it repeats.
     *
     * @param firstUncopied the sequence behind the promoted state
     */
    static Optional<Long> position(ConsumerInfo consumer, long firstUncopied) {
        long floor = consumer.json().at("/ack_floor/stream_seq").asLong();
        if (floor > 0) {
            return Optional.of(Math.min(floor + 1, firstUncopied));
        }
        return switch (consumer.config().path("deliver_policy").asText()) {
            case "new" -> Optional.of(firstUncopied);
            case "last", "last_per_subject" -> Optional.of(1L);
            default -> Optional.empty();
        };
    }

    /** How many consumers failing back adds. An uncopied one is added to both streams. */
    long toCreate() {
        return live + 2L * uncopied.size();
    }
}
