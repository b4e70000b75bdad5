package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * How a consumer of a mirrored stream is made at the target. Its deliver policy is kept where a reset can move it, because
 * an application that declares the consumer with another policy is refused.
 *
 * @param resetTo the sequence that it is to deliver first; 0 if the configuration says that already
 */
public record ConsumerMove(ObjectNode config, long resetTo) {
    private static final List<String> RESETTABLE = List.of("all", "by_start_sequence", "by_start_time");

    /** Whether a consumer moves with its stream. Clients and mirrors make the others anew. */
    public static boolean moves(JsonNode consumer) {
        return consumer.path("config").hasNonNull("durable_name") && !feedsCopy(consumer);
    }

    static boolean feedsCopy(JsonNode consumer) {
        return consumer.at("/config/sourcing").asBoolean()
                || consumer.at("/config/ack_policy").asText().equals("flow_control");
    }

    static boolean keepsPolicy(JsonNode consumer) {
        return RESETTABLE.contains(consumer.at("/config/deliver_policy").asText());
    }

    /** @param consumer its info at the origin */
    public static ConsumerMove of(JsonNode consumer) {
        ObjectNode config = consumer.path("config").deepCopy();
        StreamConfigs.withoutServerKeys(config);
        config.put("num_replicas", 0).put("pause_until", Marks.PAUSED_UNTIL.toString());
        boolean pending = consumer.path("num_ack_pending").asLong() > 0;
        long floor = consumer.at(pending ? "/ack_floor/stream_seq" : "/delivered/stream_seq")
                .asLong();
        String policy = config.path("deliver_policy").asText();
        if (keepsPolicy(consumer)) {
            boolean started = consumer.at(pending ? "/ack_floor/consumer_seq" : "/delivered/consumer_seq")
                            .asLong()
                    > 0;
            // A consumer that was reset has a floor although it has delivered nothing.
            boolean behindStart =
                    floor > 0 && floor >= config.path("opt_start_seq").asLong();
            return new ConsumerMove(
                    config, behindStart && (started || !policy.equals("by_start_time")) ? floor + 1 : 0);
        }
        if (floor == 0 && policy.equals("new")) {
            config.put("deliver_policy", "by_start_time").set("opt_start_time", consumer.get("created"));
        } else if (policy.equals("new")
                || consumer.at("/delivered/consumer_seq").asLong() > 0) {
            config.put("deliver_policy", "by_start_sequence").put("opt_start_seq", floor + 1);
        }
        return new ConsumerMove(config, 0);
    }
}
