package io.penstock.jetstream.failover.standby;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.jetstream.failover.wire.CutRequest;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.failover.wire.HandOverProgress;
import io.penstock.jetstream.failover.wire.Provenance;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.sourcing.Progress;
import io.penstock.jetstream.sourcing.RemovalFeeds;
import io.penstock.jetstream.sourcing.SourceLinks;
import io.penstock.jetstream.sourcing.Stall;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.CutConsumers;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Takes one cut in each round of a standby: asks for it, checks it, has it fetched, and commits it. Owned by the loop. */
final class CutTaker {
    private static final long ANSWER_NANOS = CutRequest.HOLD_NANOS + LetterCalls.TIMEOUT_NANOS;
    private static final long MIN_PAUSE_NANOS = 50_000_000L;
    private static final long MAX_PAUSE_NANOS = 5_000_000_000L;

    /** The pause after a cut keeps its state, without the messages, below 4 MB a second. */
    private static final long PAUSE_NANOS_PER_BYTE = 250;

    private static final long MISSING_RETRY_NANOS = 10_000_000_000L;

    /** Without it, a dense history would be due again after every trim, and no cut would be taken. */
    private static final long TRIM_SLACK_NANOS = 1_000_000_000L;

    /** A standby keeps up while its cuts are at most so far apart. */
    private static final long KEEPS_UP_NANOS = 2_000_000_000L;

    private record Asked(Round round, Urgency urgency, CutRequest request, long time) {}

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StandbyState state;
    private final GroupLoop loop;
    private final PageSize pageSize = new PageSize();
    private final ReceiverWaits receiverWaits;
    private long session;

    /** That of the last offer, until it is committed; else null. */
    private CutFetch fetch;

    private boolean transferring;
    private boolean tookCut;
    private long pauseNanos;
    private long originLast;

    /** When the origin took its last offer, and when it last had the committed state; nanoseconds since the epoch. */
    private long offeredAt;

    private long confirmedAt;

    private long confirmedAtSteady = Long.MIN_VALUE;

    /** By the steady clock; {@link Long#MIN_VALUE} for never. */
    private long heardAt = Long.MIN_VALUE;

    private long retryMissingAt = Long.MIN_VALUE;

    /** The origin's consumers that have redriven jobs. After a commit, only the missing ones. */
    private final Set<String> withRedriven = new HashSet<>();

    CutTaker(StreamLeader stream, ReceiverWaits receiverWaits) {
        this.stream = stream;
        this.machine = stream.machine();
        this.state = machine.features().standby();
        this.loop = stream.group().loop();
        this.receiverWaits = receiverWaits;
    }

    void take(Round round, Urgency urgency) {
        if (!state.stopped().isEmpty()) {
            round.end(Round.stall(Stall.Reason.ORIGIN_RECREATED, state.stopped()));
        } else if (isTrimDue()) {
            byte[] trim = CutRecord.trim(stream.id(), stream.mayExpire());
            Waiter next = round.required(() -> take(round, urgency));
            if (machine.isVolatile()) {
                stream.write(trim, 0, next);
            } else {
                // It makes room, so it must pass while the disk is full.
                stream.group().propose(machine.account(), trim, next);
            }
        } else if (receiverWaits.obstacle(urgency) != null) {
            round.fail(receiverWaits.obstacle(urgency));
        } else {
            ask(round, urgency);
        }
    }

    private void ask(Round round, Urgency urgency) {
        if (session == 0 || (fetch != null && fetch.takeDoubt())) {
            session = CutRequest.newId(stream);
        }
        boolean allConsumers = isRetryDue()
                || mustMarkReaders()
                || (urgency == Urgency.PROMOTION && !state.missingConsumers().isEmpty());
        CutRequest request = new CutRequest(
                stream.name(),
                session,
                state.cut().id(),
                machine.store().state().lastSequence(),
                Cut.lastIdOf(machine),
                allConsumers,
                urgency != Urgency.NONE,
                state.config() == null ? CutRequest.UNKNOWN : state.seen(StateKind.DELETIONS),
                // Jobs also pass through an origin before its standby's first cut.
                state.cut().id() == 0 ? 0 : state.seen(StateKind.RECEIVERS),
                RemovalFeeds.confirmedOfOrigin(stream),
                // A promotion has no later cut that could mend a copy.
                urgency != Urgency.PROMOTION
                        && state.missingConsumers().isEmpty()
                        && stream.group().supports(ClusterFeature.SAFE_DEFAULTS));
        Asked asked = new Asked(round, urgency, request, loop.now());
        round.ask(FailoverRequests.cut(request), ANSWER_NANOS, answer -> answered(asked, answer));
    }

