package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.Receivers;

/** Writes the {@link Receivers} of a stream that has had a standby or mirror. Called on the loop. */
public final class ReceiverNotes {
    private ReceiverNotes() {}

    /** Call it once the receiver has the messages, and before proposing the record that gives them up. */
    public static void write(GroupContext group, StreamMachine stream, String receiver, boolean redriven) {
        if (!stream.features().deletions().exists()) {
            return;
        }
        if (stream.isVolatile()) {
            stream.features().receivers().add(receiver, redriven);
        } else {
            group.propose(stream.account(), CutRecord.receiver(stream.id(), receiver, redriven), Waiter.NOBODY);
        }
    }
}
