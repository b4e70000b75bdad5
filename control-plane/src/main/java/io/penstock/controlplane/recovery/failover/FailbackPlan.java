package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.time.Instant;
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

    /** The first sequence at which a superseded stream may have a message that the live one never had. In doubt it is 1. */
    static long firstUncopied(StreamInfo old, StreamInfo live, Messages messages) {
        if (FailoverMetadata.promotions(live.config()) != FailoverMetadata.promotions(old.config()) + 1) {
            return 1;
        }
        // A mirror of 0.4.0, or one with a gap, can lack messages anywhere. Its promotion has no time and no decision.
        Optional<FailoverMetadata.Skipped> skipped = FailoverMetadata.skipped(live.config());
        if (skipped.isEmpty()) {
            boolean decided = FailoverMetadata.handedOverTo(old.config(), live.name());
            return decided && same(old, live, old.lastSeq(), messages).orElse(true) ? old.lastSeq() + 1 : 1;
        }
        Optional<Instant> stateAt = FailoverMetadata.promotedStateAt(live.config());
        long copied = skipped.get().first() - 1;
        // An origin that was created again or restored has other messages under the copied sequences.
        if (stateAt.isEmpty() || old.lastSeq() < copied) {
            return 1;
        }
        Optional<Boolean> same = same(old, live, copied, messages);
        if (same.isPresent()) {
            return same.get() ? copied + 1 : 1;
        }
        ObjectNode later = JsonNodeFactory.instance
                .objectNode()
                .put("start_time", stateAt.get().toString());
        return messages.get(old.name(), later)
                .map(message -> Math.min(message.path("seq").asLong(), copied + 1))
                .orElse(copied + 1);
    }

    /** Whether both have the same message at a sequence; empty if one has none. */
    private static Optional<Boolean> same(StreamInfo old, StreamInfo live, long sequence, Messages messages) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("seq", Math.max(1, sequence));
        return messages.get(old.name(), query)
                .flatMap(own -> messages.get(live.name(), query)
                        .map(copy -> copy.path("time").equals(own.path("time"))));
    }

    /** False once a purge or a limit has removed the side stream's first messages. */
    boolean isKept(Messages messages) {
        return messages.get(stream, next(keptFrom))
                .map(first -> JsonNodeFactory.instance
                        .objectNode()
                        .put("seq", first.path("seq").asLong()))
                .map(query -> messages.get(side, query).isPresent())
                .orElse(true);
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
