package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.failover.wire.StandbyStatus;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.cut.OriginSettings;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes a promotion from its claim to the update that promotes. Owned by the control loop.
 *
 * <p>The origin stops taking publishes when its region reads the claim, and goes on when the claim ends. Once a standby has
 * caught up, the origin records its decision, which {@link Decisions} follows through after any crash. The last cut is taken
 * after that decision, so it has all that the origin ever confirmed.
 */
final class PlannedPromotion {
    private static final long MAX_WAIT_NANOS = 2_000_000_000L;
    /** Most of a claim's time, for a promotion that is resumed or has waited for a silent origin. */
    private static final long MAX_RESUMED_NANOS = 8_000_000_000L;

    /** An origin that has been silent for 4 s checks for a promotion before it serves again. */
    private static final long MAX_SILENCE_NANOS = 4_250_000_000L;

    private static final long POLL_NANOS = 20_000_000L;
    private static final long MAX_POLL_NANOS = 200_000_000L;
    /** Added to a silence, for differing clocks and for the time until the origin hears of the promotion. */
    private static final long MARGIN_SECONDS = 5;

    private static final String UNREACHABLE = "the origin can not be reached";
    private static final String BEHIND = "the mirror has not caught up in time";
    private static final String NO_HAND_OVER = "the origin does not hand over to this mirror";
    private static final String TO_FORCE = "; promote with planned set to false to leave the rest behind";

    enum Mode {
        /** Promotes with what the mirror has, if it cannot get everything. */
        ANYWAY,
        /** As {@link #ANYWAY} if the origin does not answer, and else fails instead. */
        UNLESS_LOST,
        /** Fails instead. */
        PLANNED,
        /** As {@link #PLANNED}, but only for a decision that the origin has made already. */
        RESUMED
    }

    private final PendingCall pending;
    private final StreamConfig mirror;
    private final Mode mode;
    private final Function<StreamConfig, ApiCall> update;
    private final RegionCalls calls;
    private final Decisions decisions;
    private final String region;

    /** All regions in order, this one included. */
    private List<String> regions;

    private OtherRegions others;
    private long deadline;
    /** Null when it cannot be reached. */
    private RemoteStream origin;
    /** The last sequence of the origin; -1 until it has stopped. */
    private long originEnd = -1;
    /** Whether the origin may have recorded its decision. */
    private boolean mayBeDecided;

    /** Whether the origin's leader has answered. */
    private boolean originHeard;

    private boolean waitedForSilence;
    /** What is reported if the time runs out now. */
    private String obstacle = "the origin does not answer";

    /** @param update gives the promoting update, from the configuration of the last cut or from null */
    PlannedPromotion(
            PendingCall pending,
            StreamConfig mirror,
            Mode mode,
            Function<StreamConfig, ApiCall> update,
            RegionCalls calls,
            Decisions decisions) {
        this.pending = pending;
        this.mirror = mirror;
        this.mode = mode;
        this.update = update;
        this.calls = calls;
        this.decisions = decisions;
        this.region = pending.account().host().options().region();
        this.deadline = pending.waitedNanos() + (mode == Mode.RESUMED ? MAX_RESUMED_NANOS : MAX_WAIT_NANOS);
    }

    void begin(OtherRegions others) {
        this.others = others;
        regions = Stream.concat(others.names().stream(), Stream.of(region))
                .sorted()
                .toList();
        origin = reachableOrigin(pending, mirror, others);
        if (origin == null) {
            giveUp(UNREACHABLE);
        } else {
            awaitStop();
        }
    }

    private static RemoteStream reachableOrigin(PendingCall pending, StreamConfig mirror, OtherRegions others) {
        RemoteStreams remote = pending.account().context().remote();
        List<RemoteStream> origins =
                remote.named(remote.formerNames().resolve(mirror.mirror().name()));
        return origins.size() == 1 && others.inSync(origins.getFirst().region()) ? origins.getFirst() : null;
    }

