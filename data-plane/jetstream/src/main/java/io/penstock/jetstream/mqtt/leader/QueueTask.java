package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.consumer.context.Dispatcher;
import io.penstock.jetstream.stream.StreamLeader;

/** Work that takes turns with the group's consumers, and runs only while the leader holds its lease. */
abstract class QueueTask implements Dispatcher.Task {
    private final StreamLeader stream;

    QueueTask(StreamLeader stream) {
        this.stream = stream;
    }

    /** Has the task run at the end of a turn. */
    void wake() {
        stream.dispatcher().ready(this);
    }

    @Override
    public String account() {
        return stream.account().name();
    }

    @Override
    public String name() {
        return "of " + stream.name() + " in account " + account();
    }
}
