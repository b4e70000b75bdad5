package io.penstock.jetstream.config;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.PersistMode;
import io.penstock.protocol.jetstream.Placement;
import io.penstock.protocol.jetstream.Republish;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.ServerNotes;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamConsumerLimits;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.protocol.text.StreamBirth;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** What a stream's configuration must obey by itself, and its defaults. */
public final class StreamConfigRules {
    public static final int MAX_NAME = 255;
    static final int MAX_DESCRIPTION = 4 << 10;
    static final int MAX_METADATA = 128 << 10;

    /** A restore adds these to the metadata. Short ones do not count, so a stream at the limit can be restored. */
    private static final Set<String> RESTORE_MARKS =
            Set.of(StreamBirth.KEY, RestoredStream.RESTORED_FROM, RestoredStream.AWAITS_RESTORE, "penstock.suspended");

    private static final int MAX_MARK_CHARS = 128;
    private static final int MAX_REPLICAS = 5;
    private static final long MIN_DURATION = 100_000_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final long DEFAULT_WINDOW = 120 * SECOND;
    private static final String LEVEL = ServerNotes.REQUIRED_LEVEL;

    private final JetStreamOptions options;
    private final JetStreamLimits limits;
    private final boolean pedantic;
    private final Function<String, StreamConfig> streams;

    /** For an account without other streams. */
    public StreamConfigRules(JetStreamOptions options, JetStreamLimits limits, boolean pedantic) {
        this(options, limits, pedantic, _ -> null);
    }

    /** @param streams the account's stream of a name, or null */
    public StreamConfigRules(
            JetStreamOptions options,
            JetStreamLimits limits,
            boolean pedantic,
            Function<String, StreamConfig> streams) {
        this.streams = streams;
        this.options = options;
        this.limits = limits;
        this.pedantic = pedantic;
    }