    /** For a dry run: refuses a promotion that would be aborted as things stand. */
    static void checkPlan(
            PendingCall pending, StreamConfig mirror, Mode mode, OtherRegions others, StandbyStatus status) {
        boolean reachable = reachableOrigin(pending, mirror, others) != null;
        String fault = reachable ? faultOf(status) : UNREACHABLE;
        if (mode == Mode.PLANNED && !fault.isEmpty()) {
            throw aborted(fault);
        }
        if (mode == Mode.UNLESS_LOST && reachable && status != null && status.stopped()) {
            throw aborted(fault + TO_FORCE);
        }
    }

    private void awaitStop() {
        originInfo(info -> {
            if (!info.has("superseded_by")) {
                poll(this::awaitStop);
                return;
            }
            originEnd = lastSequence(info);
            if (waitedForSilence) {
                // A request that the standby sent during the silence may be lost, and must time out first.
                deadline = Math.max(deadline, MAX_RESUMED_NANOS);
            }
            if (isDecided(info)) {
                afterDecision(info);
            } else if (mode == Mode.RESUMED) {
                giveUp("the origin has withdrawn its decision");
            } else if (info.get("superseded_by").has("pending")
                    && StreamRole.of(mirror).isStandby()) {
                cut(this::checkUpdate);
            } else {
                copyWithoutCuts();
            }
        });
    }

    // --- a standby --------------------------------------------------------------------------------------------------

    /** Goes on once the standby has all of a cut that begins now. */
    private void cut(Consumer<StandbyStatus> next) {
        obstacle = BEHIND;
        tryCut(next);
    }

    private void tryCut(Consumer<StandbyStatus> next) {
        if (left() <= 0) {
            giveUp(obstacle);
            return;
        }
        askStandby(pending, mirror, FailoverRequests.finalCut(), left(), reply -> {
            if (reply.isOk()) {
                StandbyStatus status = StandbyStatus.read(reply.body());
                if (faultOf(status).isEmpty()) {
                    next.accept(status);
                    return;
                }
                obstacle = faultOf(status);
                deadline = status.stopped() ? 0 : deadline;
            }
            poll(() -> tryCut(next));
        });
    }

    /** Empty when the standby has all of its last cut. */
    private static String faultOf(StandbyStatus status) {
        if (status == null) {
            return NO_HAND_OVER;
        }
        if (!status.error().isEmpty()) {
            return status.error();
        }
        if (status.promoted() == null) {
            return "the mirror has not finished its first copy";
        }
        return status.gap() > 0 || status.missingConsumers() > 0
                ? "the mirror lacks " + status.gap() + " messages and " + status.missingConsumers() + " consumers"
                : "";
    }

    /** The origin must not decide for a standby whose promotion the catalog would refuse. */
    private void checkUpdate(StandbyStatus status) {
        deadline = pending.waitedNanos() + MAX_WAIT_NANOS;
        fit(
                OriginSettings.restore(status.promoted()),
                fitted -> check(fitted, refusal -> {
                    if (refusal != null) {
                        throw new JsException(refusal);
                    }
                    mayBeDecided = true;
                    obstacle = "the origin has not confirmed its decision";
                    awaitDecision();
                }));
    }

    /** @param next gets the catalog's refusal of the promotion, or null */
    private void check(StreamConfig ofCut, Consumer<ApiError> next) {
        RegionCalls.Request check = RegionCalls.Request.about(
                "CHECK_UPDATE", mirror.name(), update.apply(ofCut).body());
        calls.askWithError(
                pending.account(),
                region,
                check,
                MAX_WAIT_NANOS,
                answer -> pending.run(() -> {
                    if (answer == null) {
                        throw JsError.CLUSTER_NOT_AVAIL.raise();
                    }
                    next.accept(
                            answer.has("error")
                                    ? JetStreamJson.readOwn(JetStreamJson.write(answer.get("error")), ApiError.class)
                                    : null);
                }));
    }

