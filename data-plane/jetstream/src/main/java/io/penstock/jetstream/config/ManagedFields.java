package io.penstock.jetstream.config;

import static io.penstock.protocol.text.WorkerSettings.MANAGED_FIELDS_KEY;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.PriorityPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.WorkerSettings;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the control plane's settings when an application declares a stream or consumer again. A request is such a
 * declaration if it omits {@code penstock.managed_fields} and the stored configuration has that key.
 */
public final class ManagedFields {
    private static final String METADATA = "metadata";

    /** One field of a pair overrides or excludes the other, so both are kept when one is listed. */
    private static final List<Set<String>> PAIRS =
            List.of(Set.of("ack_wait", "backoff"), Set.of("filter_subject", "filter_subjects"));

    /** Fields that a rule ties together. If a merge breaks the rule, they all keep their stored values. */
    private record Tie<T>(Predicate<T> broken, List<String> fields) {}

    private static final List<Tie<ConsumerConfig>> CONSUMER_TIES = List.of(
            new Tie<>(ManagedFields::hasTooManySteps, List.of("max_deliver")),
            new Tie<>(
                    c -> (c.priorityPolicy() == null || c.priorityPolicy() == PriorityPolicy.NONE)
                            ? (!c.priorityGroups().isEmpty() || c.priorityTimeout() > 0)
                            : c.priorityGroups().isEmpty(),
                    List.of("priority_policy", "priority_groups", "priority_timeout")));

    private static final List<Tie<StreamConfig>> STREAM_TIES = List.of(
            new Tie<>(c -> c.maxAge() > 0 && c.duplicateWindow() > c.maxAge(), List.of("max_age", "duplicate_window")),
            new Tie<>(c -> c.denyPurge() && c.allowRollupHdrs(), List.of("deny_purge", "allow_rollup_hdrs")),
            new Tie<>(c -> c.allowMsgSchedules() && !c.sources().isEmpty(), List.of("allow_msg_schedules", "sources")),
            new Tie<>(
                    c -> c.allowMsgSchedules() && c.discard() == DiscardPolicy.NEW,
                    List.of("allow_msg_schedules", "discard")),
            new Tie<>(
                    c -> c.discardNewPerSubject() && (c.discard() != DiscardPolicy.NEW || c.maxMsgsPerSubject() <= 0),
                    List.of("discard_new_per_subject", "discard", "max_msgs_per_subject")));

    private ManagedFields() {}

    private static boolean hasTooManySteps(ConsumerConfig config) {
        return config.maxDeliver() > 0 && config.backoff().size() > config.maxDeliver();
    }

    public static boolean isDeclaration(Map<String, String> stored, Map<String, String> asked) {
        return stored.containsKey(MANAGED_FIELDS_KEY) && !asked.containsKey(MANAGED_FIELDS_KEY);
    }

    /**
     * Merges the managed settings into a declaration. Any other request is returned as it is, after a check of its list.
     *
     * @param stored null for a new consumer
     */
    public static ConsumerConfig keep(ConsumerConfig stored, ConsumerConfig asked) {
        Map<String, String> before = stored == null ? Map.of() : stored.metadata();
        refusal(ConsumerConfig.class, before, asked.metadata()).ifPresent(cause -> {
            throw ConsumerFeatures.invalid(cause);
        });
        if (!isDeclaration(before, asked.metadata())) {
            return asked;
        }
        Set<String> names = listed(before);
        ConsumerConfig merged = merge(ConsumerConfig.class, stored, asked, names, CONSUMER_TIES);
        boolean cut = hasTooManySteps(merged) && !hasTooManySteps(asked);
        return merged.toBuilder()
                .backoff(cut ? merged.backoff().subList(0, merged.maxDeliver()) : merged.backoff())
                .metadata(mergeMetadata(before, asked.metadata(), names))
                .build();
    }

    /** Does the same for a stream. */
    public static StreamConfig keep(StreamConfig stored, StreamConfig asked) {
        Map<String, String> before = stored == null ? Map.of() : stored.metadata();
        refusal(StreamConfig.class, before, asked.metadata()).ifPresent(cause -> {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream metadata " + cause);
        });
        if (!isDeclaration(before, asked.metadata())) {
            return asked;
        }
        Set<String> names = listed(before);
        if (names.contains("max_age")
                && (asked.duplicateWindow() == 0 || asked.name().startsWith("KV_"))) {
            // The default window depends on max_age, and so does the one that clients send for a bucket.
            names.add("duplicate_window");
        }
        if (names.contains("subject_delete_marker_ttl") && stored.allowMsgTtl()) {
            // Markers switch TTLs on for good.
            names.add("allow_msg_ttl");
        }
        return merge(StreamConfig.class, stored, asked, names, STREAM_TIES).toBuilder()
                .metadata(mergeMetadata(before, asked.metadata(), names))
                .build();
    }

    private static Set<String> listed(Map<String, String> metadata) {
        Set<String> names = new HashSet<>(WorkerSettings.managedFields(metadata.get(MANAGED_FIELDS_KEY)));
        for (Set<String> pair : PAIRS) {
            if (!Collections.disjoint(pair, names)) {
                names.addAll(pair);
            }
        }
        return names;
    }

    private static <T> T merge(Class<T> type, T stored, T asked, Set<String> names, List<Tie<T>> ties) {
        T merged = merge(type, stored, asked, names);
        Set<String> more = new HashSet<>(names);
        ties.stream()
                .filter(tie -> tie.broken.test(merged) && !tie.broken.test(asked))
                .forEach(tie -> more.addAll(tie.fields));
        return more.equals(names) ? merged : merge(type, stored, asked, more, ties);
    }

    private static <T> T merge(Class<T> type, T stored, T asked, Set<String> names) {
        ObjectNode merged = JetStreamJson.tree(asked).remove(names);
        merged.setAll(JetStreamJson.tree(stored).retain(names));
        return JetStreamJson.readOwn(JetStreamJson.write(merged), type);
    }

    private static Map<String, String> mergeMetadata(
            Map<String, String> stored, Map<String, String> asked, Set<String> names) {
        Map<String, String> merged = new HashMap<>(asked);
        merged.keySet().removeIf(key -> names.contains(isOwn(key) ? key : METADATA));
        stored.forEach((key, value) -> {
            if (isOwn(key) || names.contains(METADATA)) {
                merged.putIfAbsent(key, value);
            }
        });
        return merged;
    }

    /** An unchanged list passes, because earlier releases stored any value. */
    private static Optional<String> refusal(Class<?> type, Map<String, String> stored, Map<String, String> asked) {
        String list = asked.get(MANAGED_FIELDS_KEY);
        if (list == null || list.equals(stored.get(MANAGED_FIELDS_KEY))) {
            return Optional.empty();
        }
        List<String> fields = Arrays.stream(type.getRecordComponents())
                .map(field ->
                        field.getAccessor().getAnnotation(JsonProperty.class).value())
                .toList();
        return WorkerSettings.managedFields(list).stream()
                .filter(name -> !isOwn(name) && !fields.contains(name))
                .findFirst()
                .map(name -> MANAGED_FIELDS_KEY + " names \"" + name + "\", which is not a field of the configuration");
    }

    private static boolean isOwn(String key) {
        return key.startsWith(ConsumerFeatures.PREFIX);
    }
}
