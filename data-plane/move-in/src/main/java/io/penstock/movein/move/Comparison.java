package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.penstock.movein.plan.Expiry;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Stream;

/** Compares the target's copy of a stream with the origin. Every method is safe while the origin takes writes. */
final class Comparison {
    /** Up to this many gaps or removals are handled one by one, without a look for a cheaper way. */
    private static final long FEW = 10_000;

    /** A difference that only a new copy repairs. */
    static final class DifferenceException extends MoveException {
        private static final long serialVersionUID = 1L;

        DifferenceException(String message) {
            super(message);
        }
    }

    private final Server origin;
    private final Server target;
    private final String name;

    Comparison(Server origin, Server target, String name) {
        this.origin = origin;
        this.target = target;
        this.name = name;
    }

    /** Compares subject, time and payload of the messages in a range that both sides hold. */
    void compareMessages(long after, long through) {
        if (after >= through) {
            return;
        }
        try (StreamReader originals = reader(origin, after, through);
                StreamReader copies = reader(target, after, through)) {
            Message original = originals.next();
            Message copy = copies.next();
            while (original != null && copy != null) {
                long sequence = original.metaData().streamSequence();
                int order = Long.compare(sequence, copy.metaData().streamSequence());
                if (order == 0 && !isSame(original, copy)) {
                    throw new DifferenceException(name + ": message " + sequence + " differs at the target");
                }
                original = order <= 0 ? originals.next() : original;
                copy = order >= 0 ? copies.next() : copy;
            }
        }
    }

    private StreamReader reader(Server server, long after, long through) {
        return new StreamReader(server, server.stream(name), Server.ALL_SUBJECTS, after, through, true);
    }

    private static boolean isSame(Message original, Message copy) {
        return original.getSubject().equals(copy.getSubject())
                && original.metaData().timestamp().isEqual(copy.metaData().timestamp())
                && Arrays.equals(original.getData(), copy.getData());
    }

    /**
     * Whether the stream has many gaps, and equal counts and ends on both sides. That proves equal sequences only if the copy
     * cannot have lost a message from its middle.
     */
    boolean isSparseWithEqualCounts() {
        JsonNode copy = target.stream(name).path("state");
        if (copy.path("num_deleted").asLong() <= FEW) {
            return false;
        }
        JsonNode original = origin.stream(name).path("state");
        return Stream.of("messages", "first_seq", "last_seq")
                .allMatch(field -> copy.path(field).equals(original.path(field)));
    }

    /**
     * Fails if the copy lacks a message up to its last sequence. The copy is read first, so the origin has already made every
     * removal that the copy's limits rightly made.
     *
     * @param prune whether to remove from the copy what the origin no longer has
     */
    void compareSequences(boolean prune) {
        JsonNode copy = target.stream(name);
        long through = copy.at("/state/last_seq").asLong();
        Sequences copied = Sequences.of(target, copy, through);
        JsonNode original = origin.stream(name);
        if (original.at("/state/last_seq").asLong() < through) {
            throw new MoveException(name + ": the target has sequence " + through + ", which the origin has not"
                    + " reached. If the origin has lost messages, save the target's copy and delete it");
        }
        Sequences held = Sequences.of(origin, original, through);
        checkExpired(held.minus(copied), original.path("config"));
        if (prune) {
            remove(copied.minus(held), held.size() == 0 ? through + 1 : held.ceiling(1), through);
        }
    }

    /** The servers expire a message at slightly different moments. No other message may be missing. */
    private void checkExpired(Sequences missing, JsonNode config) {
        if (missing.size() == 0) {
            return;
        }
        Instant now = GoTime.parse(target.stream(name).path("ts").asText());
        for (long at = missing.ceiling(1); at > 0; ) {
            JsonNode message = origin.messageFrom(name, ">", at);
            long found = message.path("seq").asLong(Long.MAX_VALUE);
            if (found == at && !Expiry.isOver(message, config, now)) {
                throw new DifferenceException(name + ": the target lacks message " + at + ", which the origin has");
            }
            at = missing.ceiling(Math.max(at + 1, found));
        }
    }

    private void remove(Sequences extra, long firstKept, long through) {
        if (extra.size() > 0 && extra.ceiling(1) < firstKept) {
            target.api("STREAM.PURGE." + name, Server.object().put("seq", firstKept));
        }
        // The mirror of a busy bucket has removed most of them by itself in the meantime.
        Sequences left = extra.size() <= FEW
                ? extra
                : extra.minus(extra.minus(Sequences.of(target, target.stream(name), through)));
        left.from(firstKept).forEach(this::delete);
    }

    private void delete(long sequence) {
        try {
            target.api(
                    "STREAM.MSG.DELETE." + name,
                    Server.object().put("seq", sequence).put("no_erase", true));
        } catch (RefusedException e) {
            // The copy's own limits may have removed it meanwhile.
            if (!e.is(JsError.SEQUENCE_NOT_FOUND) && !e.description().contains("no message found")) {
                throw e;
            }
        }
    }
}
