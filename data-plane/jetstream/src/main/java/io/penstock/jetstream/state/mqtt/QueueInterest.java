package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.WildcardLayout;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Tells whether any session needs a queued message, without visiting the sessions. It is derived from them. */
final class QueueInterest {

    /** More readers than this are not visited one by one. */
    static final int MAX_VISITED_READERS = 16;

    private static final int KEYS_PER_SESSION = 2 * MqttSessionState.MAX_FILTERS;

    /** Is told who may need a message. */
    interface Holders {
        /** @param unsent false if the session's cursor has passed the message, so that it can only be in flight */
        void session(long id, boolean unsent);

        /** The many sessions that subscribe to a pattern. */
        void crowd(String pattern);
    }
    /**
     * The open subscriptions with one pattern, or the ended ones.
     *
     * @param readers for each subscription, the next sequence that it needs and its key
     * @param ends for each ended subscription, its end as a distance from the highest sequence; null for open ones
     */
    private record Pattern(String text, LongTable readers, LongTable ends) {
        /** Several ended subscriptions count as one range, which may keep a message until one of them is forgotten. */
        boolean needs(long sequence) {
            return readers.get(readers.first(), 0) <= sequence
                    && (ends == null || sequence <= Long.MAX_VALUE - ends.get(ends.first(), 0));
        }
    }

    private final Map<String, Pattern> open = new HashMap<>();
    private final Map<String, Pattern> ended = new HashMap<>();
    private final FilterIndex<Pattern> index = new FilterIndex<>();

    /** For each sequence, how many sessions may have to send it again. */
    private final LongTable inFlight = LongTable.ofWidth(2);

    boolean needs(long sequence, String subject) {
        return inFlight.contains(sequence)
                || index.anyMatching(
                        subject,
                        pattern -> pattern.needs(sequence) && !MqttSubscription.excludes(pattern.text, subject));
    }

    void visitHolders(long sequence, String subject, Holders holders) {
        boolean sent = inFlight.contains(sequence);
        index.anyMatching(subject, pattern -> {
            if ((sent || pattern.needs(sequence)) && !MqttSubscription.excludes(pattern.text, subject)) {
                visitReaders(pattern, sequence, sent, holders);
            }
            return false;
        });
    }

    private static void visitReaders(Pattern pattern, long sequence, boolean sent, Holders holders) {
        LongTable readers = pattern.readers;
        int count = 0;
        for (int at = readers.first();
                at != LongTable.NONE && (sent || readers.get(at, 0) <= sequence);
                at = readers.next(at)) {
            if (++count > MAX_VISITED_READERS) {
                holders.crowd(pattern.text);
                return;
            }
        }
        for (int at = readers.first(); count > 0; at = readers.next(at), count--) {
            holders.session(readers.get(at, 1) / KEYS_PER_SESSION, readers.get(at, 0) <= sequence);
        }
    }

    Set<WildcardLayout> layouts() {
        return index.layouts();
    }

    boolean isInFlight(long sequence) {
        return inFlight.contains(sequence);
    }

    void countInFlight(long sequence, int change) {
        if (change == 0) {
            return;
        }
        int at = inFlight.find(sequence);
        long count = change + (at == LongTable.NONE ? 0 : inFlight.get(at, 1));
        if (count == 0) {
            inFlight.remove(at);
        } else {
            inFlight.set(inFlight.add(sequence), 1, count);
        }
    }

    void add(MqttSessionState session) {
        long key = firstKey(session);
        for (MqttSubscription subscription : session.queued()) {
            for (String text : subscription.patterns()) {
                Pattern pattern = patterns(subscription).computeIfAbsent(text, _ -> create(text, subscription));
                pattern.readers.add(session.nextSequence(subscription), key);
                if (subscription.hasEnded()) {
                    pattern.ends.add(Long.MAX_VALUE - subscription.end(), key);
                }
            }
            key++;
        }
    }

    private Map<String, Pattern> patterns(MqttSubscription subscription) {
        return subscription.hasEnded() ? ended : open;
    }

    private static int indexId(MqttSubscription subscription) {
        return subscription.hasEnded() ? 1 : 0;
    }

    private Pattern create(String text, MqttSubscription first) {
        Pattern pattern = new Pattern(text, LongTable.ofPairs(), first.hasEnded() ? LongTable.ofPairs() : null);
        index.put(SubjectFilter.of(text), indexId(first), pattern);
        return pattern;
    }

    void remove(MqttSessionState session) {
        long key = firstKey(session);
        for (MqttSubscription subscription : session.queued()) {
            for (String text : subscription.patterns()) {
                Pattern pattern = patterns(subscription).get(text);
                pattern.readers.remove(pattern.readers.add(session.nextSequence(subscription), key));
                if (subscription.hasEnded()) {
                    pattern.ends.remove(pattern.ends.add(Long.MAX_VALUE - subscription.end(), key));
                }
                if (pattern.readers.isEmpty()) {
                    patterns(subscription).remove(text);
                    index.remove(SubjectFilter.of(text), indexId(subscription));
                }
            }
            key++;
        }
    }

    void cursorMoved(MqttSessionState session, long from) {
        long key = firstKey(session);
        for (MqttSubscription subscription : session.queued()) {
            long before = Math.max(from + 1, subscription.start());
            long next = session.nextSequence(subscription);
            if (next != before) {
                for (String text : subscription.patterns()) {
                    LongTable readers = patterns(subscription).get(text).readers;
                    readers.add(next, key);
                    readers.remove(readers.add(before, key));
                }
            }
            key++;
        }
    }

    private static long firstKey(MqttSessionState session) {
        return session.id() * KEYS_PER_SESSION;
    }
}
