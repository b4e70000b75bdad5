package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;

/**
 * Every subscriber of a push consumer without a group gets every message, and nothing tells its worker from an onlooker. So a
 * close returns a message only if no subscriber remains.
 */
final class Onlookers {
    private Onlookers() {}

    static boolean mayHold(ProgressWriter progress) {
        ConsumerConfig config = progress.live().config();
        return !config.deliverSubject().isEmpty() && config.deliverGroup().isEmpty();
    }

    /** The nanoseconds for which the other subscribers may keep a message that one has returned; zero or less if it is free. */
    static long holdLeft(ConsumerContext context, ProgressWriter progress, long heldSince) {
        boolean others = mayHold(progress)
                && context.account()
                        .hasInterest(Subjects.fromUtf8(progress.live().config().deliverSubject()));
        return others
                ? heldSince + progress.features().holdNanos() - context.loop().steady()
                : 0;
    }
}
