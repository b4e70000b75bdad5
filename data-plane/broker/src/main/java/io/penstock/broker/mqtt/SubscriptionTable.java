package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A session's subscriptions and their patterns in the account's graph. The sid of a pattern is twice its subscription's
 * slot, plus one for the parent level of {@code a/#}. The connection's loop changes the table, and all lanes read it.
 */
final class SubscriptionTable {
    private static final int ENTRY_BYTES = 256;

    /**
     * @param live the patterns that are in the graph; null if permissions or limits allow none
     * @param overlaps whether another unshared subscription may match the same messages
     */
    record Entry(int slot, TopicSubscription subscription, TopicFilter live, Match match, boolean overlaps) {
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
    private volatile Entry[] slots = {};
    private boolean noLocal;
    private long bytes;

    SubscriptionTable(UserConnection connection) {
        this.connection = connection;
    }

    /** Groups of one name with different filters are distinct in MQTT, so the whole filter names the queue group. */
    static String queueOf(String sharedFilter) {
        return sharedFilter == null ? null : Subjects.fromUtf8(sharedFilter);
    }

    /** Adds or replaces a subscription. If it returns a refusal, the subscription is in the table but gets no messages. */
    Refusal put(TopicSubscription subscription) {
        TopicFilter filter = TopicFilter.parse(subscription.filter());
        Entry before = find(subscription.filter());
        int free = Arrays.asList(slots).indexOf(null);
        int slot = before != null ? before.slot : free < 0 ? slots.length : free;
        String queue = filter.isShared() ? queueOf(subscription.filter()) : null;
        if (before == null) {
            // Another lane can choose this member of a shared group as soon as it is in the graph.
            set(slot, new Entry(slot, subscription, filter, Match.of(subscription), !filter.isShared()));
        }
        List<String> live = new ArrayList<>(2);
        for (String pattern : filter.patterns()) {
            boolean permitted = connection.permissions().canSubscribe(pattern, queue);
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
        boolean overlaps = !filter.isShared() && markOverlaps(slot, live);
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
        boolean any = false;
        for (Entry other : slots) {
            if (other != null && other.slot != slot && other.isUnshared() && overlap(patterns, other.live.patterns())) {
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

    /** Returns whether the subscription existed. */
    boolean remove(String filter) {
        Entry entry = find(filter);
        if (entry != null) {
            leaveGraph(entry.slot);
            set(entry.slot, null);
        }
        return entry != null;
    }

    private void leaveGraph(int slot) {
        connection.subscriptions.end(Integer.toString(2 * slot), 0);
        connection.subscriptions.end(Integer.toString(2 * slot + 1), 0);
    }

    private void set(int slot, Entry entry) {
        Entry[] changed = Arrays.copyOf(slots, Math.max(slots.length, slot + 1));
        bytes += cost(entry) - cost(changed[slot]);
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
        for (Entry entry : slots) {
            if (entry != null && entry.subscription.filter().equals(filter)) {
                return entry;
            }
        }
        return null;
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

    /**
     * Whether this entry delivers what a consumer sends to {@code route}. Filters that begin with a wildcard do not, or they
     * would get a message again whenever any consumer reads it.
     */
    boolean takesPushed(String route, Entry entry) {
        if (entry.isShared()) {
            return !entry.live.startsWithWildcard();
        }
        for (Entry first : slots) {
            if (first != null && first.takes(route, false) && !first.live.startsWithWildcard()) {
                return first.slot == entry.slot;
            }
        }
        return false;
    }

    /**
     * Combines the unshared subscriptions that take a message; null if none does.
     *
     * @param own whether this client published the message
     * @param first if not null, the result is null when an earlier entry takes the message, so that only one delivers it
     */
    Match match(String subject, boolean own, Entry first) {
        Match all = null;
        for (Entry entry : slots) {
            if (entry != null && entry.takes(subject, own)) {
                if (first != null && entry.slot < first.slot) {
                    return null;
                }
                all = all == null ? entry.match : all.and(entry.match);
            }
        }
        return all;
    }
}
