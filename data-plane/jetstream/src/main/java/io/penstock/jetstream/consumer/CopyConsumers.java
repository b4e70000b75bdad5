package io.penstock.jetstream.consumer;

import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.List;
import java.util.stream.Stream;

/** Prepares the consumers of mirrors and sources for a stream's change from limits to another retention. */
final class CopyConsumers {
    /** Holds until the copy connects again and sends its own configuration. */
    private static final int MAX_ACK_PENDING = 1_000;

    private static final long HEARTBEAT_NANOS = 1_000_000_000L;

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
            create(context, durable(config, name));
            byte[] delete = new ByteWriter(32).text(consumer.name()).toBytes();
            DeferredCleanup.propose(context.group(), context.machine(), RecordType.CONSUMER_DELETE, delete, _ -> {});
        }
    }

    /** Adds the consumers of the account's copies that are not connected. The log refuses those that exist by then. */
    static void addMissing(ConsumerContext context, Stream<StreamConfig> inRegion) {
        Stream<StreamConfig> elsewhere = context.account().remote().byName().stream()
                .flatMap(List::stream)
                .map(RemoteStream::config);
        List<String> origins = Failover.names(context.machine().config());
        Stream.concat(inRegion, elsewhere)
                .filter(copy -> copy.mirror() != null || !copy.sources().isEmpty())
                .filter(copy -> !Failover.isMirror(copy)
                        && !copy.sealed()
                        && !context.account().isFailedOver(copy))
                .forEach(copy -> {
                    for (Source source : Source.allOf(copy).values()) {
                        StreamSource from = source.config();
                        if (origins.contains(from.name()) && from.external() == null && from.consumer() == null) {
                            create(context, missing(context, copy, source));
                        }
                    }
                });
    }

    private static ConsumerConfig missing(ConsumerContext context, StreamConfig copy, Source source) {
        StreamSource from = source.config();
        boolean shared = copy.sources().stream()
                        .filter(other -> other.name().equals(from.name()))
                        .count()
                > 1;
        String name = source.consumerName(
                Failover.firstName(copy),
                context.account().name(),
                context.group().options().domain(),
                shared);
        ConsumerConfig.Builder config = ConsumerConfig.builder()
                .sourcing(true)
                .flowControl(true)
                .idleHeartbeat(HEARTBEAT_NANOS)
                .filterSubjects(source.filters())
                .deliverSubject("$JS.S." + name);
        if (from.optStartSeq() > 0) {
            config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(from.optStartSeq());
        } else if (from.optStartTime() != null) {
            config.deliverPolicy(DeliverPolicy.BY_START_TIME).optStartTime(from.optStartTime());
        }
        return durable(config.build(), name);
    }

    private static void create(ConsumerContext context, ConsumerConfig config) {
        ByteWriter put = new ByteWriter(512)
                .text(config.name())
                .text(ConsumerAction.CREATE.wire())
                .varint(0)
                .block(JetStreamJson.write(config));
        context.group().propose(RecordType.CONSUMER_PUT, context.machine().id(), put.toBytes(), _ -> {});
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
