package io.penstock.jetstream.config;

import io.penstock.broker.Management;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.transport.Slice;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ExternalStream;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamConsumerSource;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** What a stream's mirror or sources must obey, in the order in which nats-server checks it. */
final class SourceRules {
    private static final String API = "$JS.API";

    /** The errors of a mirror, or those of a source. */
    private record Errors(
            JsError consumer, JsError twoFilters, JsError filter, JsError transform, JsError overlap, JsError size) {}

    private static final Errors MIRROR = new Errors(
            JsError.MIRROR_DURABLE_CONSUMER_CFG_INVALID,
            JsError.MIRROR_MULTIPLE_FILTERS_NOT_ALLOWED,
            JsError.MIRROR_INVALID_SUBJECT_FILTER,
            JsError.MIRROR_INVALID_TRANSFORM_DESTINATION,
            JsError.MIRROR_OVERLAPPING_SUBJECT_FILTERS,
            JsError.MIRROR_MAX_MESSAGE_SIZE_TOO_BIG);
    private static final Errors SOURCE = new Errors(
            JsError.SOURCE_DURABLE_CONSUMER_CFG_INVALID,
            JsError.SOURCE_MULTIPLE_FILTERS_NOT_ALLOWED,
            JsError.SOURCE_INVALID_SUBJECT_FILTER,
            JsError.SOURCE_INVALID_TRANSFORM_DESTINATION,
            JsError.SOURCE_OVERLAPPING_SUBJECT_FILTERS,
            JsError.SOURCE_MAX_MESSAGE_SIZE_TOO_BIG);

    /** Pairs of a deliver prefix and a subject of a local origin. */
    private static final int MAX_PREFIX_COMPARISONS = 100_000;

    private static final int MAX_TRANSFORMS_OF_STREAM = 4_096;

    private final StreamConfig config;
    private final Function<String, StreamConfig> streams;

    /** The local origins by name. */
    private final Map<String, StreamConfig> origins = new HashMap<>();

    private final List<ExternalStream> externals = new ArrayList<>();

    private SourceRules(StreamConfig config, Function<String, StreamConfig> streams) {
        this.config = config;
        this.streams = streams;
    }

    /**
     * The configuration with what a mirror takes over from its origin.
     *
     * @param streams the account's stream of a name, or null
     */
    static StreamConfig check(
            StreamConfig config, Function<String, StreamConfig> streams, boolean pedantic, ListRules lists) {
        if (config.mirror() == null && config.sources().isEmpty()) {
            return config;
        }
        SourceRules rules = new SourceRules(config, streams);
        StreamConfig checked = config.mirror() == null ? rules.sources() : rules.mirror(pedantic);
        rules.prefixes(lists == ListRules.KEPT ? Long.MAX_VALUE : MAX_PREFIX_COMPARISONS);
        if (SourceCycles.closedBy(config, streams)) {
            throw JsError.STREAM_INVALID_CONFIG.raise("detected cycle");
        }
        return checked;
    }

    private static void refuseIf(boolean broken, JsError error) {
        if (broken) {
            throw error.raise();
        }
    }

