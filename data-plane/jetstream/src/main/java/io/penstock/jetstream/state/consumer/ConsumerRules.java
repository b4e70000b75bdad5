package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/** What a consumer must obey with regard to the stream and the consumers that are there already. */
public final class ConsumerRules {
    private static final long LASTING_NANOS = 60_000_000_000L;
    /** Names the bucket's reader who created a consumer. Clients ignore keys with this prefix when they compare. */
    public static final String READER_KEY = "_nats.watcher.owner";

    /** Names the bounded user among whose consumers this one counts. */
    public static final String USER_KEY = "_nats.user";

    static final String REQUIRED_LEVEL = "_nats.req.level";

    /** Marks the consumer through which a failover mirror reads its origin. */
    public static final String FAILOVER_KEY = "_nats.mirror.failover";

    /** Names the stream whose source made the consumer. */
    public static final String SOURCE_KEY = "_nats.src.stream";

    private static final int MAX_STREAM_NAME = 255;

    private record Fixed(String name, Function<ConsumerConfig, Object> value) {}

    private static final List<Fixed> FIXED = List.of(
            new Fixed("deliver policy", ConsumerConfig::deliverPolicy),
            new Fixed("storage type", ConsumerConfig::memStorage),
            new Fixed("direct", ConsumerConfig::direct),
            new Fixed("sourcing", ConsumerConfig::sourcing),
            new Fixed("start sequence", ConsumerConfig::optStartSeq),
            new Fixed("start time", ConsumerConfig::optStartTime),
            new Fixed("ack policy", ConsumerConfig::ackPolicy),
            new Fixed("replay policy", ConsumerConfig::replayPolicy),
            new Fixed("heart beats", ConsumerConfig::idleHeartbeat),
            new Fixed("flow control", ConsumerConfig::flowControl));

    private ConsumerRules() {}

    /** Whether a consumer feeds a failover mirror. Retention ignores it, so it neither removes nor keeps messages. */
    public static boolean feedsFailover(ConsumerConfig consumer) {
        return consumer.direct()
                && consumer.sourcing()
                && consumer.ackPolicy() == AckPolicy.NONE
                && consumer.metadata().containsKey(FAILOVER_KEY);
    }

    /**
     * Whether a standby copies the consumer. One without a durable name is copied if it acknowledges, and either holds a
     * queue's jobs or is meant to outlast its client. Others would only take places of the account.
     */
    public static boolean failsOver(ConsumerConfig consumer, StreamConfig stream) {
        boolean lasts = stream.retention() != RetentionPolicy.LIMITS || consumer.inactiveThreshold() >= LASTING_NANOS;
        return !consumer.durableName().isEmpty() || (lasts && consumer.ackPolicy() != AckPolicy.NONE);
    }

    /** The stream whose source made this consumer to take jobs, or null. Any client can write that metadata. */
    public static String sourcedBy(ConsumerConfig consumer) {
        String name = consumer.ackPolicy() == AckPolicy.FLOW_CONTROL
                ? consumer.metadata().get(SOURCE_KEY)
                : null;
        return name == null || name.length() > MAX_STREAM_NAME ? null : name;
    }

    /**
     * How many replicas a consumer counts for in limits, as in nats-server: one without a durable name has one, unless it
     * asks for more or its stream's retention depends on it. Where it lies is its stream's matter alone.
     */
    public static int replicas(ConsumerConfig consumer, StreamConfig stream) {
        return replicas(consumer.numReplicas(), !consumer.durableName().isEmpty(), stream);
    }

    static int replicas(int asked, boolean durable, StreamConfig stream) {
        if (asked > 0) {
            return Math.min(asked, stream.numReplicas());
        }
        return !durable && stream.retention() == RetentionPolicy.LIMITS ? 1 : stream.numReplicas();
    }

    /** Whether a consumer counts towards limits of consumers: direct and sourcing ones do not. */
    public static boolean counts(ConsumerConfig consumer) {
        return !consumer.direct() && !consumer.sourcing();
    }

