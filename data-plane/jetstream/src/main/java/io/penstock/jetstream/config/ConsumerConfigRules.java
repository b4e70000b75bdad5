package io.penstock.jetstream.config;

import io.penstock.broker.Management;
import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.PriorityPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What a consumer's configuration must obey with regard to its stream's configuration, and its defaults. */
public final class ConsumerConfigRules {
    private static final long SECOND = 1_000_000_000L;

    /** The default inactive threshold of an ephemeral consumer. */
    public static final long EPHEMERAL_THRESHOLD = 5 * SECOND;

    private static final long DEFAULT_ACK_WAIT = 30 * SECOND;
    private static final int DEFAULT_MAX_WAITING = 512;
    private static final int DEFAULT_MAX_ACK_PENDING = 1_000;
    private static final long DEFAULT_PRIORITY_TIMEOUT = 120 * SECOND;
    private static final Pattern GROUP_NAME = Pattern.compile("[a-zA-Z0-9/_=-]{1,16}");

    private final JetStreamOptions options;
    private final JetStreamLimits account;
    private final JetStreamLimits limits;
    private final StreamConfig stream;
    private final boolean pedantic;

    /** @param limits the consumer's tier of the account's limits */
    public ConsumerConfigRules(
            JetStreamOptions options,
            JetStreamLimits account,
            JetStreamLimits limits,
            StreamConfig stream,
            boolean pedantic) {
        this.options = options;
        this.account = account;
        this.limits = limits;
        this.stream = stream;
        this.pedantic = pedantic;
    }

    /**
     * The configuration as it will be stored.
     *
     * @param stored the consumer's present configuration, or null
     * @throws JsException when it breaks a rule
     */
    public ConsumerConfig check(ConsumerConfig given, ConsumerConfig stored, ListRules lists) {
        lists.check(given, stored);
        ConsumerConfig config = defaults(withOneStart(given));
        names(config);
        replicas(config);
        waits(config);
        if (config.description().getBytes(StandardCharsets.UTF_8).length > StreamConfigRules.MAX_DESCRIPTION) {
            throw JsError.CONSUMER_DESCRIPTION_TOO_LONG.raise(StreamConfigRules.MAX_DESCRIPTION);
        }
        if (config.deliverSubject().isEmpty()) {
            pull(config);
        } else {
            push(config);
        }
        ackPending(config);
        direct(config);
        filters(config, stored);
        start(config);
        rest(config);
        Map<String, String> metadata = StreamConfigRules.withoutOurs(config.metadata());
        return ConsumerRules.withRequiredLevel(
                config.toBuilder().metadata(metadata).build());
    }

    /**
     * nats.js and nats.py leave the start time in when they create an ordered consumer again behind its last message. They ask
     * for sequence 1 if they have had none, and then the time still holds.
     */
    private static ConsumerConfig withOneStart(ConsumerConfig c) {
        if (!ConsumerRules.isOrderedReader(c)
                || c.deliverPolicy() != DeliverPolicy.BY_START_SEQUENCE
                || c.optStartSeq() == 0
                || c.optStartTime() == null) {
            return c;
        }
        return c.optStartSeq() == 1
                ? c.toBuilder()
                        .deliverPolicy(DeliverPolicy.BY_START_TIME)
                        .optStartSeq(0)
                        .build()
                : c.toBuilder().optStartTime(null).build();
    }

