package io.penstock.jetstream.failover;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.deadletter.GrowingTimeout;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.collections.Hashing;

/**
 * Keeps a message that passes from one stream to another in at least one of their standbys. A cut in which the sender is
 * done with it waits until the receiver's standby has taken a later cut, however long that takes. Owned by the loop.
 */
final class HandOvers {
    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StreamLookup streams;
    private final GrowingTimeout timeout = new GrowingTimeout();

    /** Runs after a failed wait; else null. */
    private HandOverSearch search;

    /** The cut that the last search has freed from a cycle, or null. */
    private WaitingCut freed;

    private WaitingCut staged;

    HandOvers(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.streams = new StreamLookup(stream.group(), stream.account());
    }

    /** Why no cut could be committed now, or null. Fetching one would only pile up staged messages. */
    String obstacle() {
        return search == null ? null : search.cause();
    }

    /** The cut that the round which is ending has staged for a search, or null. */
    WaitingCut staged() {
        return staged;
    }

    void roundEnded() {
        staged = null;
    }

    void stop() {
        if (search != null) {
            search.close();
            search = null;
        }
    }

    /** Runs {@code next} when the staged cut with these consumers may be committed, or ends the round. */
    void await(Round round, Urgency urgency, List<ConsumerState> changed, List<ConsumerState> deleted, Runnable next) {
        List<ConsumerState> senders = Stream.concat(changed.stream().filter(this::hasHandedOver), deleted.stream())
                .toList();
        WaitingCut cut = new WaitingCut(mark(senders), receivers(round.origin(), senders));
        if (cut.receivers().isEmpty() || cut.equals(freed)) {
            stop();
            timeout.reset();
            next.run();
        } else if (!urgency.onlyStages()) {
            ask(round, cut, 0, next);
        } else if (urgency == Urgency.STAGE) {
            endStaged(round, cut);
        } else if (stream.group().supports(ClusterFeature.CUTS_V2)) {
            stream.write(CutRecord.keep(stream.id()), 0, round.required(() -> endStaged(round, cut)));
        } else {
            round.fail(FailoverService.notUpgraded().error().description());
        }
    }

    private void endStaged(Round round, WaitingCut cut) {
        staged = cut;
        round.fail(WaitingCut.cause(cut.receivers().getFirst(), "its copy is older"));
    }

    private boolean hasHandedOver(ConsumerState consumer) {
        ConsumerState copy = machine.consumer(consumer.name());
        return progress(consumer) != (copy == null ? 0 : progress(copy));
    }

    /** Changes whenever the consumer hands a message over; 0 if it never has. */
    private static long progress(ConsumerState consumer) {
        long count = feedsSource(consumer) ? consumer.ackFloorStream() + consumer.ackedAt() : 0;
        count += consumer.deadLetters() == null ? 0 : consumer.deadLetters().stored();
        return count == 0 ? 0 : Hashing.hash(Hashing.hash(consumer.created()) + count);
    }

    private static boolean feedsSource(ConsumerState consumer) {
        return consumer.config().ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    private long mark(List<ConsumerState> senders) {
        return machine.features().standby().cut().id()
                + senders.stream().mapToLong(HandOvers::progress).sum();
    }

    private List<String> receivers(String origin, List<ConsumerState> senders) {
        // The copy has the subject from before a change.
        Stream<StreamConfig> receivers = senders.stream()
                .flatMap(consumer -> Stream.of(consumer, machine.consumer(consumer.name())))
                .filter(Objects::nonNull)
                .map(consumer -> consumer.features().deadLetterSubject())
                .filter(subject -> !subject.isEmpty())
                .distinct()
                .map(streams::taking)
                .filter(Objects::nonNull);
        if (senders.stream().anyMatch(HandOvers::feedsSource)) {
            receivers = Stream.concat(receivers, streams.all().filter(other -> takesFrom(other, origin)));
        }
        return receivers
                .flatMap(this::nearestStandbys)
                .filter(name -> !name.equals(stream.name()))
                .distinct()
                .sorted()
                .toList();
    }

    private boolean takesFrom(StreamConfig receiver, String origin) {
        return receiver.sources().stream()
                .map(source -> stream.account().remote().formerNames().resolve(source.name()))
                .anyMatch(origin::equals);
    }

    /** Streams fail over together, so an outage of a third region need not hold up the standbys of this one. */
    private Stream<String> nearestStandbys(StreamConfig receiver) {
        List<String> all = streams.standbysOf(receiver).toList();
        return all.stream().anyMatch(streams::existsHere) ? all.stream().filter(streams::existsHere) : all.stream();
    }

    private void ask(Round round, WaitingCut cut, int index, Runnable next) {
        if (index == cut.receivers().size()) {
            timeout.reset();
            next.run();
            return;
        }
        String standby = cut.receivers().get(index);
        round.call(standby, FailoverService.copyNow(), timeout.nanos(), reply -> {
            if (reply.isOk()) {
                ask(round, cut, index + 1, next);
                return;
            }
            // The cut is given up: if that standby is promoted in an outage, the cut must not be committed after all.
            String cause = WaitingCut.cause(standby, reply.error());
            timeout.failed(reply);
            search = new HandOverSearch(stream, cause, found -> {
                freed = found;
                stop();
            });
            search.start(cut);
            round.fail(cause);
        });
    }
}
