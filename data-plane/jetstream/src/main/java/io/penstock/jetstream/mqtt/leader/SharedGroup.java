package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttStep;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Hands a shared group's messages to its connected members in turn. The log has the unacknowledged messages, but not who
 * holds them. Each member and each open delivery holds a reference to this object.
 */
final class SharedGroup extends QueueTask {
    /** Bounds what a new leader reads in one turn. */
    private static final int MAX_UNACKNOWLEDGED = 32_768;

    interface Member {
        /** A member that says no offers itself again once it has room. */
        boolean canTake();

        void take(SharedGroup group, long sequence, MqttMessage message);
    }

    private final QueueContext queue;
    private final long id;
    private final String filter;
    private final Consumer<SharedGroup> unused;
    private final QueueCursor cursor;
    private final StepBatch steps;
    private final LinkedHashSet<Member> available = new LinkedHashSet<>();
    /** Unacknowledged messages that no member holds. */
    private final TreeSet<Long> unassigned = new TreeSet<>();

    private final Set<Long> assigned = new HashSet<>();
    private int references;

    /** @param unused is told when no reference is left and the log has all steps */
    SharedGroup(QueueContext queue, Watches watches, MqttSessionState state, Consumer<SharedGroup> unused) {
        super(queue.stream());
        this.queue = queue;
        this.id = state.id();
        this.filter = state.name();
        this.unused = unused;
        this.cursor = new QueueCursor(queue, watches, this);
        this.steps = new StepBatch(queue, state);
        cursor.follow(state);
        state.inFlight().forEach(step -> unassigned.add(step.sequence()));
    }

    String filter() {
        return filter;
    }

    SharedGroup retain() {
        references++;
        return this;
    }

    private void release() {
        references--;
        wake();
    }

    void offer(Member member) {
        if (available.add(member)) {
            wake();
        }
    }

    void leave(Member member) {
        available.remove(member);
        release();
    }

    /** Notes that a member still holds a message from an earlier link. */
    void reclaim(long sequence) {
        if (unassigned.remove(sequence)) {
            assigned.add(sequence);
        }
    }

    void giveBack(long sequence) {
        if (assigned.remove(sequence)) {
            unassigned.add(sequence);
        }
        release();
    }

    void acknowledge(long sequence, Runnable done) {
        assigned.remove(sequence);
        unassigned.remove(sequence);
        steps.add(MqttStep.Kind.DONE, sequence, 0, () -> {
            wake();
            done.run();
        });
        release();
    }

    @Override
    public void run(Allowance allowance) {
        try {
            MqttSessionState state = queue.table().get(id);
            if (queue.isOpen() && state != null) {
                deliver(state, allowance);
            }
        } finally {
            steps.flush();
        }
        if (references == 0 && steps.isLogged()) {
            cursor.close();
            unused.accept(this);
        }
    }

    private void deliver(MqttSessionState state, Allowance allowance) {
        while (!available.isEmpty()) {
            if (!allowance.remains()) {
                wake();
                return;
            }
            if (!available.getFirst().canTake()) {
                available.removeFirst();
                allowance.spend(1);
            } else if (hasMessage(state, allowance) && cursor.isLoadable(unassigned.first())) {
                deliverFirst(allowance);
            } else {
                return;
            }
        }
    }

    private boolean hasMessage(MqttSessionState state, Allowance allowance) {
        boolean wanted = unassigned.isEmpty()
                && assigned.size() < MAX_UNACKNOWLEDGED
                && queue.logRoom().admits(this);
        QueueCursor.Match match = wanted ? cursor.next(state, allowance) : null;
        if (match != null) {
            unassigned.add(match.sequence());
            steps.add(MqttStep.Kind.SENT_QOS1, match.sequence(), 0, this::wake);
        }
        return !unassigned.isEmpty();
    }

    private void deliverFirst(Allowance allowance) {
        MqttMessage message = cursor.load(unassigned.first(), allowance);
        long sequence = unassigned.removeFirst();
        if (message == null) {
            steps.add(MqttStep.Kind.DONE, sequence, 0, this::wake);
            return;
        }
        Member member = available.removeFirst();
        available.add(member);
        assigned.add(sequence);
        member.take(retain(), sequence, message);
    }
}
