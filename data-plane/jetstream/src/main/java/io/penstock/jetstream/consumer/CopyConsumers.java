package io.penstock.jetstream.consumer;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.List;

/** Prepares the consumers of mirrors and sources for a stream's change from limits to another retention. */
final class CopyConsumers {
    /** Holds until the copy connects again and sends its own configuration. */
    private static final int MAX_ACK_PENDING = 1_000;

    private CopyConsumers() {}

    /**
     * Replaces each consumer without acknowledgements by the durable one that its copy asks for next. Nobody knows what the
     * copy has stored, so the durable consumer begins where the other began, and the copy drops the repeats.
     */
    static void makeDurable(ConsumerContext context) {
        for (ConsumerState consumer : List.copyOf(context.machine().consumers())) {
            ConsumerConfig config = consumer.config();
            int suffix = consumer.name().lastIndexOf('-');
            if (!config.direct()
                    || !config.sourcing()
                    || ConsumerRules.isPooled(config)
                    || ConsumerRules.feedsFailover(config)
                    || suffix <= 0) {
                continue;
            }
            String name = consumer.name().substring(0, suffix);
            ByteWriter put = new ByteWriter(512)
                    .text(name)
                    .text(ConsumerAction.CREATE.wire())
                    .varint(0)
                    .block(JetStreamJson.write(durable(config, name)));
            context.group().propose(RecordType.CONSUMER_PUT, context.machine().id(), put.toBytes(), _ -> {});
            byte[] delete = new ByteWriter(32).text(consumer.name()).toBytes();
            DeferredCleanup.propose(context.group(), context.machine(), RecordType.CONSUMER_DELETE, delete, _ -> {});
        }
    }

    /** The new deliver subject has no subscriber, so the copy hears nothing more and connects again. */
    private static ConsumerConfig durable(ConsumerConfig direct, String name) {
        return ConsumerRules.withRequiredLevel(direct.toBuilder()
                .name(name)
                .durableName(name)
                .direct(false)
                .deliverSubject(direct.deliverSubject() + "-replaced")
                .ackPolicy(AckPolicy.FLOW_CONTROL)
                .ackWait(0)
                .maxDeliver(-1)
                .maxAckPending(MAX_ACK_PENDING)
                .inactiveThreshold(0)
                .build());
    }
}
