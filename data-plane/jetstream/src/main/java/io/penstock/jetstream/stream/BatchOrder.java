package io.penstock.jetstream.stream;

import io.penstock.jetstream.loop.Countdown;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds a connection's publishes behind those of its messages that a {@link FastBatch} has queued. Other connections do not
 * wait. What is held counts as waiting for the stream ({@link Ingest}). Owned by the loop.
 */
final class BatchOrder {
    /** One connection, while it has queued or held messages. */
    private static final class Line {
        final ArrayDeque<Runnable> held = new ArrayDeque<>();

        /** The batch that has queued its last message; null once that batch has passed its queue to the writer. */
        FastBatch batch;

        /** What has just left {@link #held}. */
        Runnable released;

        boolean continuesBatch(Runnable next) {
            return next instanceof PublishCommand command && batch != null && batch.owns(command);
        }
    }

    private final Map<Integer, Line> byMark = new HashMap<>();

    /**
     * Returns true if the command must wait, and then runs it again in its turn.
     *
     * @param moving whether the command would be parked, and so could return behind later ones that are held here
     */
    boolean holds(PublishCommand command, boolean moving) {
        Line line = byMark.isEmpty() || command.batchMark == 0 ? null : byMark.get(command.batchMark);
        if (line == null
                || line.released == command
                || (line.held.isEmpty() && !moving && line.continuesBatch(command))) {
            return false;
        }
        line.held.add(command);
        return true;
    }

    /** The batch has queued a message of this connection. */
    void queued(int mark, FastBatch batch) {
        Line line = byMark.computeIfAbsent(mark, _ -> new Line());
        if (line.batch == null) {
            line.batch = batch;
            batch.afterQueued(() -> release(mark, line));
        }
    }

    private void release(int mark, Line line) {
        line.batch = null;
        while (!line.held.isEmpty() && (line.batch == null || line.continuesBatch(line.held.element()))) {
            line.released = line.held.remove();
            line.released.run();
        }
        line.released = null;
        if (line.batch == null) {
            byMark.remove(mark);
        }
    }

    /** Runs this when all that is held now has gone on. */
    void afterHeld(Runnable action) {
        Countdown countdown = new Countdown(action);
        for (Line line : byMark.values()) {
            if (!line.held.isEmpty()) {
                line.held.add(countdown.part());
            }
        }
        countdown.start();
    }
}
