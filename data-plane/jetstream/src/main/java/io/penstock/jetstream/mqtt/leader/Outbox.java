package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.mqtt.wire.Sent;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttStep;
import io.penstock.jetstream.state.mqtt.MqttStep.Kind;
import io.penstock.jetstream.state.mqtt.MqttSubscription;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Delivers to one connection, in the queue's order. A message leaves only after the log has its packet id. */
final class Outbox extends QueueTask implements SharedGroup.Member {
    private record Unsent(Sent sent, Kind stage, boolean duplicate) {}

    private final QueueContext queue;
    private final SharedGroups groups;
    private final Recipient recipient;
    private final long session;
    private final long epoch;
    private final Window window;
    private final QueueCursor cursor;
    private final StepBatch steps;

    /** Deliveries from earlier connections or links that have no place in the window yet. */
    private final ArrayDeque<MqttStep> owed = new ArrayDeque<>(0);
    /** Deliveries that are in the log and in the window. */
    private final ArrayDeque<Unsent> unsent = new ArrayDeque<>(0);
    /** The group of each open shared delivery. It may have ended, and another may have its filter. */
    private final Map<Sent, SharedGroup> borrowed = new LinkedHashMap<>();

    private List<SharedGroup> joined = List.of();
    private boolean forgetting;
    private boolean closed;

    Outbox(
            QueueContext queue,
            Watches watches,
            SharedGroups groups,
            Recipient recipient,
            MqttSessionState state,
            int windowSize) {
        super(queue.stream());
        this.queue = queue;
        this.groups = groups;
        this.recipient = recipient;
        this.session = state.id();
        this.epoch = state.epoch();
        this.window = new Window(queue, windowSize, state.lastPacketId());
        this.cursor = new QueueCursor(queue, watches, this);
        this.steps = new StepBatch(queue, state);
    }

    /** Begins after what the connection already has: the session's messages up to a sequence, and these shared ones. */
    void start(long lastSequence, List<Sent> shared) {
        for (MqttStep step : queue.table().get(session).inFlight()) {
            if (step.sequence() <= lastSequence) {
                window.add(sent(step));
            } else {
                owed.add(step);
            }
        }
        for (Sent sent : shared) {
            window.add(sent);
            SharedGroup group = groups.acquire(sent.sharedFilter());
            if (group != null) {
                group.reclaim(sent.sequence());
                borrowed.put(sent, group);
            }
        }
        subscriptionsChanged();
    }

    private static Sent sent(MqttStep step) {
        return new Sent(step.packetId(), step.sequence(), null);
    }

    void subscriptionsChanged() {
        if (!closed) {
            MqttSessionState state = queue.table().get(session);
            cursor.follow(state);
            join(state.subscriptions());
            wake();
        }
    }

    private void join(List<MqttSubscription> subscriptions) {
        List<SharedGroup> before = joined;
        joined = subscriptions.stream()
                .filter(MqttSubscription::shared)
                .map(each -> groups.acquire(each.filter()))
                .toList();
        before.forEach(group -> group.leave(this));
    }

    /** @param done runs once the acknowledgement is in the log */
    void acknowledge(Sent sent, Acknowledgement kind, Runnable done) {
        if (sent.sharedFilter() != null) {
            window.remove(sent);
            SharedGroup group =
                    borrowed.containsKey(sent) ? borrowed.remove(sent) : groups.acquire(sent.sharedFilter());
            if (group == null) {
                done.run();
            } else {
                group.acknowledge(sent.sequence(), done);
            }
        } else if (kind == Acknowledgement.PUBREC) {
            steps.add(Kind.RECEIVED, sent.sequence(), 0, () -> {
                if (!closed) {
                    recipient.release(sent);
                }
                done.run();
            });
        } else {
            window.remove(sent);
            steps.add(Kind.DONE, sent.sequence(), 0, done);
        }
        wake();
    }

    @Override
    public void run(Allowance allowance) {
        if (closed || !queue.isOpen() || !recipient.peer().isOpen()) {
            return;
        }
        try {
            while (!owed.isEmpty() && window.hasRoom()) {
                MqttStep step = owed.remove();
                unsent.add(new Unsent(window.add(sent(step)), step.kind(), true));
            }
            send(allowance);
            if (owed.isEmpty() && window.hasRoom()) {
                joined.forEach(group -> group.offer(this));
                assign(allowance);
            }
        } finally {
            flush();
        }
    }

    /** Gives packet ids to new messages. */
    private void assign(Allowance allowance) {
        MqttSessionState state = queue.table().get(session);
        while (window.hasRoom() && queue.logRoom().admits(this)) {
            QueueCursor.Match match = cursor.next(state, allowance);
            if (match == null) {
                break;
            }
            Sent sent = window.addOwn(match.sequence());
            Kind stage = match.qos() == 2 ? Kind.SENT_QOS2 : Kind.SENT_QOS1;
            steps.add(stage, sent.sequence(), sent.packetId(), () -> {
                unsent.add(new Unsent(sent, stage, false));
                wake();
            });
        }
        forgetDrained(state);
    }

    /** Logs the end of former subscriptions, after the steps that send their last messages. */
    private void forgetDrained(MqttSessionState state) {
        long drained = 0;
        for (MqttSubscription each : state.ended()) {
            drained = cursor.hasPassed(each.end()) ? each.end() : drained;
        }
        if (drained > 0 && !forgetting) {
            forgetting = true;
            flush();
            queue.propose(new MqttRecord.Drained(session, epoch, drained), _ -> {
                forgetting = false;
                subscriptionsChanged();
            });
        }
    }

    private void send(Allowance allowance) {
        while (!unsent.isEmpty() && recipient.linkRoom().admits(this)) {
            Unsent next = unsent.getFirst();
            if (!allowance.remains()) {
                wake();
                return;
            }
            if (!cursor.isLoadable(next.sent.sequence())) {
                return;
            }
            MqttMessage message = next.stage == Kind.RECEIVED ? null : cursor.load(next.sent.sequence(), allowance);
            unsent.remove();
            if (message != null) {
                recipient.deliver(next.sent, next.stage == Kind.SENT_QOS2 ? 2 : 1, next.duplicate, message);
            } else if (next.duplicate && next.stage != Kind.SENT_QOS1) {
                // Also if the queue dropped the message, because the client may still hold its packet id.
                recipient.release(next.sent);
            } else {
                acknowledge(next.sent, Acknowledgement.DISCARD, () -> {});
            }
        }
    }

    @Override
    public boolean canTake() {
        return window.hasRoom() && recipient.linkRoom().admits(this);
    }

    @Override
    public void take(SharedGroup group, long sequence, MqttMessage message) {
        Sent sent = window.addShared(sequence, group.filter());
        borrowed.put(sent, group);
        recipient.deliver(sent, 1, false, message);
    }

    /** Proposes the steps so far. */
    void flush() {
        steps.flush();
    }

    /** Stops delivering, and returns unacknowledged shared messages to their groups. */
    void close() {
        closed = true;
        flush();
        cursor.close();
        window.clear();
        borrowed.forEach((sent, group) -> group.giveBack(sent.sequence()));
        borrowed.clear();
        join(List.of());
        queue.logRoom().remove(this);
        recipient.linkRoom().remove(this);
    }
}