    /** Libraries create these for watches, key lists and ordered reads, and create them again when they are gone. */
    public static boolean isOrderedReader(ConsumerConfig config) {
        return config.durableName().isEmpty()
                && config.ackPolicy() == AckPolicy.NONE
                && config.numReplicas() == 1
                && counts(config);
    }

    /**
     * Whether this is a watcher that goes on at a sequence. Libraries create it before the consumer that it replaces is
     * gone, so it is admitted up to twice a limit of consumers.
     */
    public static boolean isResumingWatcher(ConsumerConfig config) {
        return isOrderedReader(config)
                && !config.deliverSubject().isEmpty()
                && config.deliverPolicy() == DeliverPolicy.BY_START_SEQUENCE;
    }

    /** Whether a user who may only read a bucket created the consumer. */
    public static boolean isReaders(ConsumerConfig consumer) {
        return consumer.metadata().containsKey(READER_KEY);
    }

    /**
     * Whether a consumer takes a place under an account's pooled limit. Only one that is set up to feed a mirror or source does
     * not; the flags direct and sourcing alone would let a client take ordinary consumers beyond its plan.
     */
    public static boolean isPooled(ConsumerConfig consumer) {
        boolean feedsCopy = consumer.direct()
                ? consumer.ackPolicy() == AckPolicy.NONE
                : consumer.sourcing() && consumer.ackPolicy() == AckPolicy.FLOW_CONTROL;
        return !feedsCopy || !consumer.flowControl();
    }

    /** Whether a consumer listens on ack subjects. Under ack policy flow_control, the answers to flow control acknowledge. */
    public static boolean takesAcks(ConsumerConfig consumer) {
        return consumer.ackPolicy() == AckPolicy.EXPLICIT || consumer.ackPolicy() == AckPolicy.ALL;
    }

    /** How long a delivery may stay unanswered, nanoseconds; {@code deliveries} counts from 1. */
    public static long ackWait(ConsumerConfig config, int deliveries) {
        if (config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
            return GoTime.LONGEST_WAIT;
        }
        List<Long> backoff = config.backoff();
        long wait = backoff.isEmpty() ? config.ackWait() : backoff.get(Math.min(deliveries, backoff.size()) - 1);
        return Math.min(wait, GoTime.LONGEST_WAIT);
    }

    /** The API level that a server needs for this consumer. */
    public static String requiredLevel(ConsumerConfig config) {
        if (config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
            return "4";
        }
        return config.pauseUntil() == null && config.priorityPolicy() == null ? "0" : "1";
    }

    /** Checks a request that would create a consumer. */
    public static void checkNew(
            StreamConfig stream, ConsumerTable others, ConsumerConfig config, ConsumerAction action, int limit) {
        if (action == ConsumerAction.UPDATE) {
            throw JsError.CONSUMER_DOES_NOT_EXIST.raise();
        }
        if (!counts(config)) {
            return;
        }
        long counted = others.counted(stream, any -> true);
        if (limit > 0 && counted >= limit) {
            throw JsError.MAXIMUM_CONSUMERS_LIMIT.raise();
        }
        if (stream.retention() != RetentionPolicy.WORKQUEUE) {
            return;
        }
        checkWorker(config);
        if (counted > 0) {
            checkUnique(others, "", config);
        }
    }

    private static void checkWorker(ConsumerConfig config) {
        if (config.ackPolicy() != AckPolicy.EXPLICIT && config.ackPolicy() != AckPolicy.FLOW_CONTROL) {
            throw JsError.CONSUMER_WQ_REQUIRES_EXPLICIT_ACK.raise();
        }
        if (config.deliverPolicy() != DeliverPolicy.ALL) {
            throw JsError.CONSUMER_WQ_CONSUMER_NOT_DELIVER_ALL.raise();
        }
    }

    /** Checks a request that replaces a consumer by a new one of its name. */
    public static void checkReplacement(
            StreamConfig stream, ConsumerTable others, ConsumerState old, ConsumerConfig next) {
        if (!counts(old.config()) || !counts(next)) {
            throw JsError.CONSUMER_CREATE.raise("the consumer of a mirror or source can not be replaced");
        }
        if (old.hasDeadLetterWork()) {
            throw JsError.CONSUMER_CREATE.raise(
                    "dead letters wait or a redrive is unfinished; replace the consumer once they are done");
        }
        if (stream.retention() == RetentionPolicy.WORKQUEUE && !old.isMirrorReader()) {
            checkWorker(next);
            checkUnique(others, old.name(), next);
        }
    }

