package io.penstock.jetstream.host;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;

/** Streams on their way out of a backup: in the log, and not shown to anybody. */
final class HiddenStreams {
    private HiddenStreams() {}

    /** Removes those that an earlier process left: a restore ends with the process it began in. */
    static void removeAll(GroupContext group) {
        for (StreamMachine stream : group.streams().all()) {
            if (stream.isHidden() && !stream.archive().isTombstone()) {
                group.propose(RecordType.STREAM_DELETE, stream.id(), StreamSet.deletionOf(stream), Waiter.NOBODY);
            }
        }
    }
}
