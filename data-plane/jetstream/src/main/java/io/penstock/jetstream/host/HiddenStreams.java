package io.penstock.jetstream.host;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;

/** Streams on their way out of a backup: in the log, and not there for anybody. */
final class HiddenStreams {
    private HiddenStreams() {}

    static boolean is(StreamMachine stream) {
        return stream.isHidden();
    }

    /** Removes those a process left that ended: a restore ends with the process it began in. */
    static void removeAll(HostedGroup engine) {
        for (StreamMachine stream : engine.streams().all()) {
            if (is(stream)) {
                engine.propose(RecordType.STREAM_DELETE, stream.id(), new byte[0], Waiter.NOBODY);
            }
        }
    }
}
