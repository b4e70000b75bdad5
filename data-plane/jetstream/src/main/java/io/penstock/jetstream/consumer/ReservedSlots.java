package io.penstock.jetstream.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import java.util.ArrayDeque;

/**
 * Reserves the slot that a removed watcher had under the consumer limits for its replacement. A new leader repeats
 * messages, so client libraries delete their watcher's consumer and create another. Owned by the loop.
 */
public final class ReservedSlots {
    /** Most clients give a request this long. */
    private static final long RESERVED_NANOS = 5_000_000_000L;

    /** Watchers reconnect, notice the repeats and lose their old consumers within this time. */
    private static final long NEW_LEADER_NANOS = 15_000_000_000L;

    private final GroupContext group;

    /** The timer of each slot that nobody has claimed, the oldest first. */
    private final ArrayDeque<GroupLoop.Timer> unclaimed = new ArrayDeque<>(0);

    private int claimed;

    ReservedSlots(GroupContext group) {
        this.group = group;
    }

    /** Whether this is a watcher that goes on at a sequence, as a replacement does. */
    public static boolean resumes(ConsumerConfig config) {
        return isWatcher(config) && config.deliverPolicy() == DeliverPolicy.BY_START_SEQUENCE;
    }

    private static boolean isWatcher(ConsumerConfig config) {
        return ConsumerRules.isOrderedReader(config) && !config.deliverSubject().isEmpty();
    }

    /** Whether the leader is so new that removed watchers get a reservation. */
    public boolean enabled() {
        return group.replicated() && group.ledNanos() < NEW_LEADER_NANOS;
    }

    /** A consumer was deleted or has expired. A replacement may itself be replaced, if its client reconnects. */
    void removed(ConsumerState consumer) {
        ConsumerConfig config = consumer.config();
        if (enabled() && isWatcher(config) && (consumer.created() < group.leaderSince() || resumes(config))) {
            unclaimed.add(group.loop().schedule(RESERVED_NANOS, unclaimed::poll));
        }
    }

    /** Takes a slot for a resuming watcher, if there is one. The slot counts until {@link #release}. */
    public boolean claim(ConsumerConfig config) {
        if (unclaimed.isEmpty() || !resumes(config)) {
            return false;
        }
        unclaimed.remove().cancel();
        claimed++;
        return true;
    }

    public void release() {
        claimed--;
    }

    public int count() {
        return unclaimed.size() + claimed;
    }
}
