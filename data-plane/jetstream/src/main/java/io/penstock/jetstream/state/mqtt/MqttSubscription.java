package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.Set;

/**
 * One topic filter of a session.
 *
 * @param filter as the client sent it, including {@code $share/<group>/}
 * @param patterns the filter as wire subjects
 * @param identifier the subscription identifier, or 0
 * @param start the first queue sequence that it covers; applying the record sets it
 * @param end {@link #OPEN}, or the last sequence of a subscription that has ended but whose messages are still owed
 */
public record MqttSubscription(
        String filter,
        List<String> patterns,
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        int identifier,
        long start,
        long end) {
    public static final long OPEN = Long.MAX_VALUE;

    /** A bit of the encoded QoS. It says that the end follows the start. */
    private static final int ENDED = 0x80;

    public MqttSubscription {
        if (patterns.isEmpty() || Set.copyOf(patterns).size() < patterns.size() || patterns.contains("")) {
            throw new IllegalArgumentException("filter " + filter + " has the patterns " + patterns);
        }
    }

    public MqttSubscription(
            String filter,
            List<String> patterns,
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            int identifier,
            long start) {
        this(filter, patterns, qos, noLocal, retainAsPublished, identifier, start, OPEN);
    }

    public boolean hasEnded() {
        return end != OPEN;
    }

    public boolean shared() {
        return filter.startsWith("$share/");
    }

    public boolean covers(long sequence, String subject) {
        if (sequence >= start && sequence <= end) {
            for (String pattern : patterns) {
                if (!excludes(pattern, subject) && Subjects.matches(pattern, subject)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A leading wildcard matches no topic that begins with a dollar sign. */
    static boolean excludes(String pattern, String subject) {
        return subject.startsWith("$") && !pattern.startsWith("$");
    }

    MqttSubscription startingAt(long sequence) {
        return new MqttSubscription(filter, patterns, qos, noLocal, retainAsPublished, identifier, sequence);
    }

    MqttSubscription endingAt(long sequence) {
        return new MqttSubscription(filter, patterns, qos, noLocal, retainAsPublished, identifier, start, sequence);
    }

    boolean overlaps(MqttSubscription other) {
        return patterns.stream().anyMatch(one -> other.patterns.stream().anyMatch(its -> Subjects.overlap(one, its)));
    }

    public void encode(ByteWriter out) {
        Lists.encode(out.text(filter), patterns, out::latin);
        out.u8(hasEnded() ? qos | ENDED : qos);
        out.bool(noLocal).bool(retainAsPublished).varint(identifier).varint(start);
        if (hasEnded()) {
            out.varint(end);
        }
    }

    public static MqttSubscription decode(ByteReader in) {
        String filter = in.text();
        List<String> patterns = Lists.decode(in, ByteReader::latin);
        int qos = in.u8();
        return new MqttSubscription(
                filter,
                patterns,
                qos & ~ENDED,
                in.bool(),
                in.bool(),
                (int) in.varint(),
                in.varint(),
                (qos & ENDED) == 0 ? OPEN : in.varint());
    }
}