    private ConsumerConfig defaults(ConsumerConfig c) {
        ConsumerConfig.Builder b = c.toBuilder();
        b.maxDeliver((int) atLeast(c.maxDeliver() == 0 ? -1 : c.maxDeliver(), -1, "max_deliver must be set to -1"));
        long maxWaiting = atLeast(c.maxWaiting(), 0, "max_waiting must not be negative");
        long maxAckPending = atLeast(c.maxAckPending(), -1, "max_ack_pending must be set to -1");
        long maxBatch = atLeast(c.maxBatch(), 0, "max_batch must not be negative");
        b.maxExpires(atLeast(c.maxExpires(), 0, "max_expires must not be negative"));
        b.maxBytes((int) atLeast(c.maxBytes(), 0, "max_bytes must not be negative"));
        b.idleHeartbeat(atLeast(c.idleHeartbeat(), 0, "idle_heartbeat must not be negative"));
        long threshold = atLeast(c.inactiveThreshold(), 0, "inactive_threshold must not be negative");
        b.priorityTimeout(atLeast(c.priorityTimeout(), 0, "priority_timeout must not be negative"));
        boolean pull = c.deliverSubject().isEmpty();
        if (pull && maxWaiting == 0) {
            maxWaiting = DEFAULT_MAX_WAITING;
        }
        if (c.ackWait() == 0 && (c.ackPolicy() == AckPolicy.EXPLICIT || c.ackPolicy() == AckPolicy.ALL)) {
            b.ackWait(DEFAULT_ACK_WAIT);
        }
        if (!c.backoff().isEmpty()) {
            if (pedantic && c.ackWait() != c.backoff().getFirst()) {
                throw JsError.PEDANTIC.raise("first backoff value has to equal batch AckWait");
            }
            b.ackWait(c.backoff().getFirst());
        }
        if (pull && maxBatch == 0 && options.maxRequestBatch() > 0) {
            if (pedantic) {
                throw JsError.PEDANTIC.raise("max_request_batch must be set if it's JetStream limits are set");
            }
            maxBatch = options.maxRequestBatch();
        }
        if (threshold == 0
                && stream.consumerLimits() != null
                && stream.consumerLimits().inactiveThreshold() > 0) {
            if (pedantic) {
                throw JsError.PEDANTIC.raise("inactive_threshold must be set if it's configured in stream limits");
            }
            threshold = stream.consumerLimits().inactiveThreshold();
        }
        if (threshold == 0 && c.durableName().isEmpty()) {
            threshold = EPHEMERAL_THRESHOLD;
        }
        b.maxWaiting((int) maxWaiting).maxBatch((int) maxBatch).inactiveThreshold(threshold);
        b.maxAckPending((int) ackPendingDefault(c, maxAckPending));
        if (c.priorityPolicy() == PriorityPolicy.NONE) {
            b.priorityPolicy(null);
        }
        if (c.priorityPolicy() == PriorityPolicy.PINNED_CLIENT && c.priorityTimeout() <= 0) {
            b.priorityTimeout(DEFAULT_PRIORITY_TIMEOUT);
        }
        if (c.ackPolicy() == AckPolicy.FLOW_CONTROL && !pedantic) {
            b.flowControl(true).idleHeartbeat(c.idleHeartbeat() > 0 ? c.idleHeartbeat() : SECOND);
        }
        if (GoTime.ZERO.equals(c.pauseUntil())) {
            b.pauseUntil(null);
        }
        return b.build();
    }

    private long ackPendingDefault(ConsumerConfig c, long given) {
        if (given != 0) {
            return given;
        }
        int streamLimit =
                stream.consumerLimits() == null ? 0 : stream.consumerLimits().maxAckPending();
        if (streamLimit != 0) {
            if (pedantic && streamLimit > 0) {
                throw JsError.PEDANTIC.raise("max_ack_pending must be set if it's configured in stream limits");
            }
            return Math.max(-1, streamLimit);
        }
        if (c.ackPolicy() == AckPolicy.NONE) {
            return 0;
        }
        long value = DEFAULT_MAX_ACK_PENDING;
        if (options.maxAckPending() > 0) {
            value = Math.min(value, options.maxAckPending());
        }
        if (limits != null && limits.maxAckPending() > 0) {
            value = Math.min(value, limits.maxAckPending());
        }
        return value;
    }

    private long atLeast(long value, long least, String complaint) {
        if (value >= least) {
            return value;
        }
        if (pedantic) {
            throw JsError.PEDANTIC.raise(complaint);
        }
        return least;
    }

    private static void names(ConsumerConfig c) {
        if (!c.name().isEmpty() && !StreamConfigRules.isName(c.name())) {
            throw JsError.STREAM_INVALID_CONFIG.raise("consumer name can not contain '.', '*', '>', '\\', '/'");
        }
        if (!c.durableName().isEmpty() && !StreamConfigRules.isName(c.durableName())) {
            throw JsError.STREAM_INVALID_CONFIG.raise("consumer durable name can not contain '.', '*', '>', '\\', '/'");
        }
    }

