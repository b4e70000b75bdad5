package io.penstock.jetstream.failover;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Follows the waits of a standby whose cut could not be committed, and stays at each standby until that copies again.
 *
 * <p>If the waits lead back to the start, no order of commits is safe. The search goes on until each standby has staged a
 * cut that follows all hand-overs in the cuts of the others. It then has them keep their staged messages, after which the
 * first may commit. Owned by the loop.
 */
final class HandOverSearch {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final LetterCalls calls;
    private final GrowingTimeout timeout = new GrowingTimeout();
    private final Consumer<WaitingCut> done;
    private final Map<String, WaitingCut> waiting = new LinkedHashMap<>();
    private final LinkedHashSet<String> due = new LinkedHashSet<>();
    private Urgency step = Urgency.STAGE;
    private boolean cycle;
    private String cause;
    private GroupLoop.Timer timer;

    /** @param done gets the cut that need not wait any more, or null if the standby is to wait as usual */
    HandOverSearch(StreamLeader stream, String cause, Consumer<WaitingCut> done) {
        this.stream = stream;
        this.calls = new LetterCalls(stream.account());
        this.cause = cause;
        this.done = done;
    }

    void start(WaitingCut own) {
        note(stream.name(), own);
        next();
    }

    String cause() {
        return cause;
    }

    private void note(String standby, WaitingCut cut) {
        if (!cut.equals(waiting.put(standby, cut))) {
            due.addAll(cut.receivers());
            cycle |= cut.receivers().contains(stream.name());
        }
    }

    private void next() {
        timer = null;
        if (due.isEmpty() && cycle && step == Urgency.STAGE) {
            step = Urgency.KEEP;
            due.addAll(waiting.keySet());
        }
        if (due.isEmpty()) {
            done.accept(cycle ? waiting.get(stream.name()) : null);
        } else if (isStandby(due.getFirst())) {
            calls.ask(due.getFirst(), FailoverService.stage(step == Urgency.KEEP), timeout.nanos(), this::answered);
        } else {
            done.accept(null);
        }
    }

    private boolean isStandby(String name) {
        return new StreamLookup(stream.group(), stream.account())
                .standbys()
                .anyMatch(other -> other.name().equals(name));
    }

    private void answered(LetterReply reply) {
        if (!reply.isOk()) {
            timeout.failed(reply);
            cause = WaitingCut.cause(due.getFirst(), reply.error());
            timer = stream.group().loop().schedule(RETRY_NANOS, this::next);
            return;
        }
        String standby = due.removeFirst();
        if (reply.body().length == 0) {
            waiting.remove(standby);
        } else if (step == Urgency.STAGE) {
            note(standby, WaitingCut.read(new ByteReader(reply.body())));
        }
        next();
    }

    void close() {
        calls.close();
        if (timer != null) {
            timer.cancel();
        }
    }
}