    /** The origin still reserves its {@code max_bytes}. No room for a second reservation must not prevent a failover. */
    private void fit(StreamConfig ofCut, Consumer<StreamConfig> next) {
        if (ofCut == null || mode == Mode.PLANNED || ofCut.reservedBytes() <= mirror.reservedBytes()) {
            next.accept(ofCut);
            return;
        }
        check(ofCut, refusal -> {
            boolean noRoom = refusal != null
                    && (refusal.errCode() == JsError.STORAGE_RESOURCES_EXCEEDED.code()
                            || refusal.errCode() == JsError.MEMORY_RESOURCES_EXCEEDED.code());
            next.accept(noRoom ? ofCut.toBuilder().maxBytes(-1).build() : ofCut);
        });
    }

    private void awaitDecision() {
        decisions.request(pending.account(), origin, mirror.name());
        poll(() -> originInfo(info -> {
            if (isDecided(info)) {
                afterDecision(info);
            } else {
                awaitDecision();
            }
        }));
    }

    private static boolean isDecided(ObjectNode info) {
        return info.at("/superseded_by/pending").asText().equals("decided");
    }

    private void afterDecision(ObjectNode info) {
        String chosen = info.at("/superseded_by/stream").asText();
        mayBeDecided = chosen.equals(mirror.name())
                && info.at("/superseded_by/region").asText().equals(region);
        originEnd = lastSequence(info);
        if (mayBeDecided) {
            cut(status -> promote(
                    PromotionNote.FINAL_SEQUENCE.set(
                            OriginSettings.restore(status.promoted()), Long.toString(status.lastSequence())),
                    SkippedSequences.NONE,
                    null));
        } else {
            giveUp("the origin is handing over to " + chosen);
        }
    }

    // --- a mirror to which the origin does not hand over ------------------------------------------------------------

    private void copyWithoutCuts() {
        if (mode == Mode.PLANNED || mode == Mode.RESUMED) {
            giveUp(NO_HAND_OVER);
            return;
        }
        // Only a later request is sure to follow the last publish.
        originEnd = -1;
        originInfo(last -> {
            originEnd = lastSequence(last);
            awaitCopy();
        });
    }

    private void awaitCopy() {
        info(region, mirror.name(), Math.max(POLL_NANOS, left()), info -> {
            if (info != null && lastSequence(info) < originEnd && left() > 0) {
                poll(this::awaitCopy);
            } else if (!mayLeaveBehind() && (info == null || isBehind(info))) {
                giveUp(BEHIND);
            } else if (StreamRole.of(mirror).isStandby()) {
                askStandby(pending, mirror, FailoverRequests.copyNow(), MAX_WAIT_NANOS, _ -> promoteAsItIs());
            } else {
                promoteAsItIs();
            }
        });
    }

    /** A mirror with a filter need not reach the origin's last sequence. */
    private boolean isBehind(ObjectNode info) {
        boolean filters = !mirror.mirror().filterSubject().isEmpty()
                || !mirror.mirror().subjectTransforms().isEmpty();
        return lastSequence(info) < originEnd
                && (!filters
                        || info.at("/mirror/lag").asLong() > 0
                        || info.path("mirror").has("error"));
    }

    // --- the end ----------------------------------------------------------------------------------------------------

    private void giveUp(String why) {
        StreamConfig now = pending.account().streamConfig(mirror.name());
        if (now != null && now.mirror() == null) {
            // Another request has promoted it meanwhile.
            pending.answerHere(update.apply(null));
        } else if (mayLeaveBehind() && originMayResumeUnchecked()) {
            waitedForSilence = true;
            pending.later(POLL_NANOS, () -> {
                deadline = pending.waitedNanos() + MAX_WAIT_NANOS;
                begin(others);
            });
        } else if (mayLeaveBehind()) {
            promoteAsItIs();
        } else if (mayBeDecided) {
            throw OwnError.PROMOTION_PENDING.raise("the promotion is not finished: " + why
                    + "; if the origin has decided, it stays stopped and the promotion completes by itself");
        } else {
            throw aborted(mode == Mode.UNLESS_LOST ? why + TO_FORCE : why);
        }
    }

