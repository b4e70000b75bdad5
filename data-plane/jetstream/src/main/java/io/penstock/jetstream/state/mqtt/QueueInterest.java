package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import java.util.HashMap;
import java.util.Map;

/** Tells whether any session needs a queued message, without visiting the sessions. It is derived from them. */
final class QueueInterest {
    /** @param readers for each subscription with this pattern, the next sequence that it needs and its key */
    private record Pattern(String text, LongTable readers) {}

    private final Map<String, Pattern> patterns = new HashMap<>();
    private final FilterIndex<Pattern> index = new FilterIndex<>();

    /** For each sequence, how many sessions may have to send it again. */
    private final LongTable inFlight = LongTable.ofWidth(2);

    boolean needs(long sequence, String subject) {
        return inFlight.contains(sequence)
                || index.anyMatching(
                        subject,
                        pattern -> pattern.readers.get(pattern.readers.first(), 0) <= sequence
                                && !MqttSubscription.excludes(pattern.text, subject));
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
                patterns.computeIfAbsent(text, this::create).readers.add(session.nextSequence(subscription), key);
            }
            key++;
        }
    }

    private Pattern create(String text) {
        Pattern pattern = new Pattern(text, LongTable.ofPairs());
        index.put(SubjectFilter.of(text), 0, pattern);
        return pattern;
    }

    void remove(MqttSessionState session) {
        long key = firstKey(session);
        for (MqttSubscription subscription : session.queued()) {
            for (String text : subscription.patterns()) {
                LongTable readers = patterns.get(text).readers;
                readers.remove(readers.add(session.nextSequence(subscription), key));
                if (readers.isEmpty()) {
                    patterns.remove(text);
                    index.remove(SubjectFilter.of(text), 0);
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
                    LongTable readers = patterns.get(text).readers;
                    readers.add(next, key);
                    readers.remove(readers.add(before, key));
                }
            }
            key++;
        }
    }

    private static long firstKey(MqttSessionState session) {
        return session.id() * MqttSessionState.MAX_FILTERS;
    }
}
