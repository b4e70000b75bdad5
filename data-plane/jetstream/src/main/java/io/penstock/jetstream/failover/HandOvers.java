package io.penstock.jetstream.failover;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.cut.Receivers.Receiver;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.collections.Hashing;

/**
 * Keeps a message that passes from one stream to another in at least one of their standbys. A cut in which the sender is
 * done with it waits until the receiver's standby has taken a later cut, however long that takes. Owned by the loop.
 */
final class HandOvers {
    static final String OLDER = "its copy is older";

    /** A search stages so much beyond twice the origin's size. After that it stages only while the origin is quiet. */
    private static final long MAX_STAGED_BYTES = 4 << 20;

    private static final long QUIET_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StreamLookup streams;
    private final GrowingTimeout timeout = new GrowingTimeout();
    private final RedriveWait redrives;

    /** The last answer of each receiver's standby that is in a {@link RedriveWait}. */
    private final Map<String, WaitingCut> keeping = new HashMap<>();

    /** That of the last offer to a search, and since when it is the same by the steady clock. */
    private long originProgress;

    private long quietSince;

    /** Runs after a failed wait; else null. */
    private HandOverSearch search;

    /** The cut that the last search has freed from a cycle, or null. */
    private WaitingCut freed;

    private WaitingCut staged;

    HandOvers(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.streams = new StreamLookup(stream.group(), stream.account());
        this.redrives = new RedriveWait(stream);
    }

    /** Why no cut could be committed now, or null. Fetching one would only pile up staged messages. */
    String obstacle(Urgency urgency) {
        if (search != null && !urgency.onlyStages()) {
            return search.cause();
        }
        return urgency.servesSender() ? null : redrives.cause();
    }

    /** Whether to fetch a cut. A cycle that never pauses would fill the account with staged messages. */
    boolean mayFetch(CutAnswer.Offer offer) {
        if (search == null) {
            return true;
        }
        long now = stream.group().loop().steady();
        quietSince = offer.progress() == originProgress ? quietSince : now;
        originProgress = offer.progress();
        long committed = machine.features().standby().cut().last();
        long last = machine.store().state().lastSequence();
        return last <= committed
                || now - quietSince >= QUIET_NANOS
                || machine.store().bytesBetween(committed + 1, last) <= 2 * offer.bytes() + MAX_STAGED_BYTES;
    }

    /** The cut that the round which is ending has only staged, or null. */
    WaitingCut staged() {
        return staged;
    }

    void roundEnded() {
        staged = null;
    }

    void stop() {
        endSearch();
        redrives.stop();
    }

    private void endSearch() {
        if (search != null) {
            search.close();
            search = null;
        }
    }

    /** Runs {@code commit} when the staged cut with these consumers may be committed, or ends the round. */
    void await(
            Round round,
            Urgency urgency,
            List<Receiver> noted,
            List<ConsumerState> changed,
            List<ConsumerState> deleted,
            Runnable commit) {
        Runnable next = () -> awaitRedriven(
                round, urgency, noted.stream().filter(Receiver::redriven).toList(), commit);
        List<ConsumerState> senders = Stream.concat(changed.stream().filter(this::hasHandedOver), deleted.stream())
                .toList();
        WaitingCut cut = new WaitingCut(
                mark(senders) + (noted.isEmpty() ? 0 : noted.getLast().number()),
                receivers(round.origin(), senders, noted));
        if (cut.receivers().isEmpty() || cut.equals(freed)) {
            endSearch();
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

    /** While the cut waits, a promotion keeps its messages, so that the standbys which sent them can go first. */
    private void awaitRedriven(Round round, Urgency urgency, List<Receiver> redriven, Runnable commit) {
        if (redriven.isEmpty()
                || !stream.group().supports(ClusterFeature.CUTS_V2)
                || redrives.isOver(
                        redriven.getLast().number(),
                        standbysOf(named(redriven.stream().map(Receiver::stream))))) {
            commit.run();
            return;
        }
        String cause = redrives.cause();
        if (urgency.servesSender()) {
            stream.write(CutRecord.keep(stream.id()), 0, round.required(() -> {
                staged = new WaitingCut(redriven.getLast().number(), List.of());
                round.fail(cause);
            }));
        } else {
            round.fail(cause);
        }
    }

    private void endStaged(Round round, WaitingCut cut) {
        staged = cut;
        round.fail(WaitingCut.cause(cut.receivers().getFirst(), OLDER));
    }

    private boolean hasHandedOver(ConsumerState consumer) {
        ConsumerState copy = machine.consumer(consumer.name());
        return progress(consumer) != (copy == null ? 0 : progress(copy));
    }

    /** Changes whenever one of an origin's consumers hands a message over. */
    static long progress(StreamMachine origin) {
        return origin.consumers().stream().mapToLong(HandOvers::progress).sum();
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

    private List<String> receivers(String origin, List<ConsumerState> senders, List<Receiver> noted) {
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
        Stream<String> names = Stream.concat(
                noted.stream().filter(receiver -> !receiver.redriven()).map(Receiver::stream),
                senders.stream()
                        .map(consumer -> ConsumerRules.sourcedBy(consumer.config()))
                        .filter(Objects::nonNull));
        return standbysOf(Stream.concat(receivers, named(names)));
    }

    private Stream<StreamConfig> named(Stream<String> names) {
        Set<String> present =
                names.map(stream.account().remote().formerNames()::resolve).collect(Collectors.toSet());
        return present.isEmpty() ? Stream.empty() : streams.all().filter(other -> present.contains(other.name()));
    }

    private List<String> standbysOf(Stream<StreamConfig> receivers) {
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

    /** A standby that only keeps staged messages lacks those redriven since this cut. Two equal answers rule that out. */
    private boolean hasMessages(String standby, byte[] answer) {
        if (answer.length == 0) {
            keeping.remove(standby);
            return true;
        }
        WaitingCut kept = WaitingCut.read(new ByteReader(answer));
        return kept.equals(keeping.put(standby, kept));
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
                if (hasMessages(standby, reply.body())) {
                    ask(round, cut, index + 1, next);
                } else {
                    round.fail(WaitingCut.cause(standby, OLDER));
                }
                return;
            }
            // The cut is given up: if that standby is promoted in an outage, the cut must not be committed after all.
            String cause = WaitingCut.cause(standby, reply.error());
            timeout.failed(reply);
            search = new HandOverSearch(stream, cause, found -> {
                freed = found;
                endSearch();
            });
            search.start(cut);
            round.fail(cause);
        });
    }
}