    private boolean mayLeaveBehind() {
        if (mode != Mode.UNLESS_LOST) {
            return mode == Mode.ANYWAY;
        }
        // An ordinary mirror that takes other subjects does not stop its origin.
        boolean replaces = StreamRole.of(mirror).isStandby() || originEnd >= 0;
        return !replaces || !originHeard || reachableOrigin(pending, mirror, others) == null;
    }

    /** Such an origin would confirm publishes that the promoted stream lacks, until it hears of the promotion. */
    private boolean originMayResumeUnchecked() {
        RemoteStreams remote = pending.account().context().remote();
        return StreamRole.of(mirror).isStandby()
                && originEnd < 0
                && pending.waitedNanos() < MAX_SILENCE_NANOS
                && remote.named(remote.formerNames().resolve(mirror.mirror().name())).stream()
                        .anyMatch(known -> others.mayResumeUnchecked(known.region()));
    }

    private static JsException aborted(String why) {
        return OwnError.PROMOTION_ABORTED.raise("the planned promotion was aborted: " + why);
    }

    /** Readers keep their positions under the origin's name, so a standby must not use a sequence again. */
    private void promoteAsItIs() {
        if (!StreamRole.of(mirror).isStandby()) {
            pending.answerHere(PromoteRequest.amended(update.apply(null), PromotionNote::removeAll));
            return;
        }
        status(
                pending,
                mirror,
                status -> info(region, mirror.name(), MAX_WAIT_NANOS, info -> {
                    if (info == null) {
                        throw JsError.CLUSTER_NOT_AVAIL.raise();
                    }
                    boolean cuts = status != null && status.takesCuts();
                    long copied = cuts ? status.lastSequence() : lastSequence(info);
                    long heard = Math.max(
                            cuts ? status.originLast() : 0,
                            lastSequence(info) + info.at("/mirror/lag").asLong());
                    // An origin that has stopped goes on if the link fails now.
                    long unheard = originEnd < 0 ? unheardSeconds(info) + busySeconds(info) : cuts ? MARGIN_SECONDS : 1;
                    if (MetadataFlag.LONG_GAP.isSet(mirror)) {
                        unheard = Long.MAX_VALUE;
                    }
                    SkippedSequences gap = SkippedSequences.after(copied, Math.max(originEnd, heard), unheard);
                    if (originEnd < 0) {
                        gap = apartFromOtherStandbys(gap);
                    }
                    boolean complete = !cuts && originEnd >= 0 && copied >= originEnd;
                    promote(
                            cuts ? status.promoted() : null,
                            complete ? SkippedSequences.NONE : gap,
                            // Only a whole cut is a state that the origin had.
                            cuts && status.gap() == 0 && status.cutAt() > 0 ? GoTime.format(status.cutAt()) : null);
                }));
    }

    /** Another region that has lost the origin may promote its standby too. */
    private SkippedSequences apartFromOtherStandbys(SkippedSequences gap) {
        RemoteStreams remote = pending.account().context().remote();
        String name = remote.formerNames().resolve(mirror.mirror().name());
        boolean alone = remote.byName().stream()
                .flatMap(List::stream)
                .map(RemoteStream::config)
                .filter(other -> StreamRole.of(other).isStandby())
                .noneMatch(other ->
                        name.equals(remote.formerNames().resolve(other.mirror().name())));
        return alone ? gap : gap.toSlot(regions.indexOf(region), regions.size());
    }

    private void promote(StreamConfig ofCut, SkippedSequences skipped, String stateAt) {
        StreamConfig known = knownOrigin();
        List<SkippedSequences> earlier = known == null ? List.of() : SkippedSequences.all(known);
        StreamConfig notes = ofCut != null
                ? ofCut
                : PromotionNote.BORN.set(mirror, known == null ? "" : PromotionNote.BORN.of(known));
        fit(
                ofCut,
                fitted -> pending.answerHere(PromoteRequest.amended(
                        update.apply(fitted),
                        config -> skipped.setIn(PromotionNote.copy(notes, config), earlier, stateAt))));
    }

