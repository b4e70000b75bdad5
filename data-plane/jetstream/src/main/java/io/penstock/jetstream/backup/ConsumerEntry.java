package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.EarlierJobs;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A consumer in an archive: its configuration and how far it has come, in the words of nats-server. What only this server
 * keeps stands in a field of its own, which others pass over.
 *
 * @param exact null unless {@code progress} is {@linkplain ConsumerState#portable set back} for those others
 */
record ConsumerEntry(String name, ConsumerConfig config, ConsumerProgress progress, Exact exact) {
    record Exact(ConsumerProgress progress, EarlierJobs earlier) {}

    private static final String EXACT = "exact";
    private static final int MOST_NAME = 255;
    private static final String OURS = "penstock";
    private static final String CONSUMER = "consumer_seq";
    private static final String STREAM = "stream_seq";
    private static final String ACK_FLOOR = "ack_floor";
    private static final String DELIVERED = "delivered";
    private static final String PENDING = "pending";
    private static final String REDELIVERED = "redelivered";
    private static final String HELD = "held";
    private static final String DEAD = "dead";
    private static final String REDRIVEN = "redriven";

    static ArchiveEntry write(ConsumerState consumer, long now) {
        ObjectNode node = JetStreamJson.object();
        ConsumerConfig named =
                consumer.config().toBuilder().name(consumer.name()).build();
        node.set("config", JetStreamJson.tree(named));
        writeProgress(node, consumer.portable().progress());
        EarlierJobs earlier = consumer.earlierJobs();
        if (earlier != null) {
            ObjectNode exact = node.withObjectProperty(OURS).putObject(EXACT).put("next", earlier.next());
            earlier.patterns().forEach(exact.putArray("reached")::add);
            writeProgress(exact, consumer.progress());
        }
        String name = ArchiveEntry.CONSUMERS + Subjects.fromUtf8(consumer.name());
        return new ArchiveEntry(name, now, 0, 0, JetStreamJson.write(node));
    }

    private static void writeProgress(ObjectNode node, ConsumerProgress progress) {
        ObjectNode state = node.putObject("state");
        state.putObject(DELIVERED).put(CONSUMER, progress.deliveredConsumer()).put(STREAM, progress.deliveredStream());
        state.putObject(ACK_FLOOR).put(CONSUMER, progress.floorConsumer()).put(STREAM, progress.floorStream());
        ObjectNode pending = JetStreamJson.object();
        ObjectNode redelivered = JetStreamJson.object();
        for (ConsumerProgress.Pending p : progress.pending()) {
            String key = Long.toString(p.sequence());
            pending.putObject(key).put("Sequence", p.consumerSequence()).put("Timestamp", p.deliveredAt());
            if (p.deliveries() > 1) {
                redelivered.put(key, p.deliveries() - 1);
            }
        }
        if (!pending.isEmpty()) {
            state.set(PENDING, pending);
        }
        if (!redelivered.isEmpty()) {
            state.set(REDELIVERED, redelivered);
        }
        ObjectNode ours = JetStreamJson.object();
        writeUnfinished(ours, progress);
        if (!progress.exhausted().isEmpty() || !progress.initial().isEmpty()) {
            progress.exhausted().forEach(ours.putArray("exhausted")::add);
            progress.initial().forEach(ours.putArray("initial")::add);
        }
        if (!ours.isEmpty()) {
            node.set(OURS, ours);
        }
    }

    /** To other servers, held messages and waiting dead letters are pending ones. */
    private static void writeUnfinished(ObjectNode ours, ConsumerProgress progress) {
        progress.pending().stream()
                .filter(p -> p.deliveries() == 0)
                .forEach(p -> ours.withArrayProperty(HELD).add(p.sequence()));
        for (DeadLetter letter : progress.dead()) {
            ours.withArrayProperty(DEAD)
                    .addObject()
                    .put(STREAM, letter.sequence())
                    .put("reason", letter.reason().wire())
                    .put("detail", letter.detail());
        }
        for (RedrivenMessage message : progress.redriven()) {
            ours.withArrayProperty(REDRIVEN)
                    .addObject()
                    .put("time", message.key() - RedrivenMessage.FIRST_KEY)
                    .put(STREAM, message.sequence())
                    .put("subject", message.subject())
                    .put("hdrs", message.headers())
                    .put("data", message.payload());
        }
    }

    private static List<DeadLetter> dead(JsonNode ours) {
        List<DeadLetter> dead = new ArrayList<>();
        for (JsonNode letter : ours.path(DEAD)) {
            DeadLetter.Reason reason =
                    DeadLetter.Reason.valueOf(letter.path("reason").asText().toUpperCase(Locale.ROOT));
            dead.add(new DeadLetter(
                    0,
                    letter.path(STREAM).asLong(),
                    reason,
                    DeadLetter.detailOf(letter.path("detail").asText())));
        }
        return dead;
    }

    private static List<RedrivenMessage> redriven(JsonNode ours) {
        List<RedrivenMessage> redriven = new ArrayList<>();
        Base64.Decoder base64 = Base64.getDecoder();
        for (JsonNode message : ours.path(REDRIVEN)) {
            redriven.add(new RedrivenMessage(
                    RedrivenMessage.FIRST_KEY + message.path("time").asLong(),
                    message.path(STREAM).asLong(),
                    message.path("subject").asText(),
                    base64.decode(message.path("hdrs").asText()),
                    base64.decode(message.path("data").asText())));
        }
        return redriven;
    }

    static ConsumerEntry read(ArchiveEntry entry) throws ArchiveException {
        if (!entry.name().startsWith(ArchiveEntry.CONSUMERS) || entry.sequence() != 0) {
            throw new ArchiveException("a consumer should follow, not \"" + Subjects.toUtf8(entry.name()) + "\"");
        }
        String name = name(entry.name().substring(ArchiveEntry.CONSUMERS.length()));
        try {
            JsonNode node = JetStreamJson.read(entry.body(), JsonNode.class, false);
            if (!node.path("config").isObject() || !node.path("state").isObject()) {
                throw new ArchiveException("consumer " + name + " has no configuration or no state");
            }
            ConsumerConfig config = config(name, node.get("config"));
            return new ConsumerEntry(
                    name,
                    config,
                    progress(node.get("state"), node.path(OURS)),
                    exact(node.path(OURS).path(EXACT)));
        } catch (InvalidJsonException | IllegalArgumentException e) {
            throw new ArchiveException("consumer " + name + " cannot be read: " + e.getMessage());
        }
    }

    private static Exact exact(JsonNode exact) {
        if (!exact.isObject()) {
            return null;
        }
        List<String> reached =
                exact.path("reached").valueStream().map(JsonNode::asText).toList();
        if (!reached.stream().allMatch(Subjects::isValidPattern)) {
            throw new IllegalArgumentException("its former filters are invalid");
        }
        if (new LayoutBound().admit(Set.of(), reached) == null) {
            // They would cost too much to match, so the consumer stays set back.
            return null;
        }
        return new Exact(
                progress(exact.path("state"), exact.path(OURS)),
                new EarlierJobs(
                        EarlierJobs.filterOf(reached),
                        Math.max(1, exact.path("next").asLong())));
    }

    /** The name of a consumer from its wire bytes. */
    static String name(String wire) throws ArchiveException {
        String name = Subjects.toUtf8(wire);
        boolean plain = Subjects.isValidLiteral(wire) && wire.indexOf('.') < 0 && wire.length() <= MOST_NAME;
        if (!plain || name.contains("/") || name.contains("\\")) {
            throw new ArchiveException("\"" + name + "\" is not the name of a consumer");
        }
        return name;
    }

    static ConsumerConfig config(String name, JsonNode node) throws ArchiveException, InvalidJsonException {
        // This runs off the loops, and the restore's rules bound the size.
        ConsumerConfig config =
                JetStreamJson.read(JetStreamJson.write(node), ConsumerConfig.class, false, Long.MAX_VALUE);
        boolean same = (config.name().isEmpty() || config.name().equals(name))
                && (config.durableName().isEmpty() || config.durableName().equals(name));
        if (!same) {
            throw new ArchiveException("consumer " + name + " has another name in its configuration");
        }
        // Its replicas are its stream's.
        return config.toBuilder().name(name).numReplicas(0).build();
    }

    private static ConsumerProgress progress(JsonNode state, JsonNode ours) {
        Map<Long, JsonNode> sorted = new TreeMap<>();
        state.path(PENDING).properties().forEach(e -> sorted.put(Long.parseLong(e.getKey()), e.getValue()));
        List<ConsumerProgress.Pending> pending = new ArrayList<>(sorted.size());
        JsonNode redelivered = state.path(REDELIVERED);
        Set<Long> held = new HashSet<>(longs(ours.path(HELD)));
        sorted.forEach((sequence, p) -> pending.add(new ConsumerProgress.Pending(
                sequence,
                p.path("Sequence").asLong(),
                held.contains(sequence)
                        ? 0
                        : (int) Math.min(
                                Integer.MAX_VALUE,
                                1 + redelivered.path(Long.toString(sequence)).asLong()),
                p.path("Timestamp").asLong())));
        return new ConsumerProgress(
                state.path(DELIVERED).path(CONSUMER).asLong(),
                state.path(DELIVERED).path(STREAM).asLong(),
                state.path(ACK_FLOOR).path(CONSUMER).asLong(),
                state.path(ACK_FLOOR).path(STREAM).asLong(),
                pending,
                longs(ours.path("exhausted")),
                longs(ours.path("initial")),
                dead(ours),
                redriven(ours));
    }

    private static List<Long> longs(JsonNode array) {
        List<Long> all = new ArrayList<>();
        if (array instanceof ArrayNode numbers) {
            numbers.forEach(n -> all.add(n.asLong()));
        }
        return all;
    }
}