    private void replicas(ConsumerConfig c) {
        if (c.numReplicas() > stream.numReplicas()) {
            ApiError error = JsError.CONSUMER_REPLICAS_EXCEEDS_STREAM.of();
            String most = account.managed() ? ": num_replicas can be at most " + stream.numReplicas() : "";
            throw new JsException(new ApiError(error.code(), error.errCode(), error.description() + most));
        }
        if (c.numReplicas() < 0) {
            throw JsError.REPLICAS_COUNT_CANNOT_BE_NEGATIVE.raise();
        }
        // A client cannot know that its stream was raised. The consumer's state is on all of the stream's replicas.
        if (stream.retention() != RetentionPolicy.LIMITS
                && !account.raisesReplicas()
                && c.numReplicas() != 0
                && c.numReplicas() != stream.numReplicas()) {
            throw JsError.CONSUMER_REPLICAS_SHOULD_MATCH_STREAM.raise();
        }
    }

    private static void waits(ConsumerConfig c) {
        if (c.backoff().stream().anyMatch(b -> b < 0)) {
            throw JsError.CONSUMER_BACK_OFF_NEGATIVE.raise();
        }
        if (c.ackWait() < 0) {
            throw JsError.CONSUMER_ACK_WAIT_NEGATIVE.raise();
        }
        if (c.ackPolicy() == AckPolicy.FLOW_CONTROL) {
            flowControlAcks(c);
        }
        if (!c.backoff().isEmpty() && c.maxDeliver() != -1 && c.backoff().size() > c.maxDeliver()) {
            throw JsError.CONSUMER_MAX_DELIVER_BACKOFF.raise();
        }
    }