    /** Null when it is deleted. */
    private StreamConfig knownOrigin() {
        return pending.account().context().remote().current(mirror.mirror().name());
    }

    /** An origin that is only cut off goes on after the promotion, so its mean rate widens the gap. */
    private long busySeconds(ObjectNode info) {
        StreamConfig known = knownOrigin();
        if (known == null) {
            return 0;
        }
        Instant now = GoTime.parse(info.get("ts").asText());
        Duration age = Duration.between(GoTime.parse(info.get("created").asText()), now);
        long first = info.at("/state/first_seq").asLong();
        Duration stored = info.at("/state/messages").asLong() == 0
                ? Duration.ZERO
                : Duration.between(GoTime.parse(info.at("/state/first_ts").asText()), now);
        // A queue's few stored messages do not show its rate, so all its sequences count, over the mirror's age.
        return stored.compareTo(age) > 0 || (known.retention() == RetentionPolicy.LIMITS && stored.toMinutes() > 0)
                ? SkippedSequences.secondsForADay(known, first, lastSequence(info), stored)
                : SkippedSequences.secondsForADay(known, known.firstSeq(), lastSequence(info), age);
    }

    /** Without the time of the last copy, the silence counts from the last message, or from the mirror's creation. */
    private static long unheardSeconds(ObjectNode info) {
        String since = info.at("/failover/copied_at")
                .asText(info.at(lastSequence(info) > 0 ? "/state/last_ts" : "/created")
                        .asText());
        return Duration.between(GoTime.parse(since), GoTime.parse(info.get("ts").asText()))
                        .toSeconds()
                + MARGIN_SECONDS;
    }

    private static long lastSequence(ObjectNode info) {
        return info.at("/state/last_seq").asLong();
    }

    // --- asking -----------------------------------------------------------------------------------------------------

    /** A slow promotion asks less often, so that it does not add to the load which slows it. */
    private void poll(Runnable again) {
        pending.later(Math.clamp(pending.waitedNanos() / 10, POLL_NANOS, MAX_POLL_NANOS), again);
    }

    private long left() {
        return deadline - pending.waitedNanos();
    }

    /** @param next gets null for a stream that is no standby */
    static void status(PendingCall pending, StreamConfig mirror, Consumer<StandbyStatus> next) {
        if (!StreamRole.of(mirror).isStandby()) {
            next.accept(null);
            return;
        }
        askStandby(pending, mirror, FailoverRequests.status(), MAX_WAIT_NANOS, reply -> {
            if (reply.status() == LetterReply.Status.UNANSWERED) {
                throw JsError.CLUSTER_NOT_AVAIL.raise();
            }
            next.accept(reply.isOk() ? StandbyStatus.read(reply.body()) : null);
        });
    }

    private static void askStandby(
            PendingCall pending,
            StreamConfig mirror,
            LetterRequest request,
            long timeoutNanos,
            Consumer<LetterReply> next) {
        LetterCalls letters = new LetterCalls(pending.account().context());
        letters.ask(mirror.name(), request, timeoutNanos, reply -> {
            letters.close();
            pending.run(() -> next.accept(reply));
        });
    }

    private void originInfo(Consumer<ObjectNode> next) {
        if (left() <= 0) {
            giveUp(obstacle);
            return;
        }
        info(origin.region(), origin.name(), left(), info -> {
            if (info == null) {
                giveUp(obstacle);
            } else {
                // A replica without a quorum answers too.
                originHeard = !info.path("cluster").has("raft_group")
                        || !info.at("/cluster/leader").asText().isEmpty();
                next.accept(info);
            }
        });
    }

    /** @param next gets the stream's info, or null */
    private void info(String asked, String stream, long timeoutNanos, Consumer<ObjectNode> next) {
        RegionCalls.Request request = RegionCalls.Request.about("INFO", stream, Headers.NONE);
        calls.ask(pending.account(), asked, request, timeoutNanos, info -> pending.run(() -> next.accept(info)));
    }
}
