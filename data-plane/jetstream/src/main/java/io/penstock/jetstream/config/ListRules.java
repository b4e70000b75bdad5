package io.penstock.jetstream.config;

import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.WildcardLayout;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.Placement;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Bounds the lists and patterns of a request, so that a loop can check them in one turn. A list passes if the
 * configuration already has its entries, because earlier releases stored longer ones. Applying the log checks none of this.
 */
public enum ListRules {
    REQUEST(1),

    /**
     * A backup that a tenant of the service brings. It may come from an earlier release, or be made up. Only the lists that
     * every replica indexes in one turn, or that later requests search, keep a bound.
     */
    BACKUP(4),

    /** What the service has kept or the operator brings has no bound, because it must open whatever release stored it. */
    KEPT(Integer.MAX_VALUE);

    public static final int PATTERN_BYTES = 4_096;
    public static final int PATTERN_TOKENS = 128;
    public static final int LIST_TOKENS = 100_000;

    /** Different {@link WildcardLayout}s in one list. Comparing patterns takes linear time only with a bound on these. */
    public static final int LAYOUTS = 32;

    /** So many metadata keys with the server's prefixes do not count. */
    private static final int OWN_KEYS = 64;

    private final long factor;

    ListRules(int factor) {
        this.factor = factor;
    }

    /** The bound on a configuration's JSON. */
    public long maxBytes() {
        return factor * JetStreamJson.MAX_REQUEST_BYTES;
    }

    /** A new count of the positions of wildcards that a stream's consumers have together. */
    public LayoutBound layoutsOfConsumers() {
        return new LayoutBound(factor * LayoutBound.MOST);
    }

    /** Whether a list has only entries of a stored one, each once and in any order. It then needs no checks. */
    static boolean keeps(List<?> list, List<?> stored) {
        if (list.size() > stored.size()) {
            return false;
        }
        Set<?> unused = new HashSet<>(stored);
        return list.equals(stored) || list.stream().allMatch(unused::remove);
    }

    /** @param stored null for a new consumer */
    void check(ConsumerConfig config, ConsumerConfig stored) {
        Function<ConsumerConfig, List<String>> filters =
                c -> c.filterSubject().isEmpty() ? c.filterSubjects() : List.of(c.filterSubject());
        refuseConsumer(patterns(ListBound.FILTER_SUBJECTS, changed(config, stored, filters)));
        refuseConsumer(subjects(changed(config, stored, c -> List.of(c.deliverSubject()))));
        refuseConsumer(count(
                ListBound.BACKOFF,
                changed(config, stored, ConsumerConfig::backoff).size()));
        refuseConsumer(count(
                ListBound.PRIORITY_GROUPS,
                changed(config, stored, ConsumerConfig::priorityGroups).size()));
        refuseConsumer(metadata(config.metadata(), stored == null ? Map.of() : stored.metadata()));
    }

    /** @param stored null for a new stream */
    void check(StreamConfig config, StreamConfig stored) {
        refuse(patterns(ListBound.SUBJECTS, changed(config, stored, StreamConfig::subjects)));
        refuse(subjects(changed(config, stored, ListRules::mappings)));
        refuse(count(ListBound.TAGS, changed(config, stored, ListRules::tags).size()));
        refuse(metadata(config.metadata(), stored == null ? Map.of() : stored.metadata()));
        Set<String> had = new HashSet<>();
        origins(stored).forEach(source -> had.add(Source.keyOf(source)));
        for (StreamSource source : origins(config)) {
            if (!had.contains(Source.keyOf(source))) {
                // Each filter becomes one of a consumer on the origin.
                refuse(patterns(
                        ListBound.TRANSFORMS,
                        source.subjectTransforms().stream()
                                .map(SubjectTransformConfig::src)
                                .toList()));
                refuse(subjects(source.subjectTransforms().stream()
                        .map(SubjectTransformConfig::dest)
                        .toList()));
                refuse(subjects(List.of(source.filterSubject())));
            }
        }
    }

