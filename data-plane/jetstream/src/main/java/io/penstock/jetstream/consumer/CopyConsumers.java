package io.penstock.jetstream.consumer;

import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Prepares the consumers of mirrors and sources for a stream's change from limits to another retention. */
final class CopyConsumers {
    /** Holds until the copy connects again and sends its own configuration. */
    private static final int MAX_ACK_PENDING = 1_000;

    private static final long HEARTBEAT_NANOS = 1_000_000_000L;

    /** Bounds the search for one copy's consumers. It has several only just after it has connected again. */
    private static final int MAX_PER_COPY = 64;

    private CopyConsumers() {}

    /** A bucket's reader may not have a durable consumer, so its copy does not count. */
    private static boolean feedsCopy(ConsumerState consumer) {
        ConsumerConfig config = consumer.config();
        return config.direct()
                && config.sourcing()
                && !ConsumerRules.isPooled(config)
                && !ConsumerRules.isReaders(config)
                && !ConsumerRules.feedsFailover(config)
                && consumer.name().lastIndexOf('-') > 0;
    }

    private static String durableName(ConsumerState consumer) {
        return consumer.name().substring(0, consumer.name().lastIndexOf('-'));
    }

    private static boolean feedsExternalCopy(ConsumerContext context, ConsumerState consumer) {
        Map<String, String> metadata = consumer.config().metadata();
        return feedsCopy(consumer)
                && Stream.of("_nats.mirror.", "_nats.src.")
                        .filter(key -> metadata.containsKey(key + "acc"))
                        .anyMatch(key -> !metadata.get(key + "acc")
                                        .equals(context.account().name())
                                || !metadata.getOrDefault(key + "domain", "")
                                        .equals(context.group().options().domain()));
    }

    /** The consumers of the copy in another account or domain that asks for this name. */
    static List<ConsumerState> ofExternalCopy(ConsumerContext context, String name) {
        return context.machine().consumerTable().after(name + "-", MAX_PER_COPY).stream()
                .filter(consumer -> feedsExternalCopy(context, consumer)
                        && durableName(consumer).equals(name))
                .toList();
    }

    /** Whether this is the newest consumer of a copy in another account or domain. The origin has no other record of that copy. */
    static boolean isOnlyRecord(ConsumerContext context, ConsumerState consumer) {
        return context.machine().config().retention() == RetentionPolicy.LIMITS
                && feedsExternalCopy(context, consumer)
                && ofExternalCopy(context, durableName(consumer)).stream()
                        .noneMatch(other -> other.id() > consumer.id());
    }

    /**
     * Replaces each consumer without acknowledgements by the durable one that its copy asks for next. Nobody knows what the
     * copy has stored, so the durable consumer begins where the other began, and the copy drops the repeats.
     */
    static void makeDurable(ConsumerContext context) {
        List<ConsumerState> newestFirst = context.machine().consumers().stream()
                .filter(CopyConsumers::feedsCopy)
                .sorted(Comparator.comparingInt(ConsumerState::id).reversed())
                .toList();
        for (ConsumerState consumer : newestFirst) {
            create(context, durable(consumer.config(), durableName(consumer)));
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
                .filter(copy -> !StreamRole.of(copy).isStandby()
                        && !copy.sealed()
                        && !context.account().isReplaced(copy))
                .forEach(copy -> {
                    for (Source source : Source.allOf(copy).values()) {
                        StreamSource from = source.config();
                        if (origins.contains(from.name()) && isInDomain(context, from) && from.consumer() == null) {
                            create(context, missing(context, copy, source));
                        }
                    }
                });
    }

    private static boolean isInDomain(ConsumerContext context, StreamSource from) {
        return from.external() == null
                || List.of("", "$JS." + context.group().options().domain() + ".API")
                        .contains(from.external().api());
    }

    private static ConsumerConfig missing(ConsumerContext context, StreamConfig copy, Source source) {
        StreamSource from = source.config();
        boolean shared = copy.sources().stream()
                        .filter(other -> other.name().equals(from.name()))
                        .count()
                > 1;
        String name = source.consumerName(
                Source.CopyId.of(
                        Failover.firstName(copy),
                        context.account().name(),
                        context.group().options().domain()),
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
