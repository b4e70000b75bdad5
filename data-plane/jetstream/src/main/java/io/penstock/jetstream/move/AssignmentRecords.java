package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.PendingRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.stream.GroupStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.agrona.collections.LongHashSet;

/**
 * Proposes the records that create, adopt, update and remove a group's streams, and answers the client that asked the
 * metadata for the change. Owned by the loop.
 */
final class AssignmentRecords {

    private final GroupContext group;
    private final GroupStreams leaders;
    private final PendingRequests requests;
    private final AssignmentReplies replies;
    private final UnservedStreams unserved;
    private final Consumer<StreamMachine> adopted;
    private final Consumer<StreamAssignment> reconsider;

    /** Generations whose creation is on its way into the log. */
    private final LongHashSet creating = new LongHashSet();

    /** Generations whose removal is on its way into the log. */
    private final LongHashSet removing = new LongHashSet();

    /** @param reconsider hears of an assignment that needs more than the record that was just applied */
    AssignmentRecords(
            GroupContext group,
            GroupStreams leaders,
            PendingRequests requests,
            AssignmentReplies replies,
            UnservedStreams unserved,
            Consumer<StreamMachine> adopted,
            Consumer<StreamAssignment> reconsider) {
        this.group = group;
        this.leaders = leaders;
        this.requests = requests;
        this.replies = replies;
        this.unserved = unserved;
        this.adopted = adopted;
        this.reconsider = reconsider;
    }

    /** What was on its way into the log has no outcome here. */
    void forget() {
        creating.clear();
        removing.clear();
    }

    /** Gives a stream the generation and version of an assignment. */
    void adopt(StreamAssignment assignment, StreamMachine stream) {
        if (!creating.add(assignment.generation())) {
            return;
        }
        unserved.renumber(stream, assignment.generation(), assignment.version(), new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                creating.remove(assignment.generation());
                unserved.settled(stream);
                adopted.accept(stream);
                leaders.reconfigured(stream);
                answer(assignment, result);
                reconsider.accept(assignment);
            }

            @Override
            public void unknown(Throwable cause) {
                creating.remove(assignment.generation());
            }
        });
    }

    /** Answers the client of a stream that cannot be served. */
    void refuseOffline(StreamAssignment assignment) {
        answer(assignment, new ApplyResult.Refused(JsError.STREAM_OFFLINE.of()));
    }

    void create(StreamAssignment assignment) {
        create(
                assignment,
                new ByteWriter(512)
                        .text(assignment.account())
                        .block(JetStreamJson.write(assignment.config()))
                        .varint(assignment.generation())
                        .varint(assignment.version())
                        .varint(assignment.created())
                        .toBytes());
    }

    /** Creates the stream as one that is being imported. */
    void createForImport(StreamAssignment assignment) {
        create(assignment, Importer.creation(assignment, assignment.created()));
    }

    private void create(StreamAssignment assignment, byte[] body) {
        if (group.streams().incomplete()) {
            // It may be one of those whose copy is on its way. Another replica is about to lead, and has them all.
            return;
        }
        if (!creating.add(assignment.generation())) {
            return;
        }
        group.propose(RecordType.STREAM_CREATE, 0, body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                creating.remove(assignment.generation());
                answer(assignment, result);
                // Changed meanwhile: the version of now is what counts.
                StreamAssignment now = group.assignments().get(assignment.account(), assignment.stream());
                if (now != null && now.version() > assignment.version()) {
                    reconsider.accept(now);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                creating.remove(assignment.generation());
            }
        });
    }

    void update(StreamMachine stream, StreamAssignment assignment) {
        StreamLeader leader = StreamLeader.of(stream);
        if (leader != null) {
            var all = group.assignments().ofAccount(assignment.account()).spliterator();
            leader.ledConsumers()
                    .beforeUpdate(
                            assignment.config(),
                            StreamSupport.stream(all, false).map(StreamAssignment::config));
        }
        DeferredCleanup.proposeUpdate(
                group, stream, assignment.config(), assignment.version(), result -> answer(assignment, result));
    }

    private void answer(StreamAssignment assignment, ApplyResult result) {
        // Of a stream on its way, the group that still has it answers.
        if (assignment.request() == null || !assignment.group().equals(group.assignedName())) {
            return;
        }
        requests.answered(assignment);
        StreamMachine stream = group.streams().byGeneration(assignment.generation());
        StreamLeader leader = stream == null ? null : leaders.led(stream.id());

        switch (result) {
            case ApplyResult.Refused refused -> replies.assigned(assignment, null, refused.error());
            case null, default -> {
                if (leader != null) {
                    replies.assigned(assignment, leader, null);
                } else if (group.leading()) {
                    replies.assigned(assignment, null, JsError.STREAM_NOT_FOUND.of());
                }
            }
        }
    }

    void remove(long generation) {
        StreamMachine stream = group.streams().byGeneration(generation);
        if (stream == null || !removing.add(generation)) {
            return;
        }
        String name = stream.config().name();
        group.propose(RecordType.STREAM_DELETE, stream.id(), StreamSet.deletionOf(stream), new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                removing.remove(generation);
                // It may be on its way here again.
                StreamAssignment now = group.assignments().get(stream.account(), name);
                if (now != null
                        && now.generation() == generation
                        && now.target().equals(group.assignedName())) {
                    reconsider.accept(now);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                removing.remove(generation);
            }
        });
    }
}
