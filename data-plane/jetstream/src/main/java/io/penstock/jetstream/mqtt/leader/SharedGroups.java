package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.state.mqtt.MqttSessionState;
import java.util.HashMap;
import java.util.Map;

/** The shared groups that have connected members or open deliveries. */
final class SharedGroups {
    private static final int GROUP_BYTES = 800;

    private final QueueContext queue;
    private final Watches watches;
    private final Map<Long, SharedGroup> byId = new HashMap<>();

    SharedGroups(QueueContext queue, Watches watches) {
        this.queue = queue;
        this.watches = watches;
    }

    /** Takes a reference to the group of a {@code $share/} filter; null if no session subscribes to it. */
    SharedGroup acquire(String filter) {
        MqttSessionState state = queue.table().group(filter);
        if (state == null) {
            return null;
        }
        return byId.computeIfAbsent(state.id(), id -> {
                    queue.charge(GROUP_BYTES);
                    return new SharedGroup(
                            queue, watches, state, group -> queue.charge(byId.remove(id, group) ? -GROUP_BYTES : 0));
                })
                .retain();
    }
}
