package io.penstock.jetstream.config;

import io.penstock.broker.Management;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/**
 * An origin's decision to hand over to a standby, kept in the origin's metadata. From then on the origin takes no publishes
 * and no acks, whatever its node knows of other regions. Pure.
 */
public record Successor(String region, String stream) {
    /** Only the server sets it, as {@code <region>/<stream>}. */
    public static final String KEY = "penstock.successor";

    /** The reply subject of an update that changes only this decision. Nothing reads the answer. */
    public static final String REPLY = Management.INBOX_PREFIX + "successor";

    /** Null without a decision. */
    public static Successor of(StreamConfig config) {
        String value = config.metadata().getOrDefault(KEY, "");
        int slash = value.lastIndexOf('/');
        return slash < 0 ? null : new Successor(value.substring(0, slash), value.substring(slash + 1));
    }

    /** @param successor null removes the decision */
    public static StreamConfig set(StreamConfig config, Successor successor) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(KEY, (_, _) -> successor == null ? null : successor.region + "/" + successor.stream);
        return config.toBuilder().metadata(metadata).build();
    }

    /** Makes or withdraws the decision as {@code asked} has it. The first of two standbys wins. */
    public static StreamConfig decide(StreamConfig before, StreamConfig asked) {
        return of(before) != null && of(asked) != null ? before : set(before, of(asked));
    }

    /** The successor's name, subjects and place in the line, once it is promoted. */
    public StreamConfig expected(StreamConfig origin) {
        return Promotion.of(origin)
                .next()
                .withNames(Failover.names(origin))
                .setIn(origin.toBuilder().name(stream).build());
    }
}
