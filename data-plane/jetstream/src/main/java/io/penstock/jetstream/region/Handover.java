package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.failover.FailoverService;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Lets a mirror catch up before it is promoted. The origin stops taking publishes when its region reads the promotion's
 * claim. From then on its last sequence is final. Owned by the control loop.
 */
final class Handover {
    private static final long MAX_WAIT_NANOS = 2_000_000_000L;
    /** Added to a silence, for differing clocks and for the time until the origin hears of the promotion. */
    private static final long MARGIN_SECONDS = 5;

    private static final long POLL_NANOS = 20_000_000L;

    private final PendingCall pending;
    private final StreamConfig mirror;
    private final OtherRegions others;
    private final RegionCalls calls;
    private final Consumer<UnaryOperator<StreamConfig>> done;
    private final long deadline;

    /** The last sequence of the origin; -1 until it has stopped. */
    private long originEnd = -1;

    /** @param done runs when the mirror has everything, when the origin does not answer, or after 2 s; a failover mirror gets 2 s more */
    Handover(
            PendingCall pending,
            StreamConfig mirror,
            OtherRegions others,
            RegionCalls calls,
            Consumer<UnaryOperator<StreamConfig>> done) {
        this.pending = pending;
        this.mirror = mirror;
        this.others = others;
        this.calls = calls;
        this.done = done;
        this.deadline = pending.waitedNanos() + MAX_WAIT_NANOS;
    }

    void begin() {
        RemoteStreams remote = pending.account().context().remote();
        List<RemoteStream> origins =
                remote.named(remote.formerNames().resolve(mirror.mirror().name()));
        if (origins.size() == 1 && others.inSync(origins.getFirst().region())) {
            awaitStop(origins.getFirst());
        } else {
            chooseSkip();
        }
    }

    private void awaitStop(RemoteStream origin) {
        info(origin.region(), origin.name(), info -> {
            if (info.has("superseded_by")) {
                // Only a later request is sure to follow the last publish.
                info(origin.region(), origin.name(), last -> {
                    originEnd = lastSequence(last);
                    awaitCopy();
                });
            } else {
                pending.later(POLL_NANOS, () -> awaitStop(origin));
            }
        });
    }

    private void awaitCopy() {
        info(pending.account().host().options().region(), mirror.name(), info -> {
            if (lastSequence(info) >= originEnd) {
                finish();
            } else {
                pending.later(POLL_NANOS, this::awaitCopy);
            }
        });
    }

    /** A failover mirror first copies the final positions of the origin's consumers. */
    private void finish() {
        if (!StreamRole.of(mirror).isStandby()) {
            done.accept(SkippedSequences.NONE::setIn);
            return;
        }
        LetterCalls letters = new LetterCalls(pending.account().context());
        letters.ask(mirror.name(), FailoverService.copyNow(), _ -> {
            letters.close();
            pending.run(this::chooseSkip);
        });
    }

    /** Readers keep their positions under the origin's name, so a failover mirror must not use a sequence again. */
    private void chooseSkip() {
        if (!StreamRole.of(mirror).isStandby()) {
            done.accept(SkippedSequences.NONE::setIn);
            return;
        }
        ask(pending.account().host().options().region(), mirror.name(), MAX_WAIT_NANOS, info -> {
            if (info == null) {
                throw JsError.CLUSTER_NOT_AVAIL.raise();
            }
            long copied = lastSequence(info);
            long known = Math.max(originEnd, copied + info.at("/mirror/lag").asLong());
            boolean complete = originEnd >= 0 && copied >= originEnd;
            SkippedSequences skipped = complete
                    ? SkippedSequences.NONE
                    : SkippedSequences.after(copied, known, originEnd >= 0 ? 1 : unheardSeconds(info));
            StreamConfig origin =
                    pending.account().context().remote().current(mirror.mirror().name());
            List<SkippedSequences> earlier = origin == null ? List.of() : SkippedSequences.all(origin);
            String stateAt = complete ? null : info.at("/failover/copied_at").textValue();
            done.accept(config -> skipped.setIn(config, earlier, stateAt));
        });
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

    private void info(String region, String stream, Consumer<ObjectNode> next) {
        long left = deadline - pending.waitedNanos();
        if (left <= 0) {
            finish();
            return;
        }
        ask(region, stream, left, info -> {
            if (info == null) {
                finish();
            } else {
                next.accept(info);
            }
        });
    }

    /** @param next gets the stream's info, or null */
    private void ask(String region, String stream, long timeoutNanos, Consumer<ObjectNode> next) {
        String subject = "$JS.API.STREAM.INFO." + Subjects.fromUtf8(stream);
        RegionCalls.Request request = new RegionCalls.Request(subject, null, Headers.NONE, Headers.NONE, null);
        calls.ask(pending.account(), region, request, timeoutNanos, info -> pending.run(() -> next.accept(info)));
    }
}
