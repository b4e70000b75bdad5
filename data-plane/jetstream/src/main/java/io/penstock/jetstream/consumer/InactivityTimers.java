package io.penstock.jetstream.consumer;

import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/** Deletes the consumers of one stream that nobody used for their inactive threshold. Owned by the loop. */
final class InactivityTimers {
    /** No timer is set further ahead, so that sums of times cannot overflow. */
    private static final long LONGEST_WAIT = 86_400_000_000_000L;

    private static final long WORK_CHECK_NANOS = 1_000_000_000L;
    private static final long COPY_CHECK_NANOS = 10_000_000_000L;

    /** nats-server adds 100 ms to 1 s at random to some thresholds, and clients have come to rely on it. */
    private static final long FIRST_CHECK_DELAY_NANOS = 500_000_000L;

    private static final int BYTES = 160;

    /** How long a reader must be unused before it gives way. A client may subscribe after it has created a consumer. */
    private static final long PUSH_GRACE_NANOS = 1_000_000_000L;

    private static final long PULL_GRACE_NANOS = 5_000_000_000L;
    private static final int CHECKED_PER_EVICTION = 2_048;

    private final class Countdown implements Registrations.Registration, Runnable {
        private final String name;
        private long lastUsed;
        private GroupLoop.Timer timer;

        /** Whether the timer waits for pending messages, and must be set again when one is acknowledged. */
        private boolean waitsForAcks;

        Countdown(String name) {
            this.name = name;
            this.lastUsed = context.loop().steady();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void close() {
            timer.cancel();
        }

        @Override
        public void run() {
            check(this);
        }
    }

    private final ConsumerContext context;
    private final ActiveConsumers active;
    private final Registrations<Countdown> countdowns;

    /** The consumers that may be evicted, in the order in which they are checked. */
    private final SequencedSet<String> readers = new LinkedHashSet<>();

    /** Evicted consumers whose deletion is not applied yet. */
    private final Set<String> evicted = new HashSet<>();

    /** Expired consumers that stay as the record of an absent copy, the longest absent first. */
    private final SequencedSet<String> absentCopies = new LinkedHashSet<>();

    InactivityTimers(ConsumerContext context, ActiveConsumers active) {
        this.context = context;
        this.active = active;
        this.countdowns = new Registrations<>(context, BYTES);
    }

    /** Begins to count anew. No timer runs while the account is suspended. */
    void restart(ConsumerState consumer) {
        remove(consumer.name());
        long threshold = consumer.config().inactiveThreshold();
        // A connector's consumer may inherit its stream's threshold, but must outlast any pause.
        if (threshold > 0
                && !ConnectorSubjects.isConsumer(consumer.name())
                && !context.account().suspended()) {
            Countdown countdown = new Countdown(consumer.name());
            schedule(countdown, Math.min(threshold, LONGEST_WAIT) + firstCheckDelay(consumer.config()));
            countdowns.add(countdown);
            if (isEvictable(consumer.config())) {
                readers.add(consumer.name());
            }
        }
    }

    /** A watcher with the default threshold expires soon anyway. Until then its client may be reconnecting. */
    private static boolean isEvictable(ConsumerConfig config) {
        return ConsumerRules.isOrderedReader(config)
                && (config.deliverSubject().isEmpty()
                        || config.inactiveThreshold() > ConsumerConfigRules.EPHEMERAL_THRESHOLD);
    }

    /** nats-server adds nothing for a push consumer that sets its own threshold. */
    private static long firstCheckDelay(ConsumerConfig config) {
        boolean exact = !config.deliverSubject().isEmpty()
                && config.inactiveThreshold() != ConsumerConfigRules.EPHEMERAL_THRESHOLD;
        return exact || !config.durableName().isEmpty() ? 0 : FIRST_CHECK_DELAY_NANOS;
    }

    /**
     * Deletes some unused ordered readers before their time; returns whether any is being deleted.
     *
     * @param among the consumers of the user who needs a place, or null for all
     */
    boolean evict(Set<String> among) {
        // Under another retention, messages would go with their consumer.
        if (context.machine().config().retention() != RetentionPolicy.LIMITS
                || context.moving().getAsBoolean()) {
            return false;
        }
        if (among != null) {
            List<Countdown> abandoned = among.stream()
                    .filter(name -> !evicted.contains(name))
                    .map(countdowns::get)
                    .filter(countdown -> countdown != null && isLeftBehind(countdown))
                    .limit(LedConsumers.MOST_EVICTED - evicted.size())
                    .toList();
            abandoned.forEach(this::giveWay);
            return among.stream().anyMatch(evicted::contains);
        }
        int checks = Math.min(readers.size(), CHECKED_PER_EVICTION);
        for (int i = 0; i < checks && evicted.size() < LedConsumers.MOST_EVICTED; i++) {
            Countdown countdown = countdowns.get(readers.removeFirst());
            if (isAbandoned(countdown)) {
                giveWay(countdown);
            } else {
                readers.add(countdown.name);
            }
        }
        return !evicted.isEmpty();
    }

    private void giveWay(Countdown countdown) {
        readers.remove(countdown.name);
        evicted.add(countdown.name);
        delete(countdown);
    }

