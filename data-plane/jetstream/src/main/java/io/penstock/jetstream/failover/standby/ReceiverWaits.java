package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.failover.wire.HandOverProgress;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.cut.Receivers;
import io.penstock.jetstream.state.cut.Receivers.Receiver;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a message that passes from one stream to another in at least one of their standbys. A cut in which the sender is
 * done with it waits until the receiver's standby has taken a later cut, however long that takes. That cut waits in the same
 * way, so the rule holds along a chain. {@link HandOverSearch} resolves cycles. Owned by the loop.
 */
final class ReceiverWaits {
    private static final String OLDER = "its copy is older";

    /** A search stages so much beyond twice the origin's size. After that it stages only while the origin is quiet. */
    private static final long MAX_STAGED_BYTES = 4 << 20;

    private static final long QUIET_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StreamLookup streams;
    private final GrowingTimeout timeout = new GrowingTimeout();
    private final Runnable hurry;

    /** That of the last offer to a search, and since when it is the same by the steady clock. */
    private long originProgress;

    private long quietSince;

    /** Runs after a failed wait; else null. */
    private HandOverSearch search;

    /** The result of a search, until the next cut has used it; else null. */
    private Map<String, WaitingCut> found;

    private WaitingCut staged;

    /** @param hurry begins the next round at once */
    ReceiverWaits(StreamLeader stream, Runnable hurry) {
        this.stream = stream;
        this.machine = stream.machine();
        this.streams = new StreamLookup(stream.group(), stream.account());
        this.hurry = hurry;
    }

    /** Why no cut could be committed now, or null. Fetching one would only pile up staged messages. */
    String obstacle(Urgency urgency) {
        return search == null || urgency.onlyStages() ? null : search.cause();
    }

    /** Why not to fetch this cut, or null. A search that does not end would fill the account with staged messages. */
    String obstacle(CutAnswer.Offer offer) {
        if (search == null) {
            return null;
        }
        long now = stream.group().loop().steady();
        quietSince = offer.progress() == originProgress ? quietSince : now;
        originProgress = offer.progress();
        long committed = machine.features().standby().cut().last();
        long last = machine.store().state().lastSequence();
        if (last <= committed
                || machine.store().bytesBetween(committed + 1, last) <= 2 * offer.bytes() + MAX_STAGED_BYTES) {
            return null;
        }
        if (offer.redriven() && search.isBlocked()) {
            return search.cause();
        }
        return now - quietSince >= QUIET_NANOS
                ? null
                : "streams pass messages to each other without a pause; pause their consumers for some seconds";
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
        found = null;
    }

    private void beginSearch(WaitingCut cut, String cause) {
        search = new HandOverSearch(stream, cause, kept -> {
            found = kept;
            endSearch();
            if (!kept.isEmpty()) {
                hurry.run();
            }
        });
        search.start(cut);
    }

    private void endSearch() {
        if (search != null) {
            search.close();
            search = null;
        }
    }

    /**
     * Runs {@code commit} when the staged cut with these consumers may be committed, or ends the round.
     *
     * @param keep records that a promotion keeps the staged messages, and then runs its argument
     */
    void await(
            Round round,
            Urgency urgency,
            List<Receiver> noted,
            List<ConsumerState> changed,
            List<ConsumerState> deleted,
            Consumer<Runnable> keep,
            Runnable commit) {
        List<ConsumerState> senders = Stream.concat(changed.stream().filter(this::hasHandedOver), deleted.stream())
                .toList();
        WaitingCut cut = new WaitingCut(
                mark(senders) + (noted.isEmpty() ? 0 : noted.getLast().number()),
                receivers(round.origin(), senders, noted),
                changed.stream().anyMatch(this::hasNewRedriven));
        boolean searched = found != null;
        Map<String, WaitingCut> kept = searched ? found : Map.of();
        found = null;
        if (cut.receivers().isEmpty() || cut.equals(kept.get(stream.name()))) {
            endSearch();
            timeout.reset();
            commit.run();
        } else if (searched || !urgency.onlyStages()) {
            ask(round, cut, kept, 0, commit);
        } else if (urgency == Urgency.STAGE) {
            endStaged(round, cut);
        } else {
            keep.accept(() -> endStaged(round, cut));
        }
    }

    private void endStaged(Round round, WaitingCut cut) {
        String cause = search == null ? WaitingCut.cause(cut.receivers().getFirst(), OLDER) : search.cause();
        if (cut.redriven() && search == null && found == null) {
            // The others wait for this standby's commit, and their requests may leave it no round of its own.
            beginSearch(cut, cause);
        }
        staged = cut;
        round.fail(cause);
    }

    private boolean hasNewRedriven(ConsumerState consumer) {
        ConsumerState copy = machine.consumer(consumer.name());
        DeadLetterState copied = copy == null ? null : copy.deadLetters();
        return HandOverProgress.hasRedriven(consumer)
                && (copied == null
                        || consumer.deadLetters().redriven().stream()
                                .anyMatch(job -> copied.redriven(job.key()) == null));
    }

    private boolean hasHandedOver(ConsumerState consumer) {
        ConsumerState copy = machine.consumer(consumer.name());
        return HandOverProgress.of(consumer) != (copy == null ? 0 : HandOverProgress.of(copy));
    }

    private long mark(List<ConsumerState> senders) {
        return machine.features().standby().cut().id()
                + senders.stream().mapToLong(HandOverProgress::of).sum();
    }

    private List<String> receivers(String origin, List<ConsumerState> senders, List<Receiver> noted) {
        if (noted.size() >= Receivers.MAX_RECEIVERS) {
            // The origin may have forgotten some.
            return standbysOf(streams.all());
        }
        // The copy has the subject from before a change.
        Stream<StreamConfig> receivers = senders.stream()
                .flatMap(consumer -> Stream.of(consumer, machine.consumer(consumer.name())))
                .filter(Objects::nonNull)
                .map(consumer -> consumer.features().deadLetterSubject())
                .filter(subject -> !subject.isEmpty())
                .distinct()
                .map(streams::taking)
                .filter(Objects::nonNull);
        if (senders.stream().anyMatch(HandOverProgress::feedsSource)) {
            receivers = Stream.concat(receivers, streams.all().filter(other -> takesFrom(other, origin)));
        }
        Stream<String> names = Stream.concat(
                noted.stream().map(Receiver::stream),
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
                .filter(receiver -> !receiver.name().equals(Round.originOf(stream)))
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

    /** A receiver must commit a later cut. One of a cycle may instead keep it, if it has handed nothing over since the search. */
    private void ask(Round round, WaitingCut cut, Map<String, WaitingCut> kept, int index, Runnable commit) {
        if (index == cut.receivers().size()) {
            timeout.reset();
            commit.run();
            return;
        }
        String standby = cut.receivers().get(index);
        LetterRequest request = kept.containsKey(standby) ? FailoverRequests.stage(true) : FailoverRequests.copyNow();
        round.call(standby, request, timeout.nanos(), reply -> {
            WaitingCut other = WaitingCut.of(reply);
            if (reply.isOk() && (other == null || other.equals(kept.get(standby)))) {
                ask(round, cut, kept, index + 1, commit);
                return;
            }
            // The cut is given up: if that standby is promoted in an outage, the cut must not be committed after all.
            String cause = WaitingCut.cause(standby, reply.isOk() ? OLDER : reply.error());
            timeout.failed(reply);
            beginSearch(cut, cause);
            round.fail(cause);
        });
    }
}
