package io.penstock.jetstream.failover.standby;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.failover.wire.OriginState;
import io.penstock.jetstream.failover.wire.StandbyStatus;
import io.penstock.jetstream.sourcing.MirrorFeed;
import io.penstock.jetstream.sourcing.Progress;
import io.penstock.jetstream.sourcing.Stall;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.RedrivenJobs;
import io.penstock.jetstream.state.cut.CutConfig;
import io.penstock.jetstream.state.cut.OriginSettings;
import io.penstock.jetstream.state.cut.OriginTerm;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The leader of a standby. It runs one {@link Round} after another until the standby is promoted. Owned by the loop. */
public final class FailoverMirror implements MirrorFeed {
    /** From the start of a round to the next, after a failure. */
    private static final long PERIOD_NANOS = 1_000_000_000L;

    private static final int MAX_WAITING = 1_024;
    private static final int MAX_SHOWN_FAILURES = 16;

    private static final String CATCHING_UP = "the mirror is still catching up";
    private static final String REPLACE = ": create a new failover mirror, and delete this one once that has caught up";

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final StandbyState state;
    private final GroupLoop loop;
    private final LetterCalls calls;
    private final ReceiverWaits receiverWaits;
    private final CutTaker cuts;

    /** Who waits for the present round, and for the next. Each gets the error, which is empty after a success. */
    private final List<Consumer<String>> served = new ArrayList<>(0);

    private final List<Consumer<String>> waiting = new ArrayList<>(0);
    private Urgency urgency = Urgency.NONE;

    /** While it runs, exactly one of these two is set. */
    private GroupLoop.Timer timer;

    private Round round;

    /** Whether the first cut would remove messages that the origin may never have had. */
    private boolean refusesCuts;

    private Stall failure;

    public FailoverMirror(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.state = machine.features().standby();
        this.loop = stream.group().loop();
        this.calls = new LetterCalls(stream.account());
        this.receiverWaits = new ReceiverWaits(stream, () -> copyNow(Urgency.HAND_OVER, _ -> {}));
        this.cuts = new CutTaker(stream, receiverWaits);
    }

    @Override
    public void start() {
        reconfigured();
    }

    @Override
    public void reconfigured() {
        if (!copies()) {
            stop();
        } else if (!isRunning()) {
            beginAfter(0);
        }
    }

    private boolean copies() {
        return StreamLookup.copies(machine.config());
    }

    private boolean isRunning() {
        return timer != null || round != null;
    }

    @Override
    public void stop() {
        cancel();
        calls.close();
        receiverWaits.stop();
        served.addAll(waiting);
        waiting.clear();
        tell("the mirror has stopped copying on this node");
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (round != null) {
            round.cancel();
            round = null;
        }
    }

    private void beginAfter(long nanos) {
        cancel();
        timer = loop.schedule(Math.max(0, nanos), this::begin);
    }

    private void begin() {
        timer = null;
        if (!stream.group().sure()) {
            beginAfter(PERIOD_NANOS / 4);
            return;
        }
        Urgency asked = urgency;
        urgency = Urgency.NONE;
        served.addAll(waiting);
        waiting.clear();
        long began = loop.steady();
        Round current = new Round(stream, calls, outcome -> ended(outcome, loop.steady() - began));
        round = current;
        if (state.takesCuts()) {
            current.run(() -> cuts.take(current, asked));
        } else {
            current.ask(
                    FailoverRequests.originState(),
                    LetterCalls.TIMEOUT_NANOS,
                    answer -> takeFirstCut(current, asked, OriginState.read(answer)));
        }
    }

    private void takeFirstCut(Round current, Urgency asked, OriginState origin) {
        refusesCuts = !FirstCut.isSafe(machine, origin);
        if (refusesCuts) {
            current.end(Round.stall(
                    Stall.Reason.ORIGIN_RECREATED,
                    "the mirror has stopped, because it has messages from before its origin was restored or replaced"
                            + REPLACE));
        } else {
            cuts.take(current, asked);
        }
    }

    private boolean hasStopped() {
        return refusesCuts || !state.stopped().isEmpty();
    }

    private void ended(Stall outcome, long tookNanos) {
        failure = outcome;
        long pause = outcome == null ? cuts.pauseNanos() : PERIOD_NANOS - tookNanos;
        beginAfter(waiting.isEmpty() ? pause : 0);
        tell(error());
        receiverWaits.roundEnded();
    }

    private void tell(String error) {
        List<Consumer<String>> told = List.copyOf(served);
        served.clear();
        told.forEach(waiter -> waiter.accept(error));
    }

    /** Has a round begin after this call. {@code done} gets its error, which is empty after a success. */
    public void copyNow(Urgency asked, Consumer<String> done) {
        if (!isRunning() || waiting.size() >= MAX_WAITING) {
            done.accept(isRunning() ? CATCHING_UP : "the mirror is sealed or suspended");
            return;
        }
        waiting.add(done);
        urgency = urgency.compareTo(asked) > 0 ? urgency : asked;
        if (served.isEmpty() && !cuts.isTransferring()) {
            beginAfter(0);
        }
    }