    /** Whether a consumer of a work queue has its subjects to itself. */
    public static boolean isWorker(ConsumerState consumer) {
        return counts(consumer.config()) && !consumer.isMirrorReader();
    }

    /** Whether it is such a consumer, and feeds no mirror or source. */
    public static boolean runsJobs(ConsumerState consumer) {
        return isWorker(consumer) && consumer.config().ackPolicy() != AckPolicy.FLOW_CONTROL;
    }

    private static void checkUnique(ConsumerTable others, String except, ConsumerConfig config) {
        Predicate<ConsumerState> conflicts = other -> !other.name().equals(except) && isWorker(other);
        if (others.byFilter().anyOverlapping(ConsumerState.filterOf(config), conflicts)) {
            boolean unfiltered = ConsumerState.filterOf(config).isAll()
                    && config.filterSubject().isEmpty();
            throw (unfiltered ? JsError.CONSUMER_WQ_MULTIPLE_UNFILTERED : JsError.CONSUMER_WQ_CONSUMER_NOT_UNIQUE)
                    .raise();
        }
    }

    /** What a request makes of a consumer that exists: it keeps its pause, and the API level that a pause requires. */
    public static ConsumerConfig keepingPause(ConsumerConfig existing, ConsumerConfig requested) {
        Map<String, String> metadata = new HashMap<>(requested.metadata());
        if (existing.metadata().containsKey(REQUIRED_LEVEL)) {
            metadata.put(REQUIRED_LEVEL, existing.metadata().get(REQUIRED_LEVEL));
        }
        return requested.toBuilder()
                .pauseUntil(existing.pauseUntil())
                .metadata(metadata)
                .build();
    }

    /** The configuration with the API level that it requires in its metadata. */
    public static ConsumerConfig withRequiredLevel(ConsumerConfig config) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.put(REQUIRED_LEVEL, requiredLevel(config));
        return config.toBuilder().metadata(metadata).build();
    }

    /** Checks a request that names a consumer that exists. */
    public static void checkUpdate(
            StreamConfig stream,
            ConsumerTable others,
            ConsumerState existing,
            ConsumerConfig next,
            ConsumerAction action) {
        ConsumerConfig now = existing.config();
        if (next.equals(now)) {
            return;
        }
        if (action == ConsumerAction.CREATE) {
            throw JsError.CONSUMER_ALREADY_EXISTS.raise();
        }
        boolean copies = next.sourcing() && next.ackPolicy() == AckPolicy.FLOW_CONTROL;
        if (stream.retention() == RetentionPolicy.WORKQUEUE && !copies && !existing.isMirrorReader()) {
            checkUnique(others, existing.name(), next);
        }
        String obstacle = obstacleToUpdate(now, next);
        if (obstacle != null) {
            throw JsError.CONSUMER_CREATE.raise(obstacle);
        }
        if (!next.backoff().isEmpty()
                && next.maxDeliver() != -1
                && next.backoff().size() > next.maxDeliver()) {
            throw JsError.CONSUMER_MAX_DELIVER_BACKOFF.raise();
        }
    }

    /** Why only a new consumer can have the next configuration, or null. */
    public static String obstacleToUpdate(ConsumerConfig now, ConsumerConfig next) {
        for (Fixed field : FIXED) {
            if (!Objects.equals(field.value().apply(now), field.value().apply(next))) {
                return field.name() + " can not be updated";
            }
        }
        if (now.deliverSubject().isEmpty() != next.deliverSubject().isEmpty()) {
            return now.deliverSubject().isEmpty()
                    ? "can not update pull consumer to push based"
                    : "can not update push consumer to pull based";
        }
        return now.maxWaiting() == next.maxWaiting() ? null : "max waiting can not be updated";
    }
}
