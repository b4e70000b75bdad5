package io.penstock.jetstream.stream;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds a connection's publishes behind those of its messages that a {@link FastBatch} has queued. Later messages of a held
 * one's sender wait too, because the stream refuses a numbered publish that its sender's next has passed. What is held counts
 * as waiting for the stream ({@link Ingest}). Owned by the loop.
 */
final class BatchOrder {
    static final long NO_SENDER = -1;

    /** Commands, and the actions of {@link #afterHeld}. The first is a command that waits for a batch in {@link #queuing}. */
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();

    /** By a connection's mark, the batch that has queued its last message. */
    private final Map<Integer, FastBatch> queuing = new HashMap<>();

    private final Map<Integer, Integer> heldByMark = new HashMap<>();
    private final Map<Long, Integer> heldBySender = new HashMap<>();

    /** What has just left {@link #held}. */
    private Runnable released;

    /** Returns true if the command must wait, and then runs it again in its turn. */
    boolean holds(PublishCommand command) {
        if (released == command || !(followsHeld(command) || waitsForBatch(command))) {
            return false;
        }
        held.add(command);
        count(command, 1);
        return true;
    }

    private boolean followsHeld(PublishCommand command) {
        return !held.isEmpty()
                && (heldByMark.containsKey(command.batchMark) || heldBySender.containsKey(command.sender));
    }

    private boolean waitsForBatch(Runnable next) {
        if (queuing.isEmpty() || !(next instanceof PublishCommand command)) {
            return false;
        }
        FastBatch batch = queuing.get(command.batchMark);
        return batch != null && !batch.owns(command);
    }

    private void count(PublishCommand command, int change) {
        if (command.batchMark != 0) {
            heldByMark.merge(command.batchMark, change, BatchOrder::sumOrNull);
        }
        if (command.sender != NO_SENDER) {
            heldBySender.merge(command.sender, change, BatchOrder::sumOrNull);
        }
    }

    private static Integer sumOrNull(int count, int change) {
        return count + change == 0 ? null : count + change;
    }

    /** The batch has queued a message of this connection. */
    void queued(int mark, FastBatch batch) {
        if (queuing.putIfAbsent(mark, batch) == null) {
            batch.afterQueued(() -> release(mark));
        }
    }

    private void release(int mark) {
        queuing.remove(mark);
        while (!held.isEmpty() && !waitsForBatch(held.element())) {
            released = held.remove();
            if (released instanceof PublishCommand command) {
                count(command, -1);
            }
            released.run();
        }
        released = null;
    }

    /** Runs what was parked for a move that is called off. It is older than what its connections have held here. */
    void resume(List<Incoming> parked) {
        List<Runnable> later = List.copyOf(held);
        held.clear();
        heldByMark.clear();
        heldBySender.clear();
        parked.forEach(Incoming::run);
        for (Runnable next : later) {
            if (next instanceof PublishCommand) {
                next.run();
            } else {
                afterHeld(next);
            }
        }
    }

    /** Runs this when all that is held now has gone on. */
    void afterHeld(Runnable action) {
        if (held.isEmpty()) {
            action.run();
        } else {
            held.add(action);
        }
    }
}