    /** Call it when the round ends. A standby that has stopped for good does not count as one any more. */
    public LetterReply answerToSender(Urgency asked, String error) {
        WaitingCut staged = receiverWaits.staged();
        if (staged != null && asked.onlyStages()) {
            return LetterReply.ok(staged.encode());
        }
        if (!error.isEmpty() && !hasStopped()) {
            return LetterReply.refused(error);
        }
        if (error.isEmpty() && cuts.lacksRedrivenJobs()) {
            return LetterReply.refused("it could not copy a consumer that has redriven jobs");
        }
        return LetterReply.ok(Headers.NONE);
    }

    private Stall stall() {
        if (!state.stopped().isEmpty()) {
            return Round.stall(Stall.Reason.ORIGIN_RECREATED, state.stopped());
        }
        return round != null && round.advanced() ? null : failure;
    }

    private String error() {
        return stall() == null ? "" : stall().error().description();
    }

    @Override
    public Progress progress() {
        return cuts.progress(stall());
    }

    @Override
    public boolean keepsUp() {
        return cuts.keepsUp();
    }

    public StandbyStatus status() {
        return status(error());
    }

    public StandbyStatus status(String error) {
        long last = machine.store().state().lastSequence();
        boolean hasCut = state.config() != null;
        return new StandbyStatus(
                state.takesCuts(),
                cuts.cutAt(),
                hasCut ? state.cut().last() : state.kept().orElse(last),
                Math.max(last, cuts.originLast()),
                state.gap(),
                state.missingConsumers().size(),
                hasStopped(),
                error,
                hasCut ? promotedConfig() : null);
    }

    private StreamConfig promotedConfig() {
        StreamConfig config = CutConfig.promoted(
                machine.config(), state.config(), state.history().messages() > 0);
        config = OriginSettings.note(machine.config(), state.config(), config);
        if (MetadataFlag.DELETION_PROTECTION.isSet(state.config()) && !MetadataFlag.DELETED.isSet(state.config())) {
            config = MetadataFlag.DELETION_PROTECTION.turnOn(config);
        }
        config = PromotionNote.COPIED_EPOCHS.set(config, state.epochs());
        config = PromotionNote.BORN.set(config, PromotionNote.BORN.of(state.config()));
        if (!state.term().equals(OriginTerm.NONE)) {
            config = PromotionNote.LINE.set(
                    config, Promotion.lineOf(state.config(), state.term().created()));
        }
        return withKept(RedrivenJobs.noteCopied(machine.consumers(), Promotion.noteOrigin(config, state.config())));
    }

    /** How many staged messages a promotion keeps beside the last cut. */
    private long keptMessages() {
        long kept = state.kept().orElse(0);
        return state.config() == null || kept <= state.cut().last()
                ? 0
                : machine.store().pending(SubjectFilter.ALL, state.cut().last() + 1, kept, false);
    }

    /** Notes the kept messages. Raises a limit that they pass, or they would push out jobs of the last cut. */
    private StreamConfig withKept(StreamConfig config) {
        long kept = keptMessages();
        if (kept == 0) {
            return config;
        }
        StreamConfig noted = PromotionNote.KEPT_MESSAGES.set(config, Long.toString(kept));
        if (config.discard() != DiscardPolicy.OLD) {
            return noted;
        }
        StreamState held = machine.store().state();
        long messages = raised(config.maxMsgs(), held.messages());
        long bytes = raised(config.maxBytes(), held.bytes());
        String names =
                (messages == config.maxMsgs() ? "" : "max_msgs ") + (bytes == config.maxBytes() ? "" : "max_bytes");
        return PromotionNote.RAISED_LIMITS.set(
                noted.toBuilder().maxMsgs(messages).maxBytes(bytes).build(), names.strip());
    }

    private static long raised(long limit, long held) {
        return limit > 0 && held > limit ? limit + held : limit;
    }

    /** Fills the object {@code failover} of the stream's info. */
    public void describe(ObjectNode info) {
        StandbyStatus status = status();
        info.put("takes_cuts", status.takesCuts()).put("last_seq", status.lastSequence());
        info.put("gap", status.gap()).put("stopped", status.stopped());
        info.put(
                "consumers",
                machine.consumers().stream()
                        .filter(consumer -> consumer.origin() != null)
                        .count());
        state.missingConsumers().entrySet().stream()
                .limit(MAX_SHOWN_FAILURES)
                .forEach(missing -> info.withArrayProperty("failed")
                        .addObject()
                        .put("consumer", missing.getKey())
                        .put("error", missing.getValue()));
        long kept = keptMessages();
        if (kept > 0) {
            info.put("kept_messages", kept);
        }
        if (status.cutAt() > 0) {
            info.put("copied_at", GoTime.format(status.cutAt()));
        }
        String error = status.error().isEmpty() ? defect() : status.error();
        if (!error.isEmpty()) {
            info.put("error", error);
        }
    }

    /** What further copying does not mend, with the way out; empty for nothing. */
    private String defect() {
        if (state.gap() > 0) {
            return "the mirror lacks " + state.gap() + " of its origin's earlier messages" + REPLACE;
        }
        if (state.mayHoldErased()) {
            return "the mirror has missed more erasures than its origin remembers, so it may still store erased messages"
                    + REPLACE;
        }
        return state.mayHoldDeleted(machine.store())
                ? "the mirror has missed more deletions than its origin remembers, so its extra history may have deleted messages"
                        + REPLACE
                : "";
    }
}
