package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttStep;
import java.util.ArrayList;
import java.util.List;

/** Gathers the delivery steps of one session or shared group into records. */
final class StepBatch {
    private static final int MAX_RECORD_STEPS = 256;

    private final QueueContext queue;
    private final long session;
    private final long epoch;
    private List<MqttStep> steps = new ArrayList<>();
    private List<Runnable> waiting = new ArrayList<>();
    private int unlogged;

    StepBatch(QueueContext queue, MqttSessionState session) {
        this.queue = queue;
        this.session = session.id();
        this.epoch = session.epoch();
    }

    /** @param logged runs once the record is applied, also if the session has ended or changed hands by then */
    void add(MqttStep.Kind kind, long sequence, int packetId, Runnable logged) {
        steps.add(new MqttStep(kind, sequence, packetId));
        waiting.add(logged);
        unlogged++;
        if (steps.size() >= MAX_RECORD_STEPS) {
            flush();
        }
    }

    void flush() {
        if (!steps.isEmpty()) {
            MqttRecord record = new MqttRecord.Progress(session, epoch, steps);
            List<Runnable> done = waiting;
            steps = new ArrayList<>();
            waiting = new ArrayList<>();
            queue.propose(record, _ -> {
                unlogged -= done.size();
                done.forEach(Runnable::run);
            });
        }
    }

    boolean isLogged() {
        return unlogged == 0;
    }
}
