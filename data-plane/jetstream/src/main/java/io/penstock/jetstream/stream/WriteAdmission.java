package io.penstock.jetstream.stream;

import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps messages from the log of a group while its node has no room for them. On a disk that is nearly full they are
 * refused, before the disk itself refuses what must not be refused: acknowledgements, deletes, checkpoints. Only the
 * markers that delete a key or an object pass. While checkpoints lag messages wait here, in order, and the bounds of what
 * may wait for a stream turn away the rest. Owned by the loop.
 */
public final class WriteAdmission {
    private static final long LOOK_NANOS = 20_000_000L;

    private final GroupContext group;
    private final DiskSpace room;
    private final ArrayDeque<Incoming> waiting = new ArrayDeque<>();

    /** The keys and objects whose markers are on their way into the log of a full disk. */
    private final Set<Marked> deleting = new HashSet<>();

    private record Marked(long stream, String subject) {}

    WriteAdmission(GroupContext group) {
        this.group = group;
        this.room = group.room();
    }

    /** Puts a message into the log, now or when there is room, or refuses it. */
    void propose(Incoming command) {
        if (group.writable() && room.full()) {
            proposeIfDeleting(command);
        } else if (!group.writable() || passes(command)) {
            group.propose(command.stream().account().name(), command.record(), command);
        }
    }

    /** A subject has one marker on its way at a time, because the next is judged by the state that the first leaves. */
    private void proposeIfDeleting(Incoming command) {
        StreamWriter stream = command.stream();
        Marked marked = command instanceof PublishCommand publish
                        && DeleteMarkers.deletesSomething(stream.machine(), publish, room.halfOfReserveUsed())
                ? new Marked(stream.id(), publish.subject())
                : null;
        if (marked == null || deleting.contains(marked)) {
            command.applied(new ApplyResult.Refused(JsError.STORAGE_RESOURCES_EXCEEDED.of()));
        } else if (passes(command)) {
            deleting.add(marked);
            group.propose(stream.account().name(), command.record(), command);
            group.afterPending(stream.account().name(), () -> deleting.remove(marked));
        }
    }

    private boolean passes(Incoming command) {
        if (waiting.isEmpty() && !room.behind()) {
            return true;
        }
        if (waiting.isEmpty()) {
            var _ = group.loop().schedule(LOOK_NANOS, this::look);
        }
        waiting.add(command);
        return false;
    }

    private void look() {
        if (waiting.isEmpty()) {
            return;
        }
        if (room.behind()) {
            var _ = group.loop().schedule(LOOK_NANOS, this::look);
            return;
        }
        // Through their streams again: much may have changed meanwhile.
        ArrayDeque<Incoming> due = new ArrayDeque<>(waiting);
        waiting.clear();
        due.forEach(Incoming::run);
    }

    /** Removes and returns what waits for one stream, in order. */
    List<Incoming> withdraw(StreamWriter stream) {
        List<Incoming> own =
                waiting.stream().filter(command -> command.stream() == stream).toList();
        waiting.removeIf(command -> command.stream() == stream);
        return own;
    }

    /** This node leads no more: nobody here knows what will become of what waits. */
    public void abandon(Throwable cause) {
        ArrayDeque<Incoming> dropped = new ArrayDeque<>(waiting);
        waiting.clear();
        dropped.forEach(command -> command.notProposed(cause));
    }
}
