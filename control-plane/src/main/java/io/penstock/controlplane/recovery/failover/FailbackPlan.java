package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.Optional;

/**
 * What failing back was asked to do. Pure.
 *
 * @param stream the superseded stream, whose name the new mirror gets
 * @param lastSeq the superseded stream's, when the plan was made
 * @param side the stream that keeps its messages from {@code keptFrom} on; empty for none
 */
record FailbackPlan(
        String stream,
        String created,
        long lastSeq,
        String region,
        boolean protection,
        String live,
        String side,
        long keptFrom) {

    /**
     * The first sequence at which a superseded stream may have a message that the live one never had. In doubt it is 1.
     *
     * @param sameLast whether both have the same message at the superseded stream's last sequence; empty if one has none
     */
    static long firstUncopied(StreamInfo old, StreamInfo live, Optional<Boolean> sameLast) {
        boolean decided = FailoverMetadata.handedOverTo(old.config(), live.name());
        if (FailoverMetadata.promotions(live.config()) != FailoverMetadata.promotions(old.config()) + 1) {
            return 1;
        }
        // A mirror of 0.4.0, or one with a gap, can lack messages anywhere. Its promotion has no time and no decision.
        Optional<FailoverMetadata.Skipped> skipped = FailoverMetadata.skipped(live.config());
        if (skipped.isPresent()) {
            return FailoverMetadata.promotedStateAt(live.config()).isPresent()
                    ? skipped.get().first()
                    : 1;
        }
        return decided && sameLast.orElse(true) ? old.lastSeq() + 1 : 1;
    }

    /** The query for the first message from a sequence on. */
    static ObjectNode next(long sequence) {
        return JsonNodeFactory.instance.objectNode().put("seq", sequence).put("next_by_subj", ">");
    }

    /** No part contains a space. */
    String encode() {
        return String.join(
                " ",
                stream,
                created,
                Long.toString(lastSeq),
                region,
                Boolean.toString(protection),
                live,
                side,
                Long.toString(keptFrom));
    }

    static FailbackPlan decode(String text) {
        String[] parts = text.split(" ", -1);
        return new FailbackPlan(
                parts[0],
                parts[1],
                Long.parseLong(parts[2]),
                parts[3],
                Boolean.parseBoolean(parts[4]),
                parts[5],
                parts[6],
                Long.parseLong(parts[7]));
    }
}
