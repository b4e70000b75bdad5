package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.state.mqtt.MqttDueWill;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps due wills from coming after newer messages. A client connects only once its will is published, and a will is not
 * repeated after a message that replaces it. That is any message on its topic if the will is retained or its client is
 * back; otherwise the topic may be a fleet's common list of events. Owned by the loop.
 */
final class WillOrder {

    /** An entry's heap without its client id. {@link LiveCopies} charges for a will that awaits its stream. */
    private static final int ENTRY_BYTES = 256;

    /** One due will. */
    final class Entry {
        private final long id;
        private final String clientId;

        /** Null until the tenant's stream is awaited. */
        private String subject;

        private boolean replaceable;
        private boolean published;
        private boolean replaced;
        private Runnable endWatch;
        private Runnable ifReplaced = () -> {};

        private Entry(long id, String clientId, boolean replaceable) {
            this.id = id;
            this.clientId = clientId;
            this.replaceable = replaceable;
        }

        /** The will is retained, queued and routed. Only the tenant's stream may still lack it. */
        void published() {
            published = true;
        }

        /** The will has been routed on this subject, and may have to be repeated. */
        void awaitsStream(String routedOn) {
            subject = routedOn;
            watch();
        }

        /** Runs {@code repeat} after a delay, or {@code giveUp} as soon as the will is replaced. */
        void repeatLater(long nanos, Runnable repeat, Runnable giveUp) {
            if (replaced) {
                giveUp.run();
                return;
            }
            Runnable cancel = queue.later(nanos, () -> {
                ifReplaced = () -> {};
                repeat.run();
            });
            ifReplaced = () -> {
                cancel.run();
                giveUp.run();
            };
        }

        private void watch() {
            if (replaceable && subject != null && endWatch == null) {
                endWatch = queue.topics().watch(subject, this::replace);
            }
        }

        private void replace() {
            replaced = true;
            if (published) {
                // This precedes the newer message in the log, so the next leader does not repeat the will either.
                queue.propose(new MqttRecord.WillDone(id), _ -> {});
            }
            ifReplaced.run();
        }
    }

    private final QueueContext queue;
    private final Map<Long, Entry> byId = new HashMap<>();
    private final Map<String, List<Entry>> byClientId = new HashMap<>();
    private long lastAdded;

    WillOrder(QueueContext queue) {
        this.queue = queue;
    }

    /** Adds the next due will, and returns it; null if all are added. */
    MqttDueWill addNext() {
        MqttDueWill due = queue.table().dueWillAfter(lastAdded);
        if (due != null) {
            lastAdded = due.id();
            StoredWill stored = StoredWill.decode(due.message());
            MqttSessionState session = queue.table().session(stored.clientId());
            // Will ids and epochs come from one counter.
            boolean isBack = session != null && session.epoch() > due.id();
            Entry entry = new Entry(
                    due.id(), stored.clientId(), isBack || stored.will().retain());
            byId.put(due.id(), entry);
            if (!entry.clientId.isEmpty()) {
                byClientId
                        .computeIfAbsent(entry.clientId, _ -> new ArrayList<>(1))
                        .add(entry);
            }
            queue.charge(ENTRY_BYTES + entry.clientId.length());
        }
        return due;
    }

    Entry get(MqttDueWill due) {
        return byId.get(due.id());
    }

    void remove(MqttDueWill due) {
        Entry entry = byId.remove(due.id());
        byClientId.computeIfPresent(entry.clientId, (_, own) -> own.remove(entry) && own.isEmpty() ? null : own);
        if (entry.endWatch != null) {
            entry.endWatch.run();
        }
        queue.charge(-ENTRY_BYTES - entry.clientId.length());
    }

    void clientIsBack(String clientId) {
        for (Entry entry : byClientId.getOrDefault(clientId, List.of())) {
            entry.replaceable = true;
            entry.watch();
        }
    }

    /** Whether a will of this client may not have been published yet. */
    boolean holdsBack(String clientId) {
        return queue.table().dueWillAfter(lastAdded) != null
                || byClientId.getOrDefault(clientId, List.of()).stream().anyMatch(entry -> !entry.published);
    }
}