    private void answered(Asked asked, ByteReader answer) {
        Round round = asked.round;
        heardAt = loop.steady();
        switch (CutAnswer.read(answer)) {
            case CutAnswer.Preparing _ -> ask(round, asked.urgency);
            case CutAnswer.Unchanged(long heldNanos, boolean more) -> {
                confirm(round, asked.time + heldNanos, 0);
                if (more && !isTrimDue() && !isRetryDue() && round.origin().equals(Round.originOf(stream))) {
                    round.awaitMore(ANSWER_NANOS, next -> answered(asked, next));
                } else {
                    round.end(null);
                }
            }
            case CutAnswer.Offer offer -> {
                String obstacle = receiverWaits.obstacle(offer);
                if (obstacle != null) {
                    round.fail(obstacle);
                    return;
                }
                offeredAt = asked.time + offer.heldNanos();
                transferring = true;
                round.atEnd(() -> transferring = false);
                check(round, offer, asked.urgency, () -> {
                    fetch = new CutFetch(
                            stream,
                            round,
                            pageSize,
                            asked.request.last(),
                            offer,
                            cut -> admit(round, asked.request, asked.urgency, offer, cut));
                    fetch.start();
                });
            }
        }
    }

    private boolean isTrimDue() {
        return CutRecord.isTrimDue(machine, stream.mayExpire() ? loop.now() - TRIM_SLACK_NANOS : 0);
    }

    /** Whether to ask for the missing consumers again. */
    private boolean isRetryDue() {
        return !state.missingConsumers().isEmpty() && loop.steady() >= retryMissingAt;
    }

    /** A promotion may treat the standby's own consumers as readers only once a cut has recorded that all replicas can. */
    private boolean mustMarkReaders() {
        return !state.knowsReaders();
    }

    private void check(Round round, CutAnswer.Offer offer, Urgency urgency, Runnable next) {
        Provenance origin = offer.origin();
        originLast = Math.max(originLast, origin.last());
        String damage = origin.damage(machine);
        if (damage != null) {
            stop(round, damage);
        } else if (Rollbacks.hasLostConsumers(state, offer)) {
            stop(round, Rollbacks.REASON);
        } else if (origin.identity().equals(state.origin()) && origin.term().equals(state.term())) {
            next.run();
        } else {
            // The record may change what the standby must ask for.
            session = state.config() == null || origin.identity().equals(state.origin()) ? session : 0;
            stream.write(
                    CutRecord.follow(stream.id(), origin.identity(), origin.term()),
                    0,
                    round.required(() -> ask(round, urgency)));
        }
    }

    private void stop(Round round, String damage) {
        String reason = damage + ", so the mirror keeps its last state: promote it, or create it again";
        Runnable end = () -> round.end(Round.stall(Stall.Reason.ORIGIN_RECREATED, reason));
        if (state.takesCuts()) {
            stream.write(CutRecord.stop(stream.id(), reason), 0, round.required(end));
        } else {
            end.run();
        }
    }

    private void admit(Round round, CutRequest request, Urgency urgency, CutAnswer.Offer offer, byte[] cut) {
        ByteReader in = new ByteReader(cut);
        CutHead head = CutHead.read(in);
        CutConsumers consumers = CutConsumers.read(in);
        List<ConsumerState> changed = consumers.changed().keySet().stream()
                .map(name -> consumers.decode(name, 0, stream.group().supports(ClusterFeature.SAFE_DEFAULTS)))
                .toList();
        if (consumers.whole() && Rollbacks.undoesWork(machine, head, offer.newMessages(), request.last(), changed)) {
            stop(round, Rollbacks.REASON);
            return;
        }
        byte[] marked = mustMarkReaders() ? Cut.withMark(cut, StandbyState.KNOWS_READERS) : cut;
        withRedriven.removeAll(consumers.changed().keySet());
        changed.stream().filter(HandOverProgress::hasRedriven).forEach(consumer -> withRedriven.add(consumer.name()));
        if (consumers.whole()) {
            retryMissingAt = loop.steady() + MISSING_RETRY_NANOS;
        }
        Runnable commit = () -> takePlaces(
                round,
                changed,
                refused -> writeParts(round, StatePart.split(marked), last -> commit(round, request, refused, last)));
        receiverWaits.await(
                round,
                urgency,
                offer.receivers(),
                changed,
                consumers.obsolete(machine.consumerTable()),
                next -> keep(round, request, cut, next),
                commit);
    }

