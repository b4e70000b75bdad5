package io.penstock.jetstream.api.request;

import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ConsumerInfo;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.PriorityGroupState;
import io.penstock.protocol.jetstream.SequenceInfo;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Shows consumers the way the API does. */
public final class ConsumerViews {
    private ConsumerViews() {}

    /** A consumer, with metadata about the server's version when {@code versions}. */
    public static ConsumerInfo consumer(StreamLeader stream, ConsumerLeader consumer, boolean versions) {
        return consumer(stream.group(), stream.machine(), consumer.live(), consumer, versions);
    }

    /** A consumer as a node has it that does not lead its stream: who waits and what is undelivered only leaders know. */
    public static ConsumerInfo replica(GroupContext group, StreamMachine stream, ConsumerState consumer) {
        return consumer(group, stream, consumer, null, true);
    }

    /** @param led the consumer at work, null where it is not led */
    private static ConsumerInfo consumer(
            GroupContext group, StreamMachine stream, ConsumerState consumer, ConsumerLeader led, boolean versions) {
        return new ConsumerInfo(
                stream.config().name(),
                consumer.name(),
                GoTime.instant(consumer.created()),
                config(ClusterViews.config(group, stream), consumer, versions),
                new SequenceInfo(
                        consumer.deliveredConsumer(), consumer.highestDelivered(), time(consumer.deliveredAt())),
                new SequenceInfo(consumer.ackFloorConsumer(), consumer.ackFloorStream(), time(consumer.ackedAt())),
                consumer.ackPending(),
                (int) consumer.redelivered(),
                led == null ? 0 : led.numWaiting(),
                led == null ? 0 : led.numPending(),
                ClusterViews.ofConsumer(group, consumer.config().numReplicas()),
                led != null && led.pushBound(),
                led != null && led.paused(),
                led == null ? 0 : led.pauseRemaining(),
                GoTime.instant(group.loop().now()),
                priorityGroups(consumer.config(), led));
    }

    /** As in nats-server, only the first group is shown, and all groups share one pin. */
    private static List<PriorityGroupState> priorityGroups(ConsumerConfig config, ConsumerLeader led) {
        if (config.priorityGroups().isEmpty()) {
            return List.of();
        }
        String group = config.priorityGroups().getFirst();
        return List.of(led == null ? PriorityGroupState.unpinned(group) : led.priorityGroup(group));
    }

    /** Never with more replicas than the stream has, which may have had more when the consumer was made. */
    private static ConsumerConfig config(StreamConfig stream, ConsumerState consumer, boolean versions) {
        ConsumerConfig config = consumer.config();
        int most = stream.numReplicas();
        if (config.numReplicas() > most) {
            config = config.toBuilder().numReplicas(most).build();
        }
        return versions ? config.toBuilder().metadata(withLevel(config)).build() : config;
    }

    private static Instant time(long nanos) {
        return nanos == 0 ? null : GoTime.instant(nanos);
    }

    /** The level a consumer asks of a server changes as it is paused and resumed. */
    private static Map<String, String> withLevel(ConsumerConfig config) {
        Map<String, String> all = Views.withVersion(config.metadata());
        all.put("_nats.req.level", ConsumerRules.requiredLevel(config));
        return all;
    }
}
