package io.penstock.jetstream.failover;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the standby of a dead-letter stream wait until other standbys have the jobs that were redriven without them. It asks
 * outside any round, because they may first need a round of this standby for their own dead letters. Owned by the loop.
 */
final class RedriveWait {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final StreamLookup streams;
    private final LetterCalls calls;
    private final GrowingTimeout timeout = new GrowingTimeout();
    private final List<String> due = new ArrayList<>(0);

    /** The number of the hand-over that the standbys are asked for, or have confirmed when none is due. */
    private long number;

    private String error;
    private GroupLoop.Timer timer;

    RedriveWait(StreamLeader stream) {
        this.streams = new StreamLookup(stream.group(), stream.account());
        this.calls = new LetterCalls(stream.account());
    }

    /** Whether these standbys have taken a cut after that hand-over. If not, it begins to ask them. */
    boolean isOver(long latest, List<String> standbys) {
        if (latest != number) {
            stop();
            number = latest;
            due.addAll(standbys);
            error = HandOvers.OLDER;
            next();
        }
        return due.isEmpty();
    }

    /** Null while it does not wait. */
    String cause() {
        return due.isEmpty() ? null : WaitingCut.cause(due.getFirst(), error);
    }

    private void next() {
        timer = null;
        due.removeIf(name -> streams.standbys().noneMatch(other -> other.name().equals(name)));
        if (due.isEmpty()) {
            calls.close();
            timeout.reset();
        } else {
            calls.ask(due.getFirst(), FailoverService.copyNow(), timeout.nanos(), this::answered);
        }
    }

    private void answered(LetterReply reply) {
        if (reply.isOk()) {
            due.removeFirst();
            next();
        } else {
            timeout.failed(reply);
            error = reply.error();
            timer = streams.group().loop().schedule(RETRY_NANOS, this::next);
        }
    }

    void stop() {
        number = 0;
        due.clear();
        calls.close();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
