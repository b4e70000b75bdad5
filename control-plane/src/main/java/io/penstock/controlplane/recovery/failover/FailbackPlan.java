package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.Optional;
import java.util.regex.Pattern;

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
        long keptFrom,
        int replicas,
        boolean singleReplica) {

    /** Reads a stored message of one of the account's streams. */
    interface Messages {
        Optional<JsonNode> get(String stream, ObjectNode query);
    }

    /**
     * The first sequence at which a superseded stream may have a message that the live one never had. The superseded one
     * may have been restored or created again, so only a message that both hold proves a common past. Without one it is 1.
     */
    static long firstUncopied(StreamInfo old, StreamInfo live, Messages messages) {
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

    private static ObjectNode at(long sequence) {
        return JsonNodeFactory.instance.objectNode().put("seq", sequence);
    }

    /** The superseded stream's replacement. It has as many replicas as before, whatever the live stream has. */
    ObjectNode mirrorOf(StreamInfo liveStream) {
        ObjectNode mirror = MirrorForm.of(liveStream, region, stream, true).put("num_replicas", replicas);
        return MetadataFlag.DELETION_PROTECTION.set(MetadataFlag.SINGLE_REPLICA.set(mirror, singleReplica), protection);
    }

    static String sidePrefix(String stream) {
        return "UNCOPIED_" + stream + "_";
    }

    /** Whether an attempt to fail back this stream would give its side stream that name. */
    boolean isSideName(String name) {
        return name.matches(Pattern.quote(sidePrefix(stream)) + "[0-9]{14}");
    }

    /** The query for the first message from a sequence on. */
    static ObjectNode next(long sequence) {
        return at(sequence).put("next_by_subj", ">");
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
                Long.toString(keptFrom),
                Integer.toString(replicas),
                Boolean.toString(singleReplica));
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
                Long.parseLong(parts[7]),
                Integer.parseInt(parts[8]),
                Boolean.parseBoolean(parts[9]));
    }
}