    /** A valid name of a stream or consumer. */
    public static boolean isName(String name) {
        if (name.isEmpty()) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            if (" \t\r\n\f.*>\\/".indexOf(name.charAt(i)) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static JsException invalid(String text) {
        return JsError.STREAM_INVALID_CONFIG.raise(text);
    }

    /**
     * The configuration as it will be stored.
     *
     * @throws JsException when it breaks a rule
     */
    public StreamConfig check(StreamConfig given) {
        return check(given, null, ListRules.REQUEST);
    }

    /** @param stored a configuration whose lists pass as they are, or null */
    public StreamConfig check(StreamConfig given, StreamConfig stored, ListRules lists) {
        checkTexts(given);
        lists.check(given, stored);

        StreamConfig.Builder b = given.toBuilder();
        replicas(given, b);
        b.maxMsgs(unlimited(given.maxMsgs(), "max_msgs"));
        b.maxMsgsPerSubject(unlimited(given.maxMsgsPerSubject(), "max_msgs_per_subject"));
        b.maxBytes(unlimited(given.maxBytes(), "max_bytes"));
        b.maxMsgSize((int) unlimited(given.maxMsgSize(), "max_msg_size"));
        b.maxConsumers((int) unlimited(given.maxConsumers(), "max_consumers"));
        if (given.consumerLimits() == null) {
            b.consumerLimits(new StreamConsumerLimits(0, 0));
        }
        if (given.placement() != null && given.placement().equals(new Placement("", List.of(), ""))) {
            b.placement(null);
        }
        // Without a destination these do nothing.
        if (given.subjectTransform() != null && given.subjectTransform().dest().isEmpty()) {
            b.subjectTransform(null);
        }
        if (given.republish() != null && given.republish().dest().isEmpty()) {
            b.republish(null);
        }
        durations(given, b);
        flags(given, b);
        schedules(given, b);
        persistMode(given, b);
        StreamConfig config = SourceRules.check(b.build(), streams, pedantic, lists);
        config = subjects(config, stored);
        if (!MqttStreams.RETAINED.equals(config.name()) && !MqttStreams.DEAD_LETTERS.equals(config.name())) {
            sizes(config);
        }
        transform(config);
        config = republish(config);
        return config.toBuilder().metadata(metadata(config)).build();
    }

    public static void checkName(String name) {
        if (!isName(name) && !MqttStreams.isMqtt(name)) {
            throw invalid("stream name is required and can not contain '.', '*', '>', '\\', '/'");
        }
    }

    private static void checkTexts(StreamConfig c) {
        checkName(c.name());
        if (c.name().getBytes(StandardCharsets.UTF_8).length > MAX_NAME) {
            throw invalid("stream name is too long, maximum allowed is " + MAX_NAME);
        }
        if (c.description().getBytes(StandardCharsets.UTF_8).length > MAX_DESCRIPTION) {
            throw invalid("stream description is too long, maximum allowed is " + MAX_DESCRIPTION);
        }
        Map<String, String> counted = new HashMap<>(c.metadata());
        counted.entrySet()
                .removeIf(
                        e -> RESTORE_MARKS.contains(e.getKey()) && e.getValue().length() <= MAX_MARK_CHARS);
        if (metadataSize(counted) > MAX_METADATA) {
            throw invalid("stream metadata exceeds maximum size of " + MAX_METADATA + " bytes");
        }
        if (c.placement() != null && !c.placement().preferred().isEmpty()) {
            throw invalid("preferred server not permitted in placement");
        }
    }

    static int metadataSize(Map<String, String> metadata) {
        int size = 0;
        for (Map.Entry<String, String> e : metadata.entrySet()) {
            size += e.getKey().getBytes(StandardCharsets.UTF_8).length
                    + e.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        return size;
    }

    private static void replicas(StreamConfig c, StreamConfig.Builder b) {
        if (c.numReplicas() > MAX_REPLICAS) {
            throw invalid("maximum replicas is " + MAX_REPLICAS);
        }
        if (c.numReplicas() < 0) {
            throw JsError.REPLICAS_COUNT_CANNOT_BE_NEGATIVE.raise();
        }
        b.numReplicas(Math.max(1, c.numReplicas()));
    }

    private long unlimited(long value, String field) {
        if (value < -1 && pedantic) {
            throw JsError.PEDANTIC.raise(field + " must be set to -1");
        }
        return value <= 0 ? -1 : value;
    }

    private void durations(StreamConfig c, StreamConfig.Builder b) {
        if (c.maxAge() < 0) {
            throw invalid("max age can not be negative");
        }
        if (c.maxAge() != 0 && c.maxAge() < MIN_DURATION) {
            throw invalid("max age needs to be >= 100ms");
        }
        long window = c.duplicateWindow();
        if (window == 0 && !copies(c)) {
            window = defaultWindow(c.maxAge());
        }
        if (window < 0) {
            throw invalid("duplicates window can not be negative");
        }
        if (c.maxAge() != 0 && window > c.maxAge()) {
            throw invalid("duplicates window can not be larger then max age");
        }
        if (options.duplicateWindow() > 0 && window > options.duplicateWindow()) {
            throw invalid("duplicates window can not be larger then server limit of "
                    + GoTime.formatDuration(options.duplicateWindow()));
        }
        if (window > 0 && window < MIN_DURATION) {
            throw invalid("duplicates window needs to be >= 100ms");
        }
        b.duplicateWindow(window);
    }

    private static boolean copies(StreamConfig c) {
        return c.mirror() != null || !c.sources().isEmpty();
    }

    private long defaultWindow(long maxAge) {
        long window = DEFAULT_WINDOW;
        if (options.duplicateWindow() > 0 && window > options.duplicateWindow()) {
            if (pedantic) {
                throw JsError.PEDANTIC.raise("duplicate window limits are higher than current limits");
            }
            window = options.duplicateWindow();
        }
        if (maxAge != 0 && maxAge < window) {
            if (pedantic) {
                throw JsError.PEDANTIC.raise("duplicate window cannot be bigger than max age");
            }
            window = maxAge;
        }
        return window;
    }

    private void flags(StreamConfig c, StreamConfig.Builder b) {

        if (c.denyPurge() && c.allowRollupHdrs()) {
            throw invalid("roll-ups require the purge permission");
        }
        if (c.allowMsgCounter()) {
            counter(c);
        }
        if (c.discardNewPerSubject()) {
            if (c.discard() != DiscardPolicy.NEW) {
                throw invalid("discard new per subject requires discard new policy to be set");
            }
            if (c.maxMsgsPerSubject() <= 0) {
                throw invalid("discard new per subject requires max msgs per subject > 0");
            }
        }
        long marker = c.subjectDeleteMarkerTtl();
        if (marker < 0) {
            throw invalid("subject delete marker TTL must not be negative");
        }
        if (marker > 0) {
            if (marker < SECOND) {
                throw invalid("subject delete marker TTL must be at least 1 second");
            }
            if (pedantic && !c.allowMsgTtl()) {
                throw invalid("subject delete marker cannot be set if message TTLs are disabled");
            }
            if (pedantic && !c.allowRollupHdrs()) {
                throw invalid("subject delete marker cannot be set if roll-ups are disabled");
            }
            b.allowMsgTtl(true);
            if (!c.allowRollupHdrs()) {
                b.allowRollupHdrs(true).denyPurge(false);
            }
        }
    }

    private static void counter(StreamConfig c) {
        if (c.discard() == DiscardPolicy.NEW) {
            throw invalid("counter stream cannot use discard new");
        }
        if (c.allowMsgTtl() || c.subjectDeleteMarkerTtl() >= SECOND) {
            throw invalid("counter stream cannot use message TTLs");
        }
        if (c.allowMsgSchedules()) {
            throw invalid("counter stream cannot use message schedules");
        }
        if (c.retention() != RetentionPolicy.LIMITS) {
            throw invalid("counter stream can only use limits retention");
        }
    }

    private void schedules(StreamConfig c, StreamConfig.Builder b) {
        if (!c.allowMsgSchedules()) {
            return;
        }
        if (c.discard() == DiscardPolicy.NEW) {
            throw invalid("message scheduling cannot use discard new");
        }
        if (!c.allowRollupHdrs()) {
            if (pedantic) {
                throw invalid("message scheduling cannot be set if roll-ups are disabled");
            }
            b.allowRollupHdrs(true).denyPurge(false);
        }
    }

    private static void persistMode(StreamConfig c, StreamConfig.Builder b) {
        if (c.persistMode() != PersistMode.ASYNC) {
            b.persistMode(null);
        } else if (c.storage() == StorageType.MEMORY) {
            throw invalid("async persist mode is only supported on file storage");
        } else if (c.numReplicas() > 1) {
            throw invalid("async persist mode is not supported on replicated streams");
        } else if (c.allowAtomic()) {
            throw invalid("async persist mode is not supported with atomic batch publish");
        }
    }

    private static StreamConfig subjects(StreamConfig c, StreamConfig stored) {
        if (c.subjects().isEmpty() && !copies(c) && !MqttStreams.isMqtt(c.name())) {
            return c.toBuilder().subjects(List.of(c.name())).build();
        }
        List<String> subjects = c.subjects().stream().map(Subjects::fromUtf8).toList();
        PatternSet.Pair overlap = stored != null && ListRules.keeps(c.subjects(), stored.subjects())
                ? null
                : new PatternSet(subjects.stream()
                                .filter(Subjects::isValidPattern)
                                .toList())
                        .firstOverlap();
        for (String subject : subjects) {
            if (!Subjects.isValidPattern(subject)) {
                throw invalid("invalid subject");
            }
            reserved(c, subject);
            if (overlap != null && subject.equals(overlap.first())) {
                throw invalid("subject \"" + Subjects.toUtf8(subject) + "\" overlaps with \""
                        + Subjects.toUtf8(overlap.second()) + "\"");
            }
        }
        return c;
    }

    private static void reserved(StreamConfig c, String subject) {
        if (c.noAck()) {
            return;
        }
        if (subject.equals(">")) {
            throw invalid("capturing all subjects requires no-ack to be true");
        }
        for (String space : List.of("$JS.>", "$JSC.>", "$NRG.>")) {
            if (Subjects.overlap(subject, space) && !Subjects.isSubset(subject, "$JS.EVENT.>")) {
                throw invalid("subjects that overlap with jetstream api require no-ack to be true");
            }
        }
        if (Subjects.overlap(subject, "$SYS.>") && !Subjects.isSubset(subject, "$SYS.ACCOUNT.>")) {
            throw invalid("subjects that overlap with system api require no-ack to be true");
        }
    }

    private void sizes(StreamConfig c) {
        if (limits == null) {
            return;
        }
        if (limits.maxBytesRequired() && c.maxBytes() <= 0) {
            throw JsError.STREAM_MAX_BYTES_REQUIRED.raise();
        }
        long largest =
                c.storage() == StorageType.MEMORY ? limits.memoryMaxStreamBytes() : limits.storageMaxStreamBytes();
        if (largest > 0 && c.maxBytes() > largest) {
            throw JsError.STREAM_MAX_STREAM_BYTES_EXCEEDED.raise();
        }
    }

    private static void transform(StreamConfig c) {
        SubjectTransformConfig t = c.subjectTransform();
        if (t == null) {
            return;
        }
        if (!t.src().isEmpty() && !Subjects.isValidPattern(Subjects.fromUtf8(t.src()))) {
            throw JsError.STREAM_TRANSFORM_INVALID_SOURCE.raise("invalid subject " + t.src());
        }
        try {
            SubjectTransform.of(t.src().isEmpty() ? ">" : Subjects.fromUtf8(t.src()), Subjects.fromUtf8(t.dest()));
        } catch (InvalidTransformException e) {
            throw JsError.STREAM_TRANSFORM_INVALID_DESTINATION.raise(e.getMessage());
        }
    }

    private StreamConfig republish(StreamConfig c) {
        Republish r = c.republish();
        if (r == null) {
            return c;
        }
        if (r.src().isEmpty() && pedantic) {
            throw JsError.PEDANTIC.raise("republish source can not be empty");
        }
        String source = r.src().isEmpty() ? ">" : r.src();
        String destination = r.dest();
        SubjectTransformConfig t = c.subjectTransform();
        if (destination.equals(">")
                && source.equals(">")
                && t != null
                && c.subjects().equals(List.of(t.src()))) {
            if (pedantic) {
                throw JsError.PEDANTIC.raise("implicit republish based on subject transform");
            }
            source = t.dest();
            destination = t.dest();
        }
        String wire = Subjects.fromUtf8(destination);
        if (Subjects.isValidPattern(wire)
                && c.subjects().stream().anyMatch(subject -> Subjects.overlap(wire, Subjects.fromUtf8(subject)))) {
            throw invalid("stream configuration for republish destination forms a cycle");
        }
        try {
            SubjectTransform.of(Subjects.fromUtf8(source), wire);
        } catch (InvalidTransformException e) {
            throw invalid("stream configuration for republish with transform from '" + source + "' to '" + destination
                    + "' not valid");
        }
        return c.toBuilder()
                .republish(new Republish(source, destination, r.headersOnly()))
                .build();
    }

    private static Map<String, String> metadata(StreamConfig c) {
        Map<String, String> metadata = withoutOurs(c.metadata());
        boolean ttl = c.allowMsgTtl() || c.subjectDeleteMarkerTtl() > 0;
        boolean second =
                c.allowMsgCounter() || c.allowMsgSchedules() || c.allowAtomic() || c.persistMode() == PersistMode.ASYNC;
        metadata.put(LEVEL, c.allowBatched() ? "4" : second ? "2" : ttl ? "1" : "0");
        return metadata;
    }

    static Map<String, String> withoutOurs(Map<String, String> given) {
        Map<String, String> metadata = new HashMap<>(given);
        metadata.remove("_nats.ver");
        metadata.remove("_nats.level");
        return metadata;
    }

    /**
     * The configuration a stream gets when {@code given} replaces {@code before}.
     *
     * @throws JsException when the change is not allowed
     */
    public StreamConfig checkUpdate(StreamConfig before, StreamConfig given) {
        // A promoted mirror gets the lists of its origin, which may come from an earlier release.
        boolean promotes = before.mirror() != null && given.mirror() == null;
        StreamConfig origin = promotes ? streams.apply(before.mirror().name()) : null;
        StreamConfig next =
                check(given, origin == null ? before : origin, promotes ? ListRules.BACKUP : ListRules.REQUEST);
        if (next.numReplicas() > 1 && options.clusterName().isEmpty()) {
            throw JsError.STREAM_REPLICAS_NOT_SUPPORTED.raise();
        }
        if (next.storage() != before.storage()) {
            throw invalid("stream configuration update can not change storage type");
        }
        if (next.mirror() != null) {
            stays(
                    StreamRole.of(before).isStandby(),
                    StreamRole.of(next).isStandby(),
                    "turn off " + Failover.KEY + ": delete the mirror");
        }
        if (next.retention() != before.retention()
                && !StreamRole.of(before).isStandby()
                && (before.retention() == RetentionPolicy.WORKQUEUE || next.retention() == RetentionPolicy.WORKQUEUE)) {
            throw invalid("stream configuration update can not change retention policy to/from workqueue");
        }
        stays(before.sealed(), next.sealed(), "unseal a sealed stream");
        stays(before.denyDelete(), next.denyDelete(), "cancel deny message deletes");
        stays(before.denyPurge(), next.denyPurge(), "cancel deny purge");
        if (next.mirror() != null && !next.mirror().equals(before.mirror())) {
            throw JsError.STREAM_MIRROR_NOT_UPDATABLE.raise();
        }
        assert StreamRole.of(before).canBecome(StreamRole.of(next));
        if (before.allowMsgTtl() && !next.allowMsgTtl()) {
            throw invalid("message TTL status can not be disabled");
        }
        if (next.allowMsgCounter() != before.allowMsgCounter()) {
            throw invalid("stream configuration update can not change message counter setting");
        }
        if (before.allowMsgSchedules() && !next.allowMsgSchedules()) {
            throw invalid("message schedules can not be disabled");
        }
        if (next.persistMode() != before.persistMode()) {
            throw invalid("stream configuration update can not change persist mode");
        }
        if (!next.sealed()) {
            return next;
        }
        return next.toBuilder()
                .maxAge(0)
                .discard(DiscardPolicy.NEW)
                .denyDelete(true)
                .denyPurge(true)
                .allowRollupHdrs(false)
                .build();
    }

    private static void stays(boolean before, boolean next, String what) {
        if (before && !next) {
            throw invalid("stream configuration update can not " + what);
        }
    }
}
