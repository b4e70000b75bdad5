package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.Authority;
import io.penstock.jetstream.config.DeliverRights;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.nio.ByteBuffer;

/**
 * Sends the watchers and other ordered push consumers of a superseded stream to its successor, which has no copy of them.
 * The protocol has no status for that. But a client that sees a gap in its consumer's sequence creates the consumer again
 * at once, behind the last message that it got. Owned by the loop.
 */
final class OrderedReaders {
    /** The client's node must know of the promotion first, or it would create the consumer on the superseded stream again. */
    private static final long DELAY_NANOS = 1_000_000_000L;

    private OrderedReaders() {}

    static void redirect(ConsumerContext context, ConsumerLeader leader) {
        ConsumerState consumer = leader.live();
        ConsumerConfig config = consumer.config();
        if (!leader.pushBound() || !isOrdered(config)) {
            return;
        }
        Authority authority = DeliverRights.authority(config);
        long recipient = DeliverRights.recipient(config);
        String route = Subjects.fromUtf8(config.deliverSubject());
        long gap = consumer.deliveredConsumer() + 2;
        long last = consumer.highestDelivered();
        Runnable tell;
        if (Failover.isBucket(context.machine().config()) && config.maxDeliver() == 1) {
            // Some clients check only messages for gaps, and others do so until the first one. All drop the message.
            String names = Subjects.fromUtf8(context.streamName(consumer) + "." + consumer.name());
            String reply = "$JS.ACK.%s.1.%d.%d.%d.0"
                    .formatted(names, last + 1, gap, context.loop().now());
            tell = () -> context.account()
                    .deliver(authority, recipient, route, route, reply, Headers.NONE, ByteBuffer.allocate(0));
        } else {
            // An application may read such a consumer without a client's checks, so it must get no made-up message.
            byte[] heartbeat = Headers.status(
                    "100 Idle Heartbeat", "Nats-Last-Consumer: " + gap + "\r\nNats-Last-Stream: " + last + "\r\n");
            tell = () -> context.account().send(authority, route, null, heartbeat, Headers.NONE);
        }
        var _ = context.loop().schedule(DELAY_NANOS, tell);
    }

    private static boolean isOrdered(ConsumerConfig config) {
        return config.durableName().isEmpty()
                && config.ackPolicy() == AckPolicy.NONE
                && config.flowControl()
                && ConsumerRules.counts(config);
    }
}
