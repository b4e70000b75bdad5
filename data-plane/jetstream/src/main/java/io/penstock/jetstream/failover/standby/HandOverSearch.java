package io.penstock.jetstream.failover.standby;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Follows the waits of a standby whose cut could not be committed, and stays at each standby until that copies again.
 *
 * <p>If the waits lead back to the start, no order of commits is safe. The search goes on until each standby has staged a
 * cut that follows all hand-overs in the cuts of the others, and until only the first has {@link WaitingCut#redriven} jobs.
 * It then has the others keep their staged messages, after which the first may commit. Owned by the loop.
 */
final class HandOverSearch {
    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final String REDRIVEN =
            "it waits too; if that lasts, let its origin's workers acknowledge their redriven jobs";

    private final StreamLeader stream;
    private final List<String> siblings;
    private final LetterCalls calls;
    private final GrowingTimeout timeout = new GrowingTimeout();
    private final Consumer<Map<String, WaitingCut>> done;
    private final Map<String, WaitingCut> waiting = new LinkedHashMap<>();
    private final LinkedHashSet<String> due = new LinkedHashSet<>();
    private Urgency step = Urgency.STAGE;
    private boolean cycle;
    private boolean blocked;
    private String cause;
    private GroupLoop.Timer timer;

    /** @param done gets the cuts whose hand-overs are now kept, by standby; none if there is no cycle */
    HandOverSearch(StreamLeader stream, String cause, Consumer<Map<String, WaitingCut>> done) {
        this.stream = stream;
        this.calls = new LetterCalls(stream.account());
        this.siblings = new StreamLookup(stream.group(), stream.account())
                .standbys()
                .filter(other -> stream.account()
                        .remote()
                        .formerNames()
                        .resolve(other.mirror().name())
                        .equals(Round.originOf(stream)))
                .map(StreamConfig::name)
                .toList();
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

    /** Whether it stays at another standby. */
    boolean isBlocked() {
        return blocked;
    }

    private void note(String standby, WaitingCut cut) {
        if (!cut.equals(waiting.put(standby, cut))) {
            // Only one standby of an origin is promoted, so this one must have what returns there, whatever the others
            // have.
            List<String> receivers = cut.receivers().stream()
                    .map(name -> siblings.contains(name) ? stream.name() : name)
                    .toList();
            due.addAll(receivers);
            cycle |= receivers.contains(stream.name()) || receivers.isEmpty();
        }
    }

    private void next() {
        timer = null;
        if (due.isEmpty() && cycle && step == Urgency.STAGE) {
            step = Urgency.KEEP;
            due.addAll(waiting.keySet());
            due.remove(stream.name());
        }
        if (due.isEmpty()) {
            done.accept(cycle ? waiting : Map.of());
        } else if (isStandby(due.getFirst())) {
            calls.ask(due.getFirst(), FailoverRequests.stage(step == Urgency.KEEP), timeout.nanos(), this::answered);
        } else {
            done.accept(Map.of());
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
            retry(reply.error());
            return;
        }
        WaitingCut cut = WaitingCut.of(reply);
        if (step == Urgency.STAGE && cut != null && cut.redriven() && asksAnother()) {
            retry(REDRIVEN);
            return;
        }
        blocked = false;
        String standby = due.removeFirst();
        if (cut == null) {
            waiting.remove(standby);
        } else if (step == Urgency.STAGE) {
            note(standby, cut);
        }
        next();
    }

    private boolean asksAnother() {
        return !due.getFirst().equals(stream.name());
    }

    private void retry(String error) {
        blocked = asksAnother();
        cause = WaitingCut.cause(due.getFirst(), error);
        timer = stream.group().loop().schedule(RETRY_NANOS, this::next);
    }

    void close() {
        calls.close();
        if (timer != null) {
            timer.cancel();
        }
    }
}
