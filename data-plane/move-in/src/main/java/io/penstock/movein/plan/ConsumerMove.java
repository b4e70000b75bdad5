package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.GoTime;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * How a consumer of a mirrored stream is made at the target. Its deliver policy is kept where a reset can move it, because
 * an application that declares the consumer with another policy is refused.
 *
 * @param resetTo the sequence that it is to deliver first; 0 if the configuration says that already
 */
public record ConsumerMove(ObjectNode config, long resetTo) {
    private static final List<String> RESETTABLE = List.of("all", "by_start_sequence", "by_start_time");

    /**
     * Whether a consumer moves with its stream. Clients and mirrors make the others anew.
     *
     * @param queue whether acknowledgements remove the stream's messages. Its workers move also without a durable name
     */
    public static boolean moves(JsonNode consumer, boolean queue) {
        boolean worker = queue && !consumer.at("/config/ack_policy").asText().equals("none");
        return (worker || consumer.path("config").hasNonNull("durable_name")) && !feedsCopy(consumer);
    }

    static boolean feedsCopy(JsonNode consumer) {
        return consumer.at("/config/sourcing").asBoolean()
                || consumer.at("/config/ack_policy").asText().equals("flow_control");
    }

    static boolean keepsPolicy(JsonNode consumer) {
        return RESETTABLE.contains(consumer.at("/config/deliver_policy").asText());
    }

    /** Whether its start time was in the future when it was created. It then gets every message since its creation. */
    public static boolean startsEarly(JsonNode consumer) {
        return isAfterCreation(consumer.at("/config/opt_start_time"), consumer);
    }

    private static boolean isAfterCreation(JsonNode time, JsonNode consumer) {
        return time.isTextual()
                && GoTime.parse(time.asText())
                        .isAfter(GoTime.parse(consumer.path("created").asText()));
    }

    /** The sequence up to which it is owed nothing. Some origins report 0 until the first acknowledgement. */
    public static long floor(JsonNode consumer) {
        boolean pending = consumer.path("num_ack_pending").asLong() > 0;
        return consumer.at(pending ? "/ack_floor/stream_seq" : "/delivered/stream_seq")
                .asLong();
    }

    public static List<String> filters(JsonNode consumer) {
        JsonNode several = consumer.at("/config/filter_subjects");
        return several.isEmpty()
                ? List.of(consumer.at("/config/filter_subject").asText(">"))
                : several.valueStream().map(JsonNode::asText).sorted().toList();
    }

    /**
     * @param consumer its info at the origin
     * @param copy its stream's info at the target
     * @param firstOwed searches the first message above the floor that was not superseded when the consumer was created
     */
    public static ConsumerMove of(JsonNode consumer, JsonNode copy, LongSupplier firstOwed) {
        ObjectNode config = consumer.path("config").deepCopy();
        StreamConfigs.withoutServerKeys(config);
        config.put("num_replicas", 0).put("pause_until", Marks.PAUSED_UNTIL.toString());
        long floor = floor(consumer);
        String policy = config.path("deliver_policy").asText();
        if (floor == 0 && (policy.equals("new") || startsEarly(consumer))) {
            config.put("deliver_policy", "by_start_time").set("opt_start_time", consumer.get("created"));
        } else if (keepsPolicy(consumer)) {
            boolean behindStart =
                    floor > 0 && floor >= config.path("opt_start_seq").asLong();
            return new ConsumerMove(config, behindStart ? floor + 1 : 0);
        } else if (!policy.equals("last_per_subject")) {
            startingAt(config, floor > 0 ? floor + 1 : firstOwed.getAsLong());
        } else if (consumer.at("/delivered/consumer_seq").asLong() > 0
                || isAfterCreation(copy.at("/state/last_ts"), consumer)) {
            // Otherwise the target selects the same messages by the policy.
            startingAt(config, firstOwed.getAsLong());
        }
        return new ConsumerMove(config, 0);
    }

    public static ObjectNode startingAt(ObjectNode config, long sequence) {
        config.remove("opt_start_time");
        return config.put("deliver_policy", "by_start_sequence").put("opt_start_seq", sequence);
    }
}
