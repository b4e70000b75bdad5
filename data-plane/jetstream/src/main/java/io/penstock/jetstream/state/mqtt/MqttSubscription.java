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
 */
public record MqttSubscription(
        String filter,
        List<String> patterns,
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        int identifier,
        long start) {

    public MqttSubscription {
        if (patterns.isEmpty() || Set.copyOf(patterns).size() < patterns.size() || patterns.contains("")) {
            throw new IllegalArgumentException("filter " + filter + " has the patterns " + patterns);
        }
    }

    public boolean shared() {
        return filter.startsWith("$share/");
    }

    public boolean covers(long sequence, String subject) {
        if (sequence >= start) {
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

    public void encode(ByteWriter out) {
        Lists.encode(out.text(filter), patterns, out::latin);
        out.u8(qos).bool(noLocal).bool(retainAsPublished).varint(identifier).varint(start);
    }

    public static MqttSubscription decode(ByteReader in) {
        return new MqttSubscription(
                in.text(),
                Lists.decode(in, ByteReader::latin),
                in.u8(),
                in.bool(),
                in.bool(),
                (int) in.varint(),
                in.varint());
    }
}
