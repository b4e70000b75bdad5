package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.PendingRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.GroupStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayList;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Brings the streams of a group in line with the cluster's metadata: the leader makes what is assigned and missing,
 * changes what has an older version, removes what was taken away. Owned by the loop.
 */
public final class Reconciler {
    private static final long PAUSE = 250_000_000L;

    /** Answers whoever asked the metadata for a stream, or for a change of it. */
    public interface Replies {
        /**
         * @param stream null when it was refused
         * @param refused why, or null
         */
        void assigned(StreamAssignment assignment, StreamLeader stream, ApiError refused);
    }

    private final GroupContext engine;
    private final GroupStreams leaders;
    private final PeerRequests peers;
    private final PendingRequests requests;
    private final Replies replies;

    /** Whether this group, of those with the same name in the metadata, is the one to have a stream. */
    private final Predicate<StreamAssignment> accepts;

    /** Generations whose creation is on its way into the log. */
    private final LongHashSet creating = new LongHashSet();

    /** Streams on their way here, by generation. */
    private final Long2ObjectHashMap<Importer> importers = new Long2ObjectHashMap<>();

    /** Streams that are in another group by now and still hear publishes for it, by their id here. */
    private final Long2ObjectHashMap<PublishForwarder> handOvers = new Long2ObjectHashMap<>();

    /** Generations whose removal is on its way into the log. */
    private final LongHashSet removing = new LongHashSet();

    /**
     * Whether this node has heard all of the metadata that was there when it began to lead. Before that it makes nothing: a
     * stream that is missing may have been here and left, which an older view does not tell.
     */
    private boolean sure;

    /** Tells one time of leading from the next. */
    private int leadership;

    public Reconciler(
            GroupContext engine,
            GroupStreams leaders,
            PeerRequests peers,
            PendingRequests requests,
            Replies replies,
            Predicate<StreamAssignment> accepts) {
        this.engine = engine;
        this.leaders = leaders;
        this.peers = peers;
        this.requests = requests;
        this.replies = replies;
        this.accepts = accepts;
    }

    /** A stream is in this group from now on: by its log, by what the metadata says, or out of a backup. */
    public void arrived(StreamMachine stream) {
        leaders.hold(stream);
        if (engine.leading()) {
            lead(stream);
        }
    }

    /** Leads a stream if it is at work in this group. */
    public void lead(StreamMachine stream) {
        if (leaders.led(stream.id()) == null && owns(stream)) {
            leaders.lead(stream);
        }
    }

    /** This node leads from now on. */
    public void begin() {
        all();
        if (engine.clustered()) {
            catchUp(leadership);
        }
    }

    private void catchUp(int asking) {
        if (asking != leadership) {
            return;
        }
        engine.assignments().catchUp(current -> {
            if (asking != leadership) {
                return;
            }
            if (current) {
                sure = true;
                if (engine.leading()) {
                    all();
                }
            } else {
                var _ = engine.loop().schedule(PAUSE, () -> catchUp(asking));
            }
        });
    }

    /** This node leads no more: what was on its way has no outcome here. */
    public void forget() {
        leadership++;
        sure = false;
        creating.clear();
        removing.clear();
        importers.values().forEach(Importer::close);
        importers.clear();
        handOvers.values().forEach(PublishForwarder::close);
        handOvers.clear();
    }

    /** Whether a stream is at work in this group, by what the metadata says. */
    private boolean owns(StreamMachine stream) {
        Assignments view = engine.assignments();
        if (view == null) {
            return stream.phase() != Phase.IMPORTING;
        }
        if (stream.generation() == 0) {
            // From before the node joined: the metadata has yet to take it in.
            return false;
        }
        StreamAssignment assignment = view.get(stream.account(), stream.config().name());
        if (assignment == null || assignment.generation() != stream.generation()) {
            // Made by an entry of the metadata this node has not heard of yet.
            return stream.generation() > view.appliedIndex() && stream.phase() == Phase.SERVING;
        }
        return assignment.group().equals(engine.assignedName())
                && stream.phase() != Phase.IMPORTING
                && !outdated(assignment, stream);
    }