    private static void flowControlAcks(ConsumerConfig c) {
        if (c.deliverSubject().isEmpty()) {
            throw JsError.CONSUMER_ACK_FC_REQUIRES_PUSH.raise();
        }
        if (!c.flowControl()) {
            throw JsError.CONSUMER_ACK_FC_REQUIRES_FC.raise();
        }
        if (c.idleHeartbeat() < SECOND || c.idleHeartbeat() > 60 * SECOND) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "flow control ack policy heartbeat needs to be between 1s and 1m0s");
        }
        if (c.maxAckPending() <= 0) {
            throw JsError.CONSUMER_ACK_FC_REQUIRES_MAX_ACK_PENDING.raise();
        }
        if (c.ackWait() != 0 || !c.backoff().isEmpty()) {
            throw JsError.CONSUMER_ACK_FC_REQUIRES_NO_ACK_WAIT.raise();
        }
        if (c.maxDeliver() > 0) {
            throw JsError.CONSUMER_ACK_FC_REQUIRES_NO_MAX_DELIVER.raise();
        }
    }

    private void push(ConsumerConfig c) {
        String subject = Subjects.fromUtf8(c.deliverSubject());
        if (Subjects.hasWildcard(subject)) {
            throw JsError.CONSUMER_DELIVER_TO_WILDCARDS.raise();
        }
        if (!Subjects.isValidLiteral(subject) || isReserved(subject)) {
            throw JsError.CONSUMER_INVALID_DELIVER_SUBJECT.raise();
        }
        for (String own : stream.subjects()) {
            if (Subjects.matches(Subjects.fromUtf8(own), subject)) {
                throw JsError.CONSUMER_DELIVER_CYCLE.raise();
            }
        }
        if (c.maxWaiting() != 0) {
            throw JsError.CONSUMER_PUSH_MAX_WAITING.raise();
        }
        if (c.maxAckPending() > 0 && c.ackPolicy() == AckPolicy.NONE) {
            throw JsError.CONSUMER_MAX_PENDING_ACK_POLICY_REQUIRED.raise();
        }
        if (c.idleHeartbeat() > 0 && c.idleHeartbeat() < 100_000_000L) {
            throw JsError.CONSUMER_SMALL_HEARTBEAT.raise();
        }
    }

    private static boolean isReserved(String subject) {
        return List.of("$JS.API.", "$JS.ACK.", "$JS.FC.", "$JSC.", "$NRG.", "$SYS.", Management.INBOX_PREFIX).stream()
                .anyMatch(subject::startsWith);
    }

    private void pull(ConsumerConfig c) {
        if (c.ackPolicy() == AckPolicy.NONE && stream.retention() == RetentionPolicy.WORKQUEUE) {
            throw JsError.CONSUMER_PULL_REQUIRES_ACK.raise();
        }
        if (c.rateLimitBps() > 0) {
            throw JsError.CONSUMER_PULL_WITH_RATE_LIMIT.raise();
        }
        if (c.idleHeartbeat() > 0) {
            throw JsError.CONSUMER_HB_REQUIRES_PUSH.raise();
        }
        if (c.flowControl()) {
            throw JsError.CONSUMER_FC_REQUIRES_PUSH.raise();
        }
        if (c.maxExpires() != 0 && c.maxExpires() < 1_000_000L) {
            throw JsError.CONSUMER_MAX_REQUEST_EXPIRES_TOO_SMALL.raise();
        }
        if (options.maxRequestBatch() > 0 && c.maxBatch() > options.maxRequestBatch()) {
            throw JsError.CONSUMER_MAX_REQUEST_BATCH_EXCEEDED.raise(options.maxRequestBatch());
        }
    }

    private void ackPending(ConsumerConfig c) {
        atMost(c.maxAckPending(), options.maxAckPending());
        // A connector computes its room from the configuration, so that must show the real window.
        if (limits != null && (!account.bindsUse() || ConnectorSubjects.isConsumer(c.durableName()))) {
            atMost(c.maxAckPending(), limits.maxAckPending());
        }
        if (stream.consumerLimits() != null) {
            atMost(c.maxAckPending(), stream.consumerLimits().maxAckPending());
            long threshold = stream.consumerLimits().inactiveThreshold();
            if (threshold > 0 && c.inactiveThreshold() > threshold) {
                throw JsError.CONSUMER_INACTIVE_THRESHOLD_EXCESS.raise(GoTime.formatDuration(threshold));
            }
        }
    }

    private static void atMost(int value, long limit) {
        if (limit > 0 && value > limit) {
            throw JsError.CONSUMER_MAX_PENDING_ACK_EXCESS.raise(limit);
        }
    }

    private static void direct(ConsumerConfig c) {
        if (!c.direct()) {
            return;
        }
        if (c.deliverSubject().isEmpty()) {
            throw JsError.CONSUMER_DIRECT_REQUIRES_PUSH.raise();
        }
        if (!c.durableName().isEmpty()) {
            throw JsError.CONSUMER_DIRECT_REQUIRES_EPHEMERAL.raise();
        }
    }

    private static void filters(ConsumerConfig c, ConsumerConfig stored) {
        if (!c.filterSubject().isEmpty() && !c.filterSubjects().isEmpty()) {
            throw JsError.CONSUMER_DUPLICATE_FILTER_SUBJECTS.raise();
        }
        if (!c.filterSubject().isEmpty() && !Subjects.isValidPattern(Subjects.fromUtf8(c.filterSubject()))) {
            throw JsError.STREAM_INVALID_CONFIG.raise("invalid subject");
        }
        if (c.filterSubjects().contains("")) {
            throw JsError.CONSUMER_EMPTY_FILTER.raise();
        }
        if (stored != null && ListRules.keeps(c.filterSubjects(), stored.filterSubjects())) {
            return;
        }
        List<String> filters =
                c.filterSubjects().stream().map(Subjects::fromUtf8).toList();
        for (String filter : filters) {
            if (!Subjects.isValidPattern(filter)) {
                throw JsError.STREAM_INVALID_CONFIG.raise("invalid subject");
            }
        }
        if (new PatternSet(filters).hasSubset()) {
            throw JsError.CONSUMER_OVERLAPPING_SUBJECT_FILTERS.raise();
        }
    }

    private static void start(ConsumerConfig c) {
        boolean sequence = c.optStartSeq() != 0;
        boolean time = c.optStartTime() != null;
        String policy = c.deliverPolicy().wire().replace('_', ' ');
        switch (c.deliverPolicy()) {
            case BY_START_SEQUENCE -> {
                if (!sequence) {
                    throw policy(policy, "start sequence", " is not set");
                }
                if (time) {
                    throw policy(policy, "start time", " is also set");
                }
            }
            case BY_START_TIME -> {
                if (!time) {
                    throw policy(policy, "start time", " is not set");
                }
                if (sequence) {
                    throw policy(policy, "start start sequence", " is also set");
                }
            }
            case ALL, LAST, NEW, LAST_PER_SUBJECT -> {
                if (sequence) {
                    throw policy(policy, "start sequence", " is also set");
                }
                if (time) {
                    throw policy(policy, "start time", " is also set");
                }
            }
        }
        if (c.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT
                && c.filterSubject().isEmpty()
                && c.filterSubjects().isEmpty()) {
            throw policy(policy, "filter subject", " is not set");
        }
    }

    private static JsException policy(String policy, String what, String how) {
        return JsError.CONSUMER_INVALID_POLICY.raise(
                "consumer delivery policy is deliver " + policy + ", but optional " + what + how);
    }

    private static void rest(ConsumerConfig c) {
        sampling(c.sampleFreq());
        if (c.flowControl() && c.idleHeartbeat() == 0) {
            throw JsError.CONSUMER_WITH_FLOW_CONTROL_NEEDS_HEARTBEATS.raise();
        }
        if (!c.durableName().isEmpty() && !c.name().isEmpty() && !c.name().equals(c.durableName())) {
            throw JsError.CONSUMER_CREATE_DURABLE_AND_NAME_MISMATCH.raise();
        }
        if (StreamConfigRules.metadataSize(c.metadata()) > StreamConfigRules.MAX_METADATA) {
            throw JsError.CONSUMER_METADATA_LENGTH.raise(StreamConfigRules.MAX_METADATA / 1024 + "KB");
        }
        if (c.priorityPolicy() != null) {
            if (!c.deliverSubject().isEmpty()) {
                throw JsError.CONSUMER_PUSH_WITH_PRIORITY_GROUP.raise();
            }
            if (c.priorityGroups().isEmpty()) {
                throw JsError.CONSUMER_PRIORITY_POLICY_WITHOUT_GROUP.raise();
            }
            for (String group : c.priorityGroups()) {
                if (group.isEmpty()) {
                    throw JsError.CONSUMER_EMPTY_GROUP_NAME.raise();
                }
                checkGroupName(group);
            }
            return;
        }
        if (!c.priorityGroups().isEmpty()) {
            throw JsError.CONSUMER_PRIORITY_GROUP_WITH_POLICY_NONE.raise();
        }
        if (c.priorityTimeout() > 0) {
            throw JsError.CONSUMER_PINNED_TTL_WITHOUT_PRIORITY_POLICY_NONE.raise();
        }
    }

    public static void checkGroupName(String group) {
        if (!GROUP_NAME.matcher(group).matches()) {
            throw JsError.CONSUMER_INVALID_GROUP_NAME.raise();
        }
    }

    /**
     * Checks the {@code penstock.} metadata of a request. That of a backup is not checked, as it may be older than these rules.
     *
     * @param existing the consumer's present configuration, or null
     */
    public void checkMetadata(ConsumerConfig config, ConsumerConfig existing) {
        ConsumerFeatures.check(config, existing == null ? Map.of() : existing.metadata());
        int token = ConsumerFeatures.of(config).keyToken();
        if (existing == null || token != ConsumerFeatures.of(existing).keyToken()) {
            checkKey(config, token);
        }
    }

    /** Refuses a key token that no message of the consumer can have. */
    private void checkKey(ConsumerConfig c, int token) {
        SubjectFilter filter = ConsumerState.filterOf(c);
        boolean onlyOwn = stream.subjectTransform() == null
                && stream.sources().isEmpty()
                && !stream.subjects().isEmpty();
        List<String> patterns = filter.isAll() && onlyOwn ? stream.subjects() : filter.patterns();
        if (patterns.stream().allMatch(p -> !Subjects.endsInFullWildcard(p) && p.split("\\.", -1).length < token)) {
            throw ConsumerFeatures.invalid(ConsumerFeatures.KEY_TOKEN + " is " + token + ", but "
                    + String.join(", ", patterns) + " has fewer tokens");
        }
    }

    private static void sampling(String frequency) {
        if (frequency.isEmpty()) {
            return;
        }
        String digits = frequency.endsWith("%") ? frequency.substring(0, frequency.length() - 1) : frequency;
        try {
            if (Integer.parseInt(digits) < 0) {
                throw JsError.CONSUMER_INVALID_SAMPLING.raise("negative");
            }
        } catch (NumberFormatException e) {
            throw JsError.CONSUMER_INVALID_SAMPLING.raise("strconv.Atoi: parsing \"" + digits + "\": invalid syntax");
        }
    }
}
