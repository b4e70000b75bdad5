package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.Optional;

/**
 * What failing back was asked to do. Pure.
 *
 * @param home the superseded stream, which will serve again
 * @param lastSeq the superseded stream's, when the plan was made
 * @param away the live stream, which will be the standby
 * @param side the stream that keeps the messages from {@code keptFrom} on, and the redriven jobs; empty for none
 */
record FailbackPlan(StandbyForm home, String created, long lastSeq, StandbyForm away, String side, long keptFrom) {
    String stream() {
        return home.name();
    }

    String live() {
        return away.name();
    }

    /** The plan with the two streams' roles exchanged, and nothing to keep aside. */
    FailbackPlan reversed() {
        return new FailbackPlan(away, "", 0, home, "", 0);
    }

    /** Reads a stored message of one of the account's streams. */
    interface Messages {
        Optional<JsonNode> get(String stream, ObjectNode query);
    }

    /**
     * The first sequence at which a superseded stream may have a message that the live one never had. The superseded one
     * may have been restored or created again, so only its own hand-over or a message that both hold proves a common past.
     * Without either it is 1.
     */
    static long firstUncopied(StreamInfo old, StreamInfo live, Messages messages) {
        if (handedAllOver(old, live)) {
            return old.lastSeq() + 1;
        }
        long copied = Math.min(old.lastSeq(), copiedWhole(old, live));
        for (long back = 0; back < copied; back = 2 * back + 1) {
            if (messages.get(old.name(), at(copied - back))
                    .filter(own -> isIn(live.name(), own, messages))
                    .isPresent()) {
                return copied - back + 1;
            }
        }
        return 1;
    }

    /** Whether the live stream went on from the superseded one's final state, as after a planned promotion. */
    private static boolean handedAllOver(StreamInfo old, StreamInfo live) {
        return FailoverMetadata.handedOverTo(old.config(), live.name())
                && FailoverMetadata.promotions(live.config()) == FailoverMetadata.promotions(old.config()) + 1
                && FailoverMetadata.skipped(live.config()).isEmpty()
                && FailoverMetadata.continuedAfter(live.config()).isPresent()
                && !live.state().hasNonNull("lost");
    }

    /** The sequence up to which the live stream got all that its origin had; 0 in doubt. */
    private static long copiedWhole(StreamInfo old, StreamInfo live) {
        if (FailoverMetadata.promotions(live.config()) != FailoverMetadata.promotions(old.config()) + 1
                || live.state().hasNonNull("lost")) {
            return 0;
        }
        // A mirror of 0.4.0, or one with a gap, can lack messages anywhere. Its promotion has no time and no decision.
        Optional<FailoverMetadata.Skipped> skipped = FailoverMetadata.skipped(live.config());
        if (skipped.isEmpty()) {
            return FailoverMetadata.handedOverTo(old.config(), live.name()) ? old.lastSeq() : 0;
        }
        return FailoverMetadata.promotedStateAt(live.config()).isPresent()
                ? skipped.get().first() - 1
                : 0;
    }

    /** Whether a stream has a copy of the message. A copy keeps the sequence and the time. */
    static boolean isIn(String stream, JsonNode message, Messages messages) {
        return messages.get(stream, at(message.path("seq").asLong()))
                .filter(copy -> copy.path("time").equals(message.path("time"))
                        && copy.path("data").equals(message.path("data")))
                .isPresent();
    }

    static ObjectNode at(long sequence) {
        return JsonNodeFactory.instance.objectNode().put("seq", sequence);
    }

    /** The query for the first message from a sequence on. */
    static ObjectNode next(long sequence) {
        return at(sequence).put("next_by_subj", ">");
    }
}
