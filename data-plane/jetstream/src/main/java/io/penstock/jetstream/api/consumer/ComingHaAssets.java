package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashSet;
import java.util.Set;

/**
 * Consumers with replicas that this loop has proposed and that are not applied yet. Each has its place under {@code
 * max_ha_assets} from the moment it is admitted, so that requests that come at once do not share one. Owned by the loop.
 */
final class ComingHaAssets {
    private record Coming(String group, long stream, String consumer) {}

    private final Set<Coming> coming = new HashSet<>();

    /**
     * Takes a place on each node of the stream, if the consumer comes to have replicas.
     *
     * @return to be run when the proposal has its outcome, whichever
     * @throws io.penstock.protocol.jetstream.JsException 10023 when a node has none left
     */
    Runnable admit(StreamLeader stream, String name, ConsumerConfig config) {
        GroupContext group = stream.group();
        Coming asset = new Coming(group.name(), stream.id(), name);
        if (!group.replicated() || !adds(stream, name, config) || coming.contains(asset)) {
            return () -> {};
        }
        Assignments cluster = group.assignments();
        if (!cluster.admitHaAsset(asset.group())) {
            throw JsError.INSUFFICIENT_RESOURCES.raise();
        }
        coming.add(asset);
        return () -> {
            if (coming.remove(asset)) {
                cluster.releaseHaAsset(asset.group());
            }
        };
    }

    private static boolean adds(StreamLeader stream, String name, ConsumerConfig config) {
        StreamConfig parent = stream.machine().config();
        ConsumerState existing = stream.machine().consumer(name);
        return ConsumerRules.replicas(config, parent) > 1
                && (existing == null || ConsumerRules.replicas(existing.config(), parent) <= 1);
    }
}
