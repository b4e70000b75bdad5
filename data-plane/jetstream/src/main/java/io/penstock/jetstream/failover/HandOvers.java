package io.penstock.jetstream.failover;

import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps a message that passes from one stream to another in at least one of their standbys. A cut in which the sender is
 * done with it waits until the receiver's standby has taken a later cut. Owned by the loop.
 */
final class HandOvers {
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    /** After so many failures in a row it does not wait for that standby for a while, because an ageing standby would lose more. */
    private static final int MAX_FAILURES = 3;

    private static final long EXEMPT_NANOS = 60_000_000_000L;

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StreamLookup streams;

    /** By the receiver's standby. An entry goes when that answers or does not exist any more. */
    private final Map<String, Integer> failures = new HashMap<>();

    private final Map<String, Long> exemptUntil = new HashMap<>();

    HandOvers(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.streams = new StreamLookup(stream.group(), stream.account());
    }

    /** Runs {@code next} when the cut with these consumers may be committed, or ends the round. */
    void await(Round round, List<ConsumerState> changed, List<ConsumerState> deleted, Runnable next) {
        StreamConfig origin = machine.features().standby().config();
        if (origin == null) {
            next.run();
            return;
        }
        failures.keySet().removeIf(name -> !streams.exists(name));
        exemptUntil.values().removeIf(until -> until <= stream.group().loop().steady());
        Stream<StreamConfig> receivers = Stream.concat(
                        changed.stream().filter(this::storedDeadLetters), deleted.stream())
                .map(consumer -> consumer.features().deadLetterSubject())
                .filter(subject -> !subject.isEmpty())
                .distinct()
                .map(streams::taking)
                .filter(Objects::nonNull);
        if (changed.stream().anyMatch(consumer -> consumer.config().ackPolicy() == AckPolicy.FLOW_CONTROL)) {
            List<String> names = Failover.names(origin);
            receivers = Stream.concat(
                    receivers,
                    streams.all()
                            .filter(other ->
                                    other.sources().stream().anyMatch(source -> names.contains(source.name()))));
        }
        ask(
                round,
                receivers
                        .flatMap(streams::standbysOf)
                        .filter(name -> !name.equals(stream.name()) && !exemptUntil.containsKey(name))
                        .distinct()
                        .toList(),
                next);
    }

    private boolean storedDeadLetters(ConsumerState consumer) {
        return stored(consumer) != stored(machine.consumer(consumer.name()));
    }

    private static long stored(ConsumerState consumer) {
        return consumer == null || consumer.deadLetters() == null
                ? 0
                : consumer.deadLetters().stored();
    }

    private void ask(Round round, List<String> standbys, Runnable next) {
        if (standbys.isEmpty()) {
            next.run();
            return;
        }
        round.call(standbys.getFirst(), FailoverService.copyNow(), TIMEOUT_NANOS, reply -> {
            if (reply.isOk()) {
                failures.remove(standbys.getFirst());
                ask(round, standbys.subList(1, standbys.size()), next);
                return;
            }
            if (failures.merge(standbys.getFirst(), 1, Integer::sum) == MAX_FAILURES) {
                failures.remove(standbys.getFirst());
                exemptUntil.put(standbys.getFirst(), stream.group().loop().steady() + EXEMPT_NANOS);
            }
            round.fail("it waits for the mirror " + standbys.getFirst() + ": " + reply.error());
        });
    }
}