    private StreamConfig mirror(boolean pedantic) {
        StreamSource mirror = config.mirror();
        refuseIf(config.firstSeq() > 0, JsError.MIRROR_WITH_FIRST_SEQ);
        refuseIf(!config.subjects().isEmpty(), JsError.MIRROR_WITH_SUBJECTS);
        refuseIf(!config.sources().isEmpty(), JsError.MIRROR_WITH_SOURCES);
        refuseIf(config.allowMsgCounter(), JsError.MIRROR_WITH_COUNTERS);
        refuseIf(config.allowAtomic(), JsError.MIRROR_WITH_ATOMIC_PUBLISH);
        refuseIf(config.allowBatched(), JsError.MIRROR_WITH_BATCH_PUBLISH);
        refuseIf(config.allowMsgSchedules(), JsError.MIRROR_WITH_MSG_SCHEDULES);
        consumer(mirror, MIRROR);
        refuseIf(hasTwoFilters(mirror), MIRROR.twoFilters);
        if (config.subjectDeleteMarkerTtl() > 0) {
            throw JsError.STREAM_INVALID_CONFIG.raise("subject delete markers forbidden on mirrors");
        }
        transforms(mirror, MIRROR, filters -> filters.firstOverlap() != null);
        // The name becomes a token of the requests, so it is checked for an external origin too.
        refuseIf(!StreamConfigRules.isName(mirror.name()), JsError.MIRROR_INVALID_STREAM_NAME);
        if (StreamRole.of(config).isStandby()) {
            failover(mirror);
        }
        StreamConfig origin = origin(mirror, MIRROR);
        if (origin == null) {
            return config;
        }
        if (pedantic && config.mirrorDirect() != origin.allowDirect()) {
            throw JsError.PEDANTIC.raise("origin stream has direct get set, mirror has it disabled");
        }
        return config.toBuilder().mirrorDirect(origin.allowDirect()).build();
    }