    /** Frees the place of the copy that has been absent longest. */
    void evictAbsentCopy() {
        if (!absentCopies.isEmpty()) {
            expire(absentCopies.removeFirst());
        }
    }

    void expire(String name) {
        Countdown countdown = countdowns.get(name);
        if (countdown != null) {
            delete(countdown);
        }
    }

    /** Some libraries leave a push consumer behind for each object that they read. It gives way to its own user at once. */
    private boolean isLeftBehind(Countdown countdown) {
        ConsumerConfig config = context.machine().consumer(countdown.name).config();
        ConsumerLeader leader = active.get(countdown.name);
        boolean read = leader != null
                && !config.deliverSubject().isEmpty()
                && leader.live().deliveredConsumer() > 0
                && !leader.pushBound();
        return ConsumerRules.isOrderedReader(config) && (read || isAbandoned(countdown));
    }

    private boolean isAbandoned(Countdown countdown) {
        long now = context.loop().steady();
        long unused = now - usedUntil(countdown, now);
        return unused >= PULL_GRACE_NANOS
                || (unused >= PUSH_GRACE_NANOS
                        && !context.machine()
                                .consumer(countdown.name)
                                .config()
                                .deliverSubject()
                                .isEmpty());
    }

    private long usedUntil(Countdown countdown, long now) {
        ConsumerLeader leader = active.get(countdown.name);
        return leader == null ? countdown.lastUsed : Math.max(countdown.lastUsed, leader.usedUntil(now));
    }

    int evicted() {
        return evicted.size();
    }

    /** A request or an acknowledgement came. */
    void used(ConsumerLeader leader) {
        if (leader.config().inactiveThreshold() > 0) {
            Countdown countdown = countdowns.get(leader.name());
            if (countdown != null && countdown.waitsForAcks) {
                restart(leader.live());
            }
        }
    }

    /** Keeps the time of the last use of a consumer that loses its leader. */
    void becomesIdle(ConsumerLeader leader) {
        Countdown countdown = countdowns.get(leader.name());
        if (countdown != null) {
            countdown.lastUsed =
                    Math.max(countdown.lastUsed, leader.usedUntil(context.loop().steady()));
        }
    }

    void remove(String name) {
        countdowns.remove(name);
        readers.remove(name);
        absentCopies.remove(name);
        evicted.remove(name);
    }

    void clear() {
        countdowns.clear();
        readers.clear();
        absentCopies.clear();
        evicted.clear();
    }

    private void schedule(Countdown countdown, long nanos) {
        countdown.timer = context.loop().schedule(Math.min(nanos, LONGEST_WAIT), countdown);
    }

    private void check(Countdown countdown) {
        if (!countdowns.isCurrent(countdown)) {
            return;
        }
        long now = context.loop().steady();
        ConsumerConfig config = context.machine().consumer(countdown.name).config();
        ConsumerLeader leader = active.get(countdown.name);
        long used = usedUntil(countdown, now);
        long left = config.inactiveThreshold() - (now - used);
        countdown.waitsForAcks =
                left <= 0 && leader != null && config.deliverSubject().isEmpty();
        if (countdown.waitsForAcks) {
            left = leftForAcks(leader.live().pending(), now, config.inactiveThreshold());
        }
        if (left <= 0 && leader != null && leader.live().hasDeadLetterWork()) {
            // Its dead letters and redriven messages would go with it.
            left = Math.max(config.inactiveThreshold(), WORK_CHECK_NANOS);
        }
        if (left <= 0 && context.account().keepsData()) {
            left = Math.max(config.inactiveThreshold(), WORK_CHECK_NANOS);
        }
        if (left <= 0 && CopyConsumers.isOnlyRecord(context, context.machine().consumer(countdown.name))) {
            absentCopies.add(countdown.name);
            left = COPY_CHECK_NANOS;
        } else {
            absentCopies.remove(countdown.name);
        }
        if (left > 0) {
            schedule(countdown, left);
        } else {
            countdown.waitsForAcks = false;
            delete(countdown);
        }
    }

    /**
     * A worker that pulls is silent while it works, so the threshold counts from the last deadline of a pending message.
     * Deadlines include backoff, progress reports and delayed naks. The first that gives time ends the search.
     */
    private static long leftForAcks(PendingSet pending, long now, long threshold) {
        long[] left = {0};
        pending.scan(0, Integer.MAX_VALUE, (_, _, deadline, _) -> {
            left[0] = Math.max(left[0], Math.min(deadline - now, LONGEST_WAIT) + threshold);
            return left[0] < threshold;
        });
        return left[0];
    }

    private void delete(Countdown countdown) {
        byte[] body = new ByteWriter(32).text(countdown.name).toBytes();
        DeferredCleanup.propose(context.group(), context.machine(), RecordType.CONSUMER_DELETE, body, result -> {
            if (result == ApplyResult.Status.DONE) {
                context.account().advisories().consumer("DELETED", context.streamName(), countdown.name, "delete");
            } else if (countdowns.isCurrent(countdown)) {
                restart(context.machine().consumer(countdown.name));
            }
        });
    }
}
