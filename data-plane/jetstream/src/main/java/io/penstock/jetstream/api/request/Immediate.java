package io.penstock.jetstream.api.request;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.function.Supplier;

/** Changes to messages: through the log, or at once when the stream's messages are in memory only. */
public final class Immediate {
    private Immediate() {}

    public static void propose(
            StreamLeader stream, RecordType type, byte[] body, Supplier<ApplyResult> inMemory, Waiter waiter) {
        if (stream.machine().isVolatile()) {
            waiter.applied(inMemory.get());
        } else {
            stream.group().propose(type, stream.id(), body, waiter);
        }
    }
}