    /** Takes room for the new consumers. One that the account has no room for must not hold up the messages. */
    private void takePlaces(Round round, List<ConsumerState> changed, Consumer<Map<String, String>> next) {
        Map<String, String> refused = new TreeMap<>();
        Countdown all = new Countdown(() -> round.run(() -> next.accept(refused)));
        for (ConsumerState consumer : changed) {
            if (machine.consumer(consumer.name()) == null && ConsumerRules.isPooled(consumer.config())) {
                Runnable decided = all.part();
                Consumer<AccountQuotas.Reservation> granted = reservation -> {
                    round.atEnd(reservation::release);
                    decided.run();
                };
                stream.account().quotas().addConsumer(machine.config(), consumer.config(), granted, error -> {
                    refused.put(consumer.name(), error.description());
                    decided.run();
                });
            }
        }
        all.start();
    }

    /** Stages all parts but the last, which goes into the record that uses them. */
    private void writeParts(Round round, List<StatePart> parts, Consumer<StatePart> withLast) {
        StatePart part = parts.getFirst();
        if (part.isLast()) {
            withLast.accept(part);
        } else {
            Runnable next = () -> writeParts(round, parts.subList(1, parts.size()), withLast);
            stream.write(CutRecord.part(stream.id(), part), 0, round.required(next));
        }
    }

    private void keep(Round round, CutRequest request, byte[] cut, Runnable next) {
        writeParts(round, StatePart.split(cut), last -> {
            byte[] record = CutRecord.keep(stream.id(), request.cut(), fetch.last(), last);
            stream.write(record, 0, round.required(next));
        });
    }

    private void commit(Round round, CutRequest request, Map<String, String> refused, StatePart part) {
        byte[] record = CutRecord.commit(stream.id(), request.cut(), fetch.last(), offeredAt, refused, part);
        stream.write(record, 0, round.required(() -> {
            if (!tookCut && state.config().retention() != RetentionPolicy.LIMITS) {
                // A mirror that became a standby has left a durable consumer, which would keep finished jobs.
                stream.feature(SourceLinks.class).deleteConsumers();
            }
            tookCut = true;
            withRedriven.retainAll(state.missingConsumers().keySet());
            confirm(
                    round,
                    offeredAt,
                    Math.clamp(part.total() * PAUSE_NANOS_PER_BYTE, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
            round.end(null);
        }));
    }

    private void confirm(Round round, long time, long pause) {
        fetch = null;
        confirmedAt = time;
        confirmedAtSteady = loop.steady() - Math.abs(loop.now() - time);
        pauseNanos = pause;
        round.advance();
    }

    /** How long to wait after a successful round. */
    long pauseNanos() {
        return pauseNanos;
    }

    /** Whether a consumer that could not be copied has redriven jobs. Valid after a round that succeeded. */
    boolean lacksRedrivenJobs() {
        return state.missingConsumers().keySet().stream().anyMatch(withRedriven::contains);
    }

    boolean isTransferring() {
        return transferring;
    }

    long cutAt() {
        return confirmedAt == 0 ? state.cutAt() : confirmedAt;
    }

    long originLast() {
        return originLast;
    }

    boolean keepsUp() {
        return offeredAt - cutAt() <= KEEPS_UP_NANOS;
    }

    Progress progress(Stall stall) {
        long heard = fetch == null ? heardAt : Math.max(heardAt, fetch.heardAt());
        boolean known = heard != Long.MIN_VALUE;
        return new Progress(
                known && stall == null,
                fetch == null ? 0 : fetch.lag(),
                cutAt(),
                confirmedAtSteady,
                known ? loop.steady() - heard : -1,
                stall);
    }
}
