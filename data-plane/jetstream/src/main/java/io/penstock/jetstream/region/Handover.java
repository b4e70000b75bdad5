package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.failover.FailoverService;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets a mirror catch up before it is promoted. The origin stops taking publishes when its region reads the promotion's
 * claim. From then on its last sequence is final. Owned by the control loop.
 */
final class Handover {
    private static final long MAX_WAIT_NANOS = 2_000_000_000L;
    private static final long POLL_NANOS = 20_000_000L;

    private final PendingCall pending;
    private final StreamConfig mirror;
    private final OtherRegions others;
    private final RegionCalls calls;
    private final Runnable done;
    private final long deadline;

    /** @param done runs when the mirror has everything, when the origin does not answer, or after 2 s; a failover mirror gets 2 s more */
    Handover(PendingCall pending, StreamConfig mirror, OtherRegions others, RegionCalls calls, Runnable done) {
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
            done.run();
        }
    }

    private void awaitStop(RemoteStream origin) {
        info(origin.region(), origin.name(), info -> {
            if (info.has("superseded_by")) {
                // Only a later request is sure to follow the last publish.
                info(origin.region(), origin.name(), last -> awaitCopy(lastSequence(last)));
            } else {
                pending.later(POLL_NANOS, () -> awaitStop(origin));
            }
        });
    }

    private void awaitCopy(long sequence) {
        info(pending.account().host().options().region(), mirror.name(), info -> {
            if (lastSequence(info) >= sequence) {
                finish();
            } else {
                pending.later(POLL_NANOS, () -> awaitCopy(sequence));
            }
        });
    }

    /** A failover mirror first copies the final positions of the origin's consumers. */
    private void finish() {
        if (!Failover.isMirror(mirror)) {
            done.run();
            return;
        }
        LetterCalls letters = new LetterCalls(pending.account().context());
        letters.ask(mirror.name(), FailoverService.copyNow(), _ -> {
            letters.close();
            pending.run(done);
        });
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
        String subject = "$JS.API.STREAM.INFO." + Subjects.fromUtf8(stream);
        RegionCalls.Request request = new RegionCalls.Request(subject, null, Headers.NONE, Headers.NONE, null);
        calls.ask(
                pending.account(),
                region,
                request,
                left,
                info -> pending.run(info == null ? this::finish : () -> next.accept(info)));
    }
}
