package io.penstock.jetstream.state.cut;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;

/**
 * Notes where a promoted standby kept its own settings, so that the origin gets its own back when it serves again. Pure.
 *
 * <p>The note is {@code {"stream": origin, "settings": {name: [the origin's value, the kept value]}}}.
 */
public final class OriginSettings {
    /** The note of a stream that has got its settings back. */
    private static final String RESTORED = "restored";

    private static final List<String> LIMITS = List.of("max_age", "max_msgs", "max_bytes", "max_msgs_per_subject");

    /** {@code allow_msg_ttl} is missing, because stored messages may rely on it. */
    private static final List<String> OTHERS = List.of(
            "discard_new_per_subject", "republish", "deny_delete", "deny_purge", "allow_rollup_hdrs", "allow_direct");

    private static final String METADATA = "metadata.";

    /** A longer note leaves out the metadata, so that it does not pass the limit for a stream's metadata. */
    private static final int MAX_LENGTH = 4 << 10;

    private OriginSettings() {}

    /** Adds the note to the result of {@link CutConfig#promoted}. On the way back, it lists what {@link #restore} may change. */
    public static StreamConfig note(StreamConfig own, StreamConfig cut, StreamConfig promoted) {
        ObjectNode earlier = settingsFor(own.name(), cut);
        boolean returns = !earlier.isEmpty();
        ObjectNode settings = returns ? restorable(earlier, own, cut, promoted) : differences(cut, promoted);
        if (settings.toString().length() > MAX_LENGTH) {
            settings.properties().removeIf(setting -> setting.getKey().startsWith(METADATA));
        }
        ObjectNode note = JetStreamJson.object().put("stream", returns ? own.name() : cut.name());
        note.set("settings", settings);
        return PromotionNote.ORIGIN_SETTINGS.set(promoted, settings.isEmpty() ? "" : note.toString());
    }

    /**
     * Gives a returning origin its settings back. Shorter limits remove messages, so call it only after a hand-over: the stream
     * that handed over still has them.
     */
    public static StreamConfig restore(StreamConfig promoted) {
        ObjectNode settings = settingsFor(promoted.name(), promoted);
        if (settings.isEmpty()) {
            return promoted;
        }
        ObjectNode json = JetStreamJson.tree(promoted);
        settings.forEachEntry((name, values) -> {
            if (name.startsWith(METADATA)) {
                json.withObjectProperty("metadata").remove(name.substring(METADATA.length()));
            } else if (values.hasNonNull(0)) {
                json.set(name, values.get(0));
            } else {
                json.remove(name);
            }
        });
        StreamConfig restored = JetStreamJson.readOwn(JetStreamJson.write(json), StreamConfig.class);
        return PromotionNote.ORIGIN_SETTINGS.set(consistent(restored, promoted.maxAge()), RESTORED);
    }

    /** The successor's configuration with the limits of a demoted stream, which keeps what {@link #restore} removed there. */
    public static StreamConfig forDemotion(StreamConfig own, StreamConfig successor) {
        return PromotionNote.ORIGIN_SETTINGS.of(successor).equals(RESTORED)
                ? consistent(CutConfig.withLongerLimits(own, successor), successor.maxAge())
                : successor;
    }

    /** A setting that was changed meanwhile wins over a restored one that it rules out. */
    private static StreamConfig consistent(StreamConfig config, long otherMaxAge) {
        return config.toBuilder()
                .maxAge(
                        config.maxAge() > 0 && config.duplicateWindow() > config.maxAge()
                                ? otherMaxAge
                                : config.maxAge())
                .allowRollupHdrs(config.allowRollupHdrs() && !config.denyPurge())
                .discardNewPerSubject(config.discardNewPerSubject()
                        && config.discard() == DiscardPolicy.NEW
                        && config.maxMsgsPerSubject() > 0)
                .build();
    }

    private static ObjectNode differences(StreamConfig cut, StreamConfig promoted) {
        ObjectNode origin = settings(cut);
        ObjectNode found = JetStreamJson.object();
        settings(promoted).forEachEntry((name, kept) -> {
            if (!same(origin.get(name), kept)) {
                found.putArray(name).add(origin.get(name)).add(kept);
            }
        });
        return found;
    }

    /** The noted settings that nobody has changed since, and that an update of {@code own} may take back. */
    private static ObjectNode restorable(ObjectNode noted, StreamConfig own, StreamConfig cut, StreamConfig promoted) {
        ObjectNode live = settings(cut);
        ObjectNode found = JetStreamJson.object();
        settings(promoted).forEachEntry((name, value) -> {
            boolean unchanged = noted.has(name) && same(noted.get(name).get(1), value) && same(live.get(name), value);
            boolean stays = switch (name) {
                case "deny_delete" -> own.denyDelete();
                case "deny_purge" -> own.denyPurge();
                case "republish" -> own.republish() != null;
                // The standby of a queue would not keep what shorter limits remove.
                case "max_age" -> !CutConfig.allowsHistory(cut);
                // A stream that discards new messages must not remove any to make room.
                default ->
                    LIMITS.contains(name) && (!CutConfig.allowsHistory(cut) || cut.discard() == DiscardPolicy.NEW);
            };
            if (unchanged && !stays && !promoted.sealed()) {
                found.set(name, noted.get(name));
            }
        });
        return found;
    }

    private static ObjectNode settings(StreamConfig config) {
        ObjectNode json = JetStreamJson.tree(config);
        ObjectNode settings = JetStreamJson.object();
        LIMITS.forEach(name -> settings.set(name, json.get(name)));
        OTHERS.forEach(name -> settings.set(name, json.get(name)));
        config.metadata().keySet().stream()
                .filter(CutConfig::followsOrigin)
                .sorted()
                .forEach(key -> settings.put(METADATA + key, config.metadata().get(key)));
        return settings;
    }

    /** Compares the text, because a number that was parsed has another type of node. */
    private static boolean same(JsonNode one, JsonNode other) {
        return String.valueOf(one).equals(String.valueOf(other));
    }

    /** Empty unless the note of {@code config} is about this stream. */
    private static ObjectNode settingsFor(String stream, StreamConfig config) {
        String text = PromotionNote.ORIGIN_SETTINGS.of(config);
        if (!text.startsWith("{")) {
            return JetStreamJson.object();
        }
        try {
            JsonNode note = JetStreamJson.read(text.getBytes(UTF_8), JsonNode.class, false);
            return note.path("stream").asText().equals(stream) && note.get("settings") instanceof ObjectNode settings
                    ? settings
                    : JetStreamJson.object();
        } catch (InvalidJsonException _) {
            // Nodes of release 0.5 let clients set the key.
            return JetStreamJson.object();
        }
    }
}