    /** Whether the log of this group knows of a later change of the assignment: it tells nothing of the present then. */
    private static boolean outdated(StreamAssignment assignment, StreamMachine stream) {
        return stream.version() > assignment.version();
    }

    /** Looks at every stream, as a new leader does. */
    public void all() {
        Assignments view = engine.assignments();
        if (view == null) {
            return;
        }
        for (StreamMachine stream : new ArrayList<>(engine.streams().all())) {
            StreamAssignment assignment =
                    view.get(stream.account(), stream.config().name());
            boolean known = stream.generation() > view.origin() && stream.generation() <= view.appliedIndex();
            if (known && (assignment == null || assignment.generation() != stream.generation())) {
                unassigned(stream.generation());
            } else if (known) {
                assigned(assignment);
            }
        }
        // Those that are on their way here are among them.
        new ArrayList<>(view.inGroup(engine.assignedName())).forEach(this::assigned);
    }

    public void assigned(StreamAssignment told) {
        StreamAssignment assignment = newest(told);
        StreamMachine stream = engine.streams().byGeneration(assignment.generation());
        if (stream != null && outdated(assignment, stream)) {
            return;
        }
        boolean comes = assignment.target().equals(engine.assignedName());
        if ((comes || assignment.group().equals(engine.assignedName())) && !accepts.test(assignment)) {
            return;
        }
        Importer importer = importers.get(assignment.generation());
        if (importer != null && (!comes || importer.assignment().version() != assignment.version())) {
            importers.remove(assignment.generation());
            importer.close();
            importer = null;
        }
        if (assignment.group().equals(engine.assignedName())) {
            stays(assignment, stream);
        } else if (comes) {
            if (stream == null) {
                create(assignment, Importer.creation(assignment, JetStreamJson.write(assignment.config())));
            } else if (stream.version() != assignment.version()) {
                // Left from an earlier move: what has happened elsewhere since is not in it.
                unassigned(assignment.generation());
                return;
            }
            if (importer == null) {
                Importer fresh = new Importer(engine, peers, assignment);
                importers.put(assignment.generation(), fresh);
                fresh.start();
            }
        } else if (stream != null) {
            leave(assignment, stream);
        }
    }

    /** Another group has the stream. It is removed here once that one hears what is published. */
    private void leave(StreamAssignment assignment, StreamMachine stream) {
        handOvers.values().removeIf(PublishForwarder::isOver);
        long generation = stream.generation();
        StreamLeader runtime = leaders.led(stream.id());
        if (runtime == null || !runtime.held()) {
            unassigned(generation);
        } else if (!handOvers.containsKey(stream.id())) {
            PublishForwarder handOver = new PublishForwarder(
                    engine, peers, runtime, assignment.config().subjects(), () -> unassigned(generation));
            handOvers.put(stream.id(), handOver);
            handOver.start();
        }
    }

    /** What the metadata says now, which may be more than it said when it told. */
    private StreamAssignment newest(StreamAssignment told) {
        StreamAssignment now = engine.assignments().get(told.account(), told.stream());
        boolean newer = now != null && now.generation() == told.generation() && now.version() > told.version();
        return requests.withRequest(newer ? now : told, engine.loop().steady());
    }

    private void stays(StreamAssignment assignment, StreamMachine stream) {
        if (stream == null) {
            StreamMachine own = foundling(assignment);
            if (own == null) {
                create(assignment);
            } else {
                adopt(assignment, own);
            }
            return;
        }
        boolean here = leaders.led(stream.id()) != null;
        arrived(stream);
        StreamLeader runtime = leaders.led(stream.id());
        if (!here && runtime != null) {
            runtime.arrived();
        }
        if (stream.fencedBefore(assignment.version())) {
            // That move was called off or begins anew: the stream serves while it is copied.

            byte[] body = new ByteWriter(10).varint(assignment.version()).toBytes();
            engine.propose(RecordType.UNFENCE, stream.id(), body, Waiter.NOBODY);
        }
        if (stream.version() < assignment.version()) {
            update(stream, assignment);
        }
    }

