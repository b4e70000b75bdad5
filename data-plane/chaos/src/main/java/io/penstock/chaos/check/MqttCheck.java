package io.penstock.chaos.check;

import java.util.BitSet;
import java.util.List;

/** I17: compares what one MQTT publisher sent with what a subscriber or a stream received. */
public final class MqttCheck {
    /**
     * One publisher's messages, which are numbered from 0.
     *
     * @param acknowledged the first so many got PUBACK or PUBREC
     */
    public record Sent(String publisher, int qos, int count, int acknowledged) {}

    /** Who received the messages, which decides what is promised beyond their arrival. */
    public enum Receiver {
        /** Gets QoS 2 once, and first arrivals in the publisher's order. */
        SESSION,
        /** Stores QoS 2 once. */
        STREAM,
        /** Gets every message at least once. */
        SHARED_GROUP
    }

    private MqttCheck() {}

    public static String payload(String publisher, int number) {
        return publisher + ":" + number;
    }

    /** @param payloads from all publishers, in the order of arrival */
    public static void check(Sent sent, Receiver receiver, String name, List<String> payloads, Violations violations) {
        String prefix = sent.publisher() + ":";
        BitSet seen = new BitSet();
        for (String payload : payloads) {
            if (!payload.startsWith(prefix)) {
                continue;
            }
            int number = Integer.parseInt(payload.substring(prefix.length()));
            if (number >= sent.count()) {
                violations.add("I17", "%s got %s, which was never sent".formatted(name, payload));
            } else if (seen.get(number) && sent.qos() == 2 && receiver != Receiver.SHARED_GROUP) {
                violations.add("I17", "%s got %s twice".formatted(name, payload));
            } else if (!seen.get(number) && number < seen.length() && receiver == Receiver.SESSION) {
                violations.add("I17", "%s got %s after number %d".formatted(name, payload, seen.length() - 1));
            }
            seen.set(number);
        }
        int lost = sent.acknowledged() - seen.get(0, sent.acknowledged()).cardinality();
        if (lost > 0) {
            violations.add(
                    "I17",
                    "%s lacks %d of %d acknowledged messages, first %s%d"
                            .formatted(name, lost, sent.acknowledged(), prefix, seen.nextClearBit(0)));
        }
    }
}
