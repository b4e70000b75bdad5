package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers at which sequence the queue began or ceased to serve each subscription. A live copy can arrive before or
 * after the answer to such a change, so the table alone cannot tell whether the queue delivers its message too. The
 * connection's loop changes this, and all lanes read it.
 */
final class SubscriptionChanges {
    /** Which copy of a queued message the client gets. */
    enum Source {
        QUEUE,
        LIVE,
        /** It depends on a change that the session has not answered yet. */
        UNDECIDED
    }

    private static final long PENDING = Long.MAX_VALUE;
    private static final int CHANGE_BYTES = 256;

    /**
     * @param queuedBefore the subscription that the queue served before the change; null if it begins to serve one
     * @param from the first sequence to which the change applies
     */
    private record Change(String text, TopicFilter filter, TopicSubscription queuedBefore, long from) {}

    private final SubscriptionTable table;

    /** Oldest first, so the sequences rise. */
    private volatile List<Change> changes = List.of();

    private long bytes;

    SubscriptionChanges(SubscriptionTable table) {
        this.table = table;
    }

    /** Call before the table changes. A removal counts as QoS 0. Returns whether the change needs to be remembered. */
    boolean begin(String filter, TopicSubscription before, int qos) {
        boolean wasQueued = before != null && before.qos() > 0;
        if (wasQueued == (qos > 0) || filter.startsWith("$share/")) {
            return false;
        }
        List<Change> next = new ArrayList<>(changes);
        next.add(new Change(filter, TopicFilter.parse(filter), wasQueued ? before : null, PENDING));
        changes = next;
        bytes += cost(next.getLast());
        return true;
    }

    /** Takes back the last {@link #begin}. */
    void cancel() {
        List<Change> next = new ArrayList<>(changes);
        bytes -= cost(next.removeLast());
        changes = next;
    }

    /** @param from the sequence of the pending changes; 0 forgets them */
    void settle(long from) {
        List<Change> next = new ArrayList<>();
        for (Change each : changes) {
            if (each.from != PENDING) {
                next.add(each);
            } else if (from > 0) {
                next.add(new Change(each.text, each.filter, each.queuedBefore, from));
            }
        }
        changes = List.copyOf(next.subList(Math.max(0, next.size() - TopicSubscription.MAX_PER_SESSION), next.size()));
        bytes = changes.stream().mapToLong(SubscriptionChanges::cost).sum();
    }

    private static long cost(Change change) {
        return CHANGE_BYTES + 4L * change.text.length();
    }

    /** Whether a subscription may have changed after this message was queued. If none did, the table is accurate for it. */
    boolean affects(long sequence) {
        List<Change> all = changes;
        return !all.isEmpty() && all.getLast().from > sequence;
    }

    boolean isPending() {
        return affects(PENDING - 1);
    }

    /** @param own whether this client published the message */
    Source sourceOf(String subject, long sequence, boolean own) {
        Set<String> changed = new HashSet<>();
        boolean undecided = false;
        List<Change> seen = changes;
        for (Change each : seen) {
            if (each.from > sequence && each.filter.matches(subject) && changed.add(each.text)) {
                if (each.from == PENDING) {
                    undecided = true;
                } else if (each.queuedBefore != null && !(own && each.queuedBefore.noLocal())) {
                    return Source.QUEUE;
                }
            }
        }
        if (table.queues(subject, own, changed)) {
            // Another lane may have read a subscription whose change began meanwhile.
            return changes == seen ? Source.QUEUE : Source.UNDECIDED;
        }
        return undecided ? Source.UNDECIDED : Source.LIVE;
    }

    int size() {
        return changes.size();
    }

    long heldBytes() {
        return bytes;
    }
}