    /** For a request to step down. */
    public static void checkTags(Placement placement) {
        refuse(REQUEST.count(
                ListBound.TAGS, placement == null ? 0 : placement.tags().size()));
    }

    private static void refuseConsumer(String refusal) {
        if (refusal != null) {
            throw JsError.CONSUMER_CREATE.raise(refusal);
        }
    }

    private static void refuse(String refusal) {
        if (refusal != null) {
            throw JsError.STREAM_INVALID_CONFIG.raise(refusal);
        }
    }

    private static <C, T> List<T> changed(C config, C stored, Function<C, List<T>> field) {
        List<T> list = field.apply(config);
        return stored != null && keeps(list, field.apply(stored)) ? List.of() : list;
    }

    private static List<StreamSource> origins(StreamConfig config) {
        if (config == null) {
            return List.of();
        }
        return config.mirror() == null ? config.sources() : List.of(config.mirror());
    }

    private static List<String> tags(StreamConfig config) {
        Placement placement = config.placement();
        return placement == null ? List.of() : placement.tags();
    }

    private static List<String> mappings(StreamConfig config) {
        List<String> patterns = new ArrayList<>();
        if (config.subjectTransform() != null) {
            patterns.addAll(List.of(
                    config.subjectTransform().src(), config.subjectTransform().dest()));
        }
        if (config.republish() != null) {
            patterns.addAll(List.of(config.republish().src(), config.republish().dest()));
        }
        return patterns;
    }

    private String metadata(Map<String, String> asked, Map<String, String> stored) {
        long keys = asked.size() - ownKeys(asked);
        return keys <= stored.size() - ownKeys(stored) ? null : count(ListBound.METADATA, (int) keys);
    }

    private static long ownKeys(Map<String, String> metadata) {
        return metadata.keySet().stream()
                .filter(key -> key.startsWith("_nats.") || key.startsWith("penstock."))
                .limit(OWN_KEYS)
                .count();
    }

    /** Why a list has too many entries; null if it has not. */
    private String count(ListBound bound, int entries) {
        boolean onlyStored = bound == ListBound.BACKOFF || bound == ListBound.METADATA;
        return onlyStored && this != REQUEST ? null : beyond(entries, bound.most(), "too many " + bound.noun());
    }

    /** Why a list of patterns is too large; null if it is not. */
    public String patterns(ListBound bound, List<String> patterns) {
        String refusal = count(bound, patterns.size());
        refusal = refusal != null ? refusal : subjects(patterns);
        if (refusal != null || patterns.size() <= LAYOUTS) {
            return refusal;
        }
        Set<WildcardLayout> layouts = new HashSet<>();
        patterns.forEach(pattern -> layouts.add(WildcardLayout.of(pattern)));
        return beyond(layouts.size(), LAYOUTS, "too many different positions of wildcards in " + bound.noun());
    }

    private String subjects(List<String> patterns) {
        int bytes = 0;
        int most = 0;
        int all = 0;
        for (String pattern : patterns) {
            int tokens = 1;
            for (int dot = pattern.indexOf('.'); dot >= 0; dot = pattern.indexOf('.', dot + 1)) {
                tokens++;
            }
            bytes = Math.max(bytes, Subjects.fromUtf8(pattern).length());
            most = Math.max(most, tokens);
            all += tokens;
        }
        String refusal = beyond(bytes, PATTERN_BYTES, "too many bytes in a subject");
        refusal = refusal != null ? refusal : beyond(most, PATTERN_TOKENS, "too many tokens in a subject");
        return refusal != null ? refusal : beyond(all, LIST_TOKENS, "too many tokens in a list of subjects");
    }

    private String beyond(int amount, int most, String what) {
        return amount > most * factor ? what + ", maximum allowed is " + most * factor : null;
    }
}
