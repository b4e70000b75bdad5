package io.penstock.broker.mqtt.port;

import java.util.List;

/** Some retained messages, possibly none. {@code next} is null on the last page. */
public record RetainedPage(List<MqttMessage> messages, Cursor next) {

    /** A range of sequences. The first page fixes {@code upTo}, so that a replay ends although publishers go on. */
    public record Cursor(long after, long upTo) {
        public static final Cursor START = new Cursor(0, Long.MAX_VALUE);

        /** Asks for no messages, only for a {@code next} that covers everything stored so far. */
        public static final Cursor BOUNDS = new Cursor(Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
