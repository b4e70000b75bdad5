package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.snapshot.CopyOrder.Keep;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps jobs from moving against a {@link CopyOrder}: a held stream gives none up until it is copied. Its leader keeps a hold
 * for a minute, so a copier that dies stops nobody for long. Streams go by the identity of their infos.
 */
public final class CopyHolds implements AutoCloseable {
    private static final int LIFE_SECONDS = 60;
    private static final int RENEWAL_SECONDS = 10;

    /** Reaches the streams of one account. Called by one thread at a time. */
    public interface Leaders {
        /** Sends the body to the stream's {@code STREAM.SNAPSHOT}. */
        JsonNode ask(JsonNode info, ObjectNode body) throws IOException;
    }

    private final String id = UUID.randomUUID().toString();
    private final Leaders leaders;
    private final IdentityHashMap<JsonNode, Hold> holds = new IdentityHashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    private static final class Hold {
        CopyOrder.Held stream;
        boolean lapsed;

        Hold(CopyOrder.Held stream) {
            this.stream = stream;
        }
    }

    /** Holds the streams. Call it after their infos were read, and before the account's first stream is copied. */
    public CopyHolds(List<CopyOrder.Held> streams, Leaders leaders) {
        this.leaders = leaders;
        streams.forEach(this::add);
        var _ = timer.scheduleWithFixedDelay(this::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Holds one more stream, or makes a held one keep more. */
    public synchronized void add(CopyOrder.Held stream) {
        Hold hold = holds.get(stream.info());
        if (hold == null) {
            hold = new Hold(stream);
            holds.put(stream.info(), hold);
            ask(hold, LIFE_SECONDS);
        } else if (!hold.stream.keeps().containsAll(stream.keeps())) {
            hold.stream = hold.stream.and(stream);
            hold.lapsed |= !ask(hold, LIFE_SECONDS);
        }
    }

    /**
     * All that republish to a held stream are frozen. A second call means that one was frozen again, and what it passed on in
     * between is in no copy.
     */
    public synchronized void feedersCopied(JsonNode info) {
        Hold hold = holds.get(info);
        if (hold != null && hold.stream.keeps(Keep.REPUBLISHED)) {
            hold.lapsed |= hold.stream.keeps(Keep.FEEDERS_COPIED);
            add(new CopyOrder.Held(info, Keep.FEEDERS_COPIED));
        }
    }

    private synchronized void renew() {
        holds.values().forEach(hold -> hold.lapsed |= !ask(hold, LIFE_SECONDS));
    }

    /** Returns whether the hold was in force until now. A node of 0.6 refuses the request. */
    private boolean ask(Hold hold, int seconds) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.putObject("hold")
                .put("id", id)
                .put("seconds", seconds)
                .put("dead_letters", hold.stream.keeps(Keep.DEAD_LETTERS))
                .put("sourced", hold.stream.keeps(Keep.SOURCED))
                .put("republished", hold.stream.keeps(Keep.REPUBLISHED))
                .put("imported", hold.stream.keeps(Keep.IMPORTED))
                .put("feeders_copied", hold.stream.keeps(Keep.FEEDERS_COPIED));
        try {
            return leaders.ask(hold.stream.info(), body).path("held").asBoolean();
        } catch (IOException _) {
            return false;
        }
    }

    /** Ends the hold of a stream that is copied. Empty if it had none, or the hold has lapsed. */
    public synchronized Optional<CopyOrder.Held> release(JsonNode info) {
        Hold hold = holds.remove(info);
        return hold != null && ask(hold, 0) && !hold.lapsed ? Optional.of(hold.stream) : Optional.empty();
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        holds.values().forEach(hold -> ask(hold, 0));
        holds.clear();
    }
}
