package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.MqttTopics;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A session's subscriptions and their patterns in the account's graph. The sid of a pattern is twice its subscription's
 * slot, plus one for the parent level of {@code a/#}. The connection's loop changes the table, and all lanes read it.
 */
final class SubscriptionTable {
    private static final int ENTRY_BYTES = 256;

    /** A new filter is compared with this much text of the others. It is assumed to overlap the rest. */
    private static final int MAX_COMPARED_CHARS = 64 * 1024;

    /**
     * @param live the patterns that are in the graph; null if permissions or limits allow none
     * @param overlaps whether another unshared subscription may match the same messages
     */
    record Entry(int slot, TopicSubscription subscription, TopicFilter live, Match match, boolean overlaps) {
        /** A filter that begins with a wildcard would get a message again whenever any consumer reads it. */
        boolean takesPushed() {
            return live != null && !live.startsWithWildcard();
        }

        boolean isShared() {
            return live != null && live.isShared();
        }

        private boolean isUnshared() {
            return live != null && !live.isShared();
        }

        private boolean takes(String subject, boolean own) {
            return isUnshared() && !(own && subscription.noLocal()) && live.matches(subject);
        }
    }

    private final UserConnection connection;
    private final Map<String, Entry> byFilter = new HashMap<>(2);

    /** The filters that have a wildcard. Two different filters without one never overlap. */
    private final Set<String> wildcards = new HashSet<>(2);

    private volatile Entry[] slots = {};
    private boolean noLocal;
    private long bytes;

    SubscriptionTable(UserConnection connection) {
        this.connection = connection;
    }

    /** Groups of one name with different filters are distinct in MQTT, so the whole filter names the queue group. */
    static String queueOf(String sharedFilter) {
        return sharedFilter == null ? null : MqttTopics.toQueueGroup(sharedFilter);
    }

    /** Adds or replaces a subscription. If it returns a refusal, the subscription is in the table but gets no messages. */
    Refusal put(TopicSubscription subscription) {
        TopicFilter filter = TopicFilter.parse(subscription.filter());
        Entry before = find(subscription.filter());
        int free = Arrays.asList(slots).indexOf(null);
        int slot = before != null ? before.slot : free < 0 ? slots.length : free;
        String queue = filter.isShared() ? queueOf(subscription.filter()) : null;
        boolean inGraph = before != null && before.live != null;
        // Other lanes deliver for the entry as soon as it is in the graph, so the overlaps are marked first.
        boolean overlaps = inGraph ? before.overlaps : !filter.isShared() && markOverlaps(slot, filter.patterns());
        if (!inGraph) {
            set(slot, new Entry(slot, subscription, filter, Match.of(subscription), overlaps));
        }
        List<String> live = new ArrayList<>(2);
        for (String pattern : filter.patterns()) {
            boolean permitted = connection.canSubscribe(pattern, queue);
            if (!permitted && !live.isEmpty()) {
                // A user who may read a.> can subscribe to a/#, without the topic a itself.
                break;
            }
            String error = connection.subscriptions.add(pattern, queue, Integer.toString(2 * slot + live.size()));
            if (error != null) {
                leaveGraph(slot);
                set(slot, new Entry(slot, subscription, null, Match.of(subscription), false));
                connection.refuse(error);
                return new Refusal(permitted ? Reason.QUOTA_EXCEEDED : Reason.NOT_AUTHORIZED, error);
            }
            live.add(pattern);
        }
        set(
                slot,
                new Entry(
                        slot,
                        subscription,
                        new TopicFilter(filter.group(), List.copyOf(live)),
                        Match.of(subscription),
                        overlaps));
        return null;
    }

    private boolean markOverlaps(int slot, List<String> patterns) {
        List<Entry> others = Subjects.hasWildcard(patterns.getFirst())
                ? List.copyOf(byFilter.values())
                : wildcards.stream().map(byFilter::get).toList();
        boolean any = false;
        int compared = 0;
        for (Entry other : others) {
            if (other.slot == slot || !other.isUnshared()) {
                continue;
            }
            compared += patterns.getFirst().length()
                    + other.live.patterns().getFirst().length();
            if (compared > MAX_COMPARED_CHARS || overlap(patterns, other.live.patterns())) {
                any = true;
                if (!other.overlaps) {
                    set(other.slot, new Entry(other.slot, other.subscription, other.live, other.match, true));
                }
            }
        }
        return any;
    }

    private static boolean overlap(List<String> some, List<String> others) {
        for (String one : some) {
            for (String other : others) {
                if (Subjects.overlap(one, other)) {
                    return true;
                }
            }
        }
        return false;
    }

    void remove(String filter) {
        Entry entry = find(filter);
        if (entry != null) {
            leaveGraph(entry.slot);
            set(entry.slot, null);
        }
    }

    private void leaveGraph(int slot) {
        connection.subscriptions.end(Integer.toString(2 * slot), 0);
        connection.subscriptions.end(Integer.toString(2 * slot + 1), 0);
    }

    private void set(int slot, Entry entry) {
        Entry[] changed = Arrays.copyOf(slots, Math.max(slots.length, slot + 1));
        bytes += cost(entry) - cost(changed[slot]);
        String filter = (entry == null ? changed[slot] : entry).subscription.filter();
        if (entry == null) {
            byFilter.remove(filter);
            wildcards.remove(filter);
        } else if (byFilter.put(filter, entry) == null && (filter.contains("+") || filter.contains("#"))) {
            wildcards.add(filter);
        }
        changed[slot] = entry;
        slots = changed;
        noLocal |= entry != null && entry.subscription.noLocal();
    }

    private static int cost(Entry entry) {
        return entry == null ? 0 : ENTRY_BYTES + 2 * entry.subscription.filter().length();
    }

    long heldBytes() {
        return bytes;
    }

    /** Whether the connection has had a subscription with the No Local option. */
    boolean hasNoLocal() {
        return noLocal;
    }

    List<TopicSubscription> all() {
        return Arrays.stream(slots)
                .filter(Objects::nonNull)
                .map(Entry::subscription)
                .toList();
    }

    Entry find(String filter) {
        return byFilter.get(filter);
    }

    /** The number of subscriptions; on the loop. */
    int count() {
        return byFilter.size();
    }

    /** The number of slots that a match visits. */
    int size() {
        return slots.length;
    }

    /** Returns the entry that the router delivers for, or null if it has just been removed. */
    Entry find(SubscriptionTarget.Client target) {
        byte[] field = target.sidField();
        int sid = 0;
        for (int i = 1; i < field.length - 1; i++) {
            sid = sid * 10 + field[i] - '0';
        }
        Entry[] current = slots;
        return sid / 2 < current.length ? current[sid / 2] : null;
    }

    /** Whether a subscription at QoS 1 or 2 takes a message, apart from those with these filters. */
    boolean queues(String subject, boolean own, Set<String> except) {
        for (Entry entry : slots) {
            if (entry != null
                    && entry.subscription.qos() > 0
                    && entry.takes(subject, own)
                    && !except.contains(entry.subscription.filter())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Combines the unshared subscriptions that take a message; null if none does.
     *
     * @param own whether this client published the message
     */
    Match match(String subject, boolean own) {
        List<Match> all = new ArrayList<>(1);
        for (Entry entry : slots) {
            if (entry != null && entry.takes(subject, own)) {
                all.add(entry.match);
            }
        }
        return all.isEmpty() ? null : Match.of(all);
    }
}