    /** The stream of this assignment from before the node joined the cluster, or null. */
    private StreamMachine foundling(StreamAssignment assignment) {
        if (engine.replicated()) {
            return null;
        }
        return engine.streams().all().stream()
                .filter(s -> s.generation() == 0
                        && s.account().equals(assignment.account())
                        && s.config().equals(assignment.config()))
                .findFirst()
                .orElse(null);
    }

    private void adopt(StreamAssignment assignment, StreamMachine stream) {
        if (!creating.add(assignment.generation())) {
            return;
        }
        byte[] body = new ByteWriter(20)
                .varint(assignment.generation())
                .varint(assignment.version())
                .toBytes();
        engine.propose(RecordType.ADOPT, stream.id(), body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                creating.remove(assignment.generation());
                arrived(stream);
                answer(assignment, result);
                assigned(assignment);
            }

            @Override
            public void unknown(Throwable cause) {
                creating.remove(assignment.generation());
            }
        });
    }

    private void create(StreamAssignment assignment) {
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

    private void create(StreamAssignment assignment, byte[] body) {
        if (!sure) {
            return;
        }
        if (engine.streams().incomplete()) {
            // It may be one of those whose copy is on its way. Another replica is about to lead, and has them all.
            return;
        }
        if (!creating.add(assignment.generation())) {
            return;
        }
        engine.propose(RecordType.STREAM_CREATE, 0, body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                creating.remove(assignment.generation());
                answer(assignment, result);
                // Changed meanwhile: the version of now is what counts.
                StreamAssignment now = engine.assignments().get(assignment.account(), assignment.stream());
                if (now != null && now.version() > assignment.version()) {
                    assigned(now);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                creating.remove(assignment.generation());
            }
        });
    }

    private void update(StreamMachine stream, StreamAssignment assignment) {
        ByteWriter body = new ByteWriter(512)
                .block(JetStreamJson.write(assignment.config()))
                .varint(assignment.version());
        DeferredCleanup.propose(
                engine, stream, RecordType.STREAM_UPDATE, body.toBytes(), result -> answer(assignment, result));
    }

    private void answer(StreamAssignment assignment, ApplyResult result) {
        // Of a stream on its way, the group that still has it answers.
        if (assignment.request() == null || !assignment.group().equals(engine.assignedName())) {
            return;
        }
        requests.answered(assignment);
        StreamMachine stream = engine.streams().byGeneration(assignment.generation());
        StreamLeader runtime = stream == null ? null : leaders.led(stream.id());

        switch (result) {
            case ApplyResult.Refused refused -> replies.assigned(assignment, null, refused.error());
            case null, default -> {
                if (runtime != null) {
                    replies.assigned(assignment, runtime, null);
                } else if (engine.leading()) {
                    replies.assigned(assignment, null, JsError.STREAM_NOT_FOUND.of());
                }
            }
        }
    }

    public void unassigned(long generation) {
        Importer importer = importers.remove(generation);
        if (importer != null) {
            importer.close();
        }
        StreamMachine stream = engine.streams().byGeneration(generation);
        if (stream == null || !removing.add(generation)) {
            return;
        }
        String name = stream.config().name();
        engine.propose(RecordType.STREAM_DELETE, stream.id(), new byte[0], new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                removing.remove(generation);
                // It may be on its way here again.
                StreamAssignment now = engine.assignments().get(stream.account(), name);
                if (now != null
                        && now.generation() == generation
                        && now.target().equals(engine.assignedName())) {
                    assigned(now);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                removing.remove(generation);
            }
        });
    }
}