    private void failover(StreamSource mirror) {
        if (mirror.external() != null
                || mirror.consumer() != null
                || !mirror.filterSubject().isEmpty()
                || !mirror.subjectTransforms().isEmpty()
                || config.subjectTransform() != null
                || mirror.optStartSeq() > 0
                || mirror.optStartTime() != null) {
            throw JsError.STREAM_INVALID_CONFIG.raise("a failover mirror copies a whole stream of its account:"
                    + " it can not have a filter, transform, start, consumer or external origin");
        }
        if (config.retention() != RetentionPolicy.LIMITS) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "a failover mirror needs limits retention: it gets its origin's when it is promoted");
        }
    }

    private StreamConfig sources() {
        refuseIf(config.allowMsgSchedules(), JsError.SOURCE_WITH_MSG_SCHEDULES);
        if (config.sources().size() > SourcePositions.MAX_SOURCES) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "too many sources, maximum allowed is " + SourcePositions.MAX_SOURCES);
        }
        if (config.sources().stream()
                        .mapToInt(source -> source.subjectTransforms().size())
                        .sum()
                > MAX_TRANSFORMS_OF_STREAM) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "too many subject transforms, maximum allowed for all sources is " + MAX_TRANSFORMS_OF_STREAM);
        }
        Set<String> keys = new HashSet<>();
        Set<String> consumers = new HashSet<>();
        for (StreamSource source : config.sources()) {
            refuseIf(!StreamConfigRules.isName(source.name()), JsError.SOURCE_INVALID_STREAM_NAME);
            String key = Source.keyOf(source);
            refuseIf(!keys.add(key), JsError.SOURCE_DUPLICATE_DETECTED);
            refuseIf(hasTwoFilters(source), SOURCE.twoFilters);
            transforms(source, SOURCE, PatternSet::hasSubset);
            consumer(source, SOURCE);
            refuseIf(
                    source.consumer() != null && !consumers.add(key.substring(0, key.indexOf(' '))),
                    JsError.SOURCE_DURABLE_CONSUMER_DUPLICATE_DETECTED);
            origin(source, SOURCE);
        }
        return config;
    }

    private static boolean hasTwoFilters(StreamSource source) {
        return !source.filterSubject().isEmpty() && !source.subjectTransforms().isEmpty();
    }

    private static void consumer(StreamSource source, Errors errors) {
        StreamConsumerSource consumer = source.consumer();
        refuseIf(
                consumer != null
                        && (!StreamConfigRules.isName(consumer.name())
                                || !isLiteral(consumer.deliverSubject())
                                || source.optStartSeq() != 0
                                || source.optStartTime() != null
                                || !source.filterSubject().isEmpty()),
                errors.consumer);
    }

    private static boolean isLiteral(String subject) {
        return Subjects.isValidLiteral(Subjects.fromUtf8(subject));
    }

    private static void transforms(StreamSource source, Errors errors, Predicate<PatternSet> collide) {
        filter(source.filterSubject(), errors);
        List<String> filters = new ArrayList<>();
        for (SubjectTransformConfig transform : source.subjectTransforms()) {
            filters.add(filter(transform.src(), errors));
            try {
                if (!transform.dest().isEmpty()) {
                    SubjectTransform.of(filters.getLast(), Subjects.fromUtf8(transform.dest()));
                }
            } catch (InvalidTransformException e) {
                throw errors.transform.raise(e.getMessage());
            }
        }
        refuseIf(collide.test(new PatternSet(filters)), errors.overlap);
    }

    private static String filter(String given, Errors errors) {
        String filter = Subjects.fromUtf8(Source.orAll(given));
        if (!Subjects.isValidPattern(filter)) {
            throw errors.filter.raise("invalid subject " + given);
        }
        return filter;
    }

    /** Checks a source against its origin and answers that; null when it is external or missing. */
    private StreamConfig origin(StreamSource source, Errors errors) {
        if (source.external() != null) {
            externals.add(source.external());
            return null;
        }
        StreamConfig origin = streams.apply(source.name());
        if (origin != null) {
            origins.put(source.name(), origin);
            refuseIf(config.maxMsgSize() > 0 && config.maxMsgSize() < origin.maxMsgSize(), errors.size);
        }
        return origin;
    }

    /** The subjects of local origins that could overlap with a prefixed copy of themselves. */
    private Set<String> originSubjects(int prefixes, long maxComparisons) {
        long subjects = origins.values().stream()
                .mapToLong(origin -> origin.subjects().size())
                .sum();
        Set<String> found = new TreeSet<>();
        if (subjects <= maxComparisons) {
            origins.values()
                    .forEach(origin -> origin.subjects().stream()
                            .filter(Subjects::endsInFullWildcard)
                            .forEach(found::add));
        }
        if (Math.max(subjects, (long) prefixes * found.size()) > maxComparisons) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "too many pairs of a deliver prefix and a subject of a local origin, maximum allowed is "
                            + MAX_PREFIX_COMPARISONS);
        }
        return found;
    }

    private void prefixes(long maxComparisons) {
        List<String> delivers = externals.stream()
                .map(ExternalStream::deliver)
                .filter(p -> !p.isEmpty())
                .distinct()
                .toList();
        Set<String> originSubjects = delivers.isEmpty() ? Set.of() : originSubjects(delivers.size(), maxComparisons);
        for (String deliver : delivers) {
            if (!isLiteral(deliver)) {
                throw JsError.STREAM_INVALID_EXTERNAL_DELIVERY_SUBJ.raise(deliver);
            }
            for (String subject : originSubjects) {
                if (Subjects.overlap(subject, deliver + "." + subject)) {
                    throw JsError.STREAM_EXTERNAL_DEL_PREFIX_OVERLAPS.raise(deliver, subject);
                }
            }
        }
        for (ExternalStream external : externals) {
            if (!external.api().isEmpty() && !isLiteral(external.api())) {
                throw JsError.STREAM_INVALID_CONFIG.raise("stream external api prefix \"" + external.api()
                        + "\" must be a valid subject without wildcards");
            }
            if (isReserved(external.api())) {
                throw JsError.STREAM_INVALID_CONFIG.raise(
                        "stream external api prefix \"" + external.api() + "\" is reserved");
            }
            if (external.api().equals(API)) {
                throw JsError.STREAM_EXTERNAL_API_OVERLAP.raise(API, API);
            }
        }
    }

    /** The server sends its own requests to this prefix, so it must not be the start of an ack or of another request. */
    private static boolean isReserved(String api) {
        Slice prefix = new Slice();
        prefix.set((api + ".").getBytes(StandardCharsets.UTF_8));
        return Management.isInbox(api + ".")
                || AuthorityRules.isAck(prefix)
                || (AuthorityRules.isService(prefix) && !api.matches("\\$JS\\.(API|[^.]+\\.API|API\\.[^.]+)"));
    }
}
