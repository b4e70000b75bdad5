package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.PendingRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.move.Rechecks.Finding;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.GroupStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Brings the streams of a group in line with the cluster's metadata: the leader makes what is assigned and missing,
 * changes what has an older version, removes what was taken away. Owned by the loop.
 */
public final class Reconciler implements LeaderTask {
    private static final long PAUSE = 250_000_000L;

    /** Streams that a new leader takes over in one turn. */
    private static final int TAKEN_PER_TURN = 32;

    /** Streams that are compared with the metadata in one turn. */
    private static final int COMPARED_PER_TURN = 256;

    private enum State implements Lifecycle.State<State> {
        PAUSED,
        /**
         * This node leads, and has yet to hear all of the metadata that was there when it began. It creates nothing: a
         * stream that is missing may have been here and left, which an older view does not tell.
         */
        CATCHING_UP,
        CURRENT,
        STOPPED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case PAUSED -> Set.of(CATCHING_UP, STOPPED);
                case CATCHING_UP -> Set.of(CURRENT, PAUSED);
                case CURRENT -> Set.of(PAUSED);
                case STOPPED -> Set.of();
            };
        }
    }

    private final Lifecycle<State> life = new Lifecycle<>(State.PAUSED);
    private final GroupContext group;
    private final GroupStreams leaders;
    private final PendingRequests requests;
    private final AssignmentRecords records;
    private final UnservedStreams unserved;
    private final Moves moves;
    private final StreamScan scan;
    private final Rechecks rechecks;

    /** Whether this group, of those with the same name in the metadata, is the one to have a stream. */
    private final Predicate<StreamAssignment> accepts;

    /** Tells one time of leading from the next. */
    private int leadership;

    /** The metadata's last entry when this leader had caught up with it. */
    private long caughtUpAt;

    /** Whether this node leads and has yet to start some of the streams. Other loops read it. */
    private volatile boolean takingOver;

    public Reconciler(
            GroupContext group,
            GroupStreams leaders,
            PeerRequests peers,
            PendingRequests requests,
            AssignmentReplies replies,
            Predicate<StreamAssignment> accepts) {
        this.group = group;
        this.leaders = leaders;
        this.moves = new Moves(group, peers);
        this.scan = new StreamScan(group.loopContext());
        this.requests = requests;
        this.unserved = new UnservedStreams(group);
        this.records =
                new AssignmentRecords(group, leaders, requests, replies, unserved, this::arrived, this::assigned);
        this.accepts = accepts;
        this.rechecks = new Rechecks(group, this::find, this::reconcile);
    }

    public UnservedStreams unserved() {
        return unserved;
    }

    /**
     * Whether this is a solo log whose node has not been confirmed as a member since its start. It serves nothing, because
     * the node may have been removed and its streams created elsewhere.
     */
    private boolean unconfirmed() {
        return group.clustered() && !group.replicated() && !life.is(State.CURRENT);
    }

    /** A stream is in this group from now on: by its log, by what the metadata says, or out of a backup. */
    public void arrived(StreamMachine stream) {
        if (unconfirmed()) {
            return;
        }
        leaders.hold(stream);
        if (group.leading()) {
            lead(stream);
        }
    }

    /** Leads a stream if it is at work in this group. */
    private void lead(StreamMachine stream) {
        if (leaders.led(stream.id()) == null && owns(stream)) {
            leaders.lead(stream);
        }
    }

    @Override
    public void start() {
        if (life.is(State.STOPPED)) {
            return;
        }
        life.transitionTo(State.CATCHING_UP);
        takingOver = true;
        if (!unconfirmed()) {
            takeOver();
        }
        if (group.clustered()) {
            catchUp(leadership);
        }
    }

    /** A solo log starts all its streams at once: it does so before the node serves them, and only once. */
    private void takeOver() {
        int slice = group.replicated() ? TAKEN_PER_TURN : Integer.MAX_VALUE;
        scan.start(List.copyOf(group.streams().all()).iterator(), slice, this::takeOver, () -> {
            takingOver = false;
            all();
        });
    }

    /** Starts a stream now, if it still waits for its turn after a change of leader. */
    void takeOver(StreamMachine stream) {
        if (takingOver && isPresent(stream)) {
            arrived(stream);
        }
    }

    /** Whether some streams are not led yet after a change of leader. Any thread. */
    public boolean takingOver() {
        return takingOver;
    }

    private boolean isPresent(StreamMachine stream) {
        return group.leading() && group.streams().get(stream.id()) == stream;
    }

    private void catchUp(int asking) {
        if (asking != leadership) {
            return;
        }
        group.assignments().catchUp(current -> {
            if (asking != leadership) {
                return;
            }
            if (current) {
                life.transitionTo(State.CURRENT);
                caughtUpAt = group.assignments().appliedIndex();
                if (group.leading() && group.replicated()) {
                    all();
                } else if (group.leading()) {
                    takeOver();
                }
            } else {
                var _ = group.loop().schedule(PAUSE, () -> catchUp(asking));
            }
        });
    }

    @Override
    public void pause() {
        leadership++;
        scan.cancel();
        takingOver = false;
        records.forget();
        rechecks.clear();
        unserved.clear();
        moves.pause();
        if (life.is(State.CATCHING_UP) || life.is(State.CURRENT)) {
            life.transitionTo(State.PAUSED);
        }
    }

    @Override
    public void stop() {
        pause();
        if (life.is(State.PAUSED)) {
            life.transitionTo(State.STOPPED);
        }
    }

    /** Whether a stream is at work in this group, by what the metadata says. */
    private boolean owns(StreamMachine stream) {
        Assignments view = group.assignments();
        if (view == null) {
            return stream.phase() != Phase.IMPORTING;
        }
        if (stream.generation() == 0 || unserved.isUnknown(stream)) {
            // The metadata has yet to take it in.
            return false;
        }
        StreamAssignment assignment = view.get(stream.account(), stream.config().name());
        if (assignment == null || assignment.generation() != stream.generation()) {
            // Made by an entry of the metadata this node has not heard of yet.
            return !life.is(State.CURRENT)
                    && stream.generation() > view.appliedIndex()
                    && stream.phase() == Phase.SERVING;
        }
        return assignment.group().equals(group.assignedName())
                && stream.phase() != Phase.IMPORTING
                && !outdated(assignment, stream);
    }

    /** Whether the log of this group knows of a later change of the assignment: it tells nothing of the present then. */
    private static boolean outdated(StreamAssignment assignment, StreamMachine stream) {
        return stream.version() > assignment.version();
    }

    /** Compares every stream with the metadata, in slices. During a takeover this follows at its end. */
    public void all() {
        if (group.assignments() != null && !takingOver) {
            unserved.prune();
            scan.start(
                    List.copyOf(group.streams().all()).iterator(), COMPARED_PER_TURN, this::compare, this::allAssigned);
        }
    }

    private void compare(StreamMachine stream) {
        Assignments view = group.assignments();
        if (!isPresent(stream) || stream.generation() == 0) {
            return;
        }
        StreamAssignment assignment = view.get(stream.account(), stream.config().name());
        if (assignment != null && assignment.generation() == stream.generation()) {
            assigned(assignment);
        } else if (wasDeleted(stream)) {
            remove(stream.generation());
        } else if (life.is(State.CURRENT)) {
            keepUnknown(stream);
        }
    }

    /** Whether the metadata has deleted a stream that has no assignment. */
    private boolean wasDeleted(StreamMachine stream) {
        return group.assignments().wasDeleted(stream);
    }

    private void keepUnknown(StreamMachine stream) {
        if (stream.phase() == Phase.IMPORTING) {
            // The source of a move has every message until the import ends.
            remove(stream.generation());
        } else {
            leaders.stopServing(stream);
            unserved.keep(stream);
        }
    }

    /** Walks the group's assignments, to create missing streams and import those that move here. */
    private void allAssigned() {
        Assignments view = group.assignments();
        Consumer<StreamAssignment> compare = listed -> {
            // The stream may have been deleted since the list was made.
            StreamAssignment now = view.get(listed.account(), listed.stream());
            if (now != null && group.leading()) {
                assigned(now);
            }
        };
        scan.start(view.inGroup(group.assignedName()).iterator(), COMPARED_PER_TURN, compare, () -> {});
    }

    public void assigned(StreamAssignment told) {
        if (unconfirmed()) {
            return;
        }
        StreamAssignment assignment = newest(told);
        StreamMachine stream = group.streams().byGeneration(assignment.generation());
        if (stream != null && (outdated(assignment, stream) || !isNamedBy(assignment, stream))) {
            if (life.is(State.CURRENT) && isLatest(assignment)) {
                fromLostEntries(assignment, stream);
            }
            return;
        }
        boolean comes = assignment.target().equals(group.assignedName());
        if ((comes || assignment.group().equals(group.assignedName())) && !accepts.test(assignment)) {
            return;
        }
        rechecks.watch(new Rechecks.Key(assignment.account(), assignment.stream(), assignment.generation()));
        boolean imported = moves.imports(assignment.generation());
        moves.stopStaleImport(assignment);
        if (assignment.group().equals(group.assignedName())) {
            stays(assignment, stream, imported);
        } else if (comes) {
            if (stream == null) {
                if (life.is(State.CURRENT)) {
                    records.createForImport(assignment);
                }
            } else if (stream.version() != assignment.version()) {
                // Left from an earlier move: what has happened elsewhere since is not in it.
                remove(assignment.generation());
                return;
            }
            moves.startImport(assignment);
        } else if (stream != null) {
            leave(assignment, stream);
        } else {
            unserved.reassigned(assignment.generation());
        }
    }

    private static boolean isNamedBy(StreamAssignment assignment, StreamMachine stream) {
        return stream.account().equals(assignment.account())
                && stream.config().name().equals(assignment.stream());
    }

    private boolean isLatest(StreamAssignment assignment) {
        StreamAssignment now = group.assignments().get(assignment.account(), assignment.stream());
        return now != null && now.version() == assignment.version();
    }

    /** The stream is ahead of the current metadata, which has therefore lost entries in a recovery or a rollback. */
    private void fromLostEntries(StreamAssignment assignment, StreamMachine stream) {
        boolean stays = isNamedBy(assignment, stream)
                && assignment.group().equals(group.assignedName())
                && stream.phase() != Phase.IMPORTING;
        if (!stays) {
            keepUnknown(stream);
        } else {
            // It keeps its newer configuration, since older limits could remove messages.
            records.adopt(assignment, stream);
        }
    }

    /** Another group has the stream. It is removed here once that one hears what is published. */
    private void leave(StreamAssignment assignment, StreamMachine stream) {
        long generation = stream.generation();
        StreamLeader leader = leaders.led(stream.id());
        if (!group.replicated()
                && stream.phase() == Phase.SERVING
                && stream.version() <= group.assignments().joinedAt()) {
            // No move has fenced this copy, and the store has been away or had another name since.
            keepUnknown(stream);
        } else if (leader == null || !leader.moving()) {
            remove(generation);
        } else {
            moves.startForwarding(leader, assignment, () -> remove(generation));
        }
    }

    /** What the metadata says now, which may be more than it said when it told. */
    private StreamAssignment newest(StreamAssignment told) {
        StreamAssignment now = group.assignments().get(told.account(), told.stream());
        boolean newer = now != null && now.generation() == told.generation() && now.version() > told.version();
        return requests.withRequest(newer ? now : told, group.loop().steady());
    }

    private void stays(StreamAssignment assignment, StreamMachine stream, boolean imported) {
        if (stream == null) {
            StreamMachine own = foundling(assignment);
            if (own != null) {
                records.adopt(assignment, own);
            } else if (unserved.noteIfMissing(assignment, caughtUpAt)) {
                records.refuseOffline(assignment);
            } else if (life.is(State.CURRENT)) {
                records.create(assignment);
            }
            return;
        }
        boolean here = leaders.led(stream.id()) != null;
        arrived(stream);
        StreamLeader leader = leaders.led(stream.id());
        if (!here && leader != null) {
            leader.arrived(imported);
        }
        if (stream.fencedBefore(assignment.version())) {
            // That move was called off or begins anew: the stream serves while it is copied.

            byte[] body = new ByteWriter(10).varint(assignment.version()).toBytes();
            group.propose(RecordType.UNFENCE, stream.id(), body, Waiter.NOBODY);
        }
        if (stream.version() < assignment.version()) {
            records.update(stream, assignment);
        }
    }

    /** The metadata has deleted a stream. */
    public void unassigned(long generation) {
        unserved.deleted(generation);
        StreamMachine stream = group.streams().byGeneration(generation);
        if (stream == null || wasDeleted(stream)) {
            remove(generation);
        }
    }

    private void remove(long generation) {
        moves.stopImport(generation);
        StreamMachine stream = group.streams().byGeneration(generation);
        if (stream != null) {
            rechecks.watch(new Rechecks.Key(stream.account(), stream.config().name(), generation));
            records.remove(generation);
        }
    }

    /** Whether a stream still needs a record. A leader that is catching up compares all streams when it is done. */
    private Finding find(Rechecks.Key key) {
        StreamMachine stream = group.streams().byGeneration(key.generation());
        StreamAssignment assignment = assignmentOf(key);
        if (!life.is(State.CURRENT) || (stream != null && unserved.isUnknown(stream))) {
            return Finding.AGREES;
        }
        if (stream != null && moves.awaitsTarget(stream)) {
            return Finding.WAITS;
        }
        boolean differs = assignment == null
                ? stream != null && (wasDeleted(stream) || stream.phase() == Phase.IMPORTING)
                : differs(assignment, stream);
        return differs ? Finding.DIFFERS : Finding.AGREES;
    }

    private boolean differs(StreamAssignment assignment, StreamMachine stream) {
        boolean stays = assignment.group().equals(group.assignedName());
        boolean wanted = stays || assignment.target().equals(group.assignedName());
        if (wanted && !accepts.test(assignment)) {
            return false;
        }
        if (stream == null) {
            return wanted && !unserved.isMissing(assignment.generation());
        }
        return !outdated(assignment, stream)
                && isNamedBy(assignment, stream)
                && (!wanted
                        || stream.version() < assignment.version()
                        || (stays && stream.fencedBefore(assignment.version())));
    }

    private void reconcile(Rechecks.Key key) {
        StreamAssignment assignment = assignmentOf(key);
        if (assignment == null) {
            compare(group.streams().byGeneration(key.generation()));
        } else {
            assigned(assignment);
        }
    }

    private StreamAssignment assignmentOf(Rechecks.Key key) {
        StreamAssignment assignment = group.assignments().get(key.account(), key.stream());
        return assignment != null && assignment.generation() == key.generation() ? assignment : null;
    }

    /** The stream of this assignment that an operator restores, or from before the node joined the cluster; or null. */
    private StreamMachine foundling(StreamAssignment assignment) {
        StreamMachine restored = unserved.restoredBy(assignment);
        if (restored != null || group.replicated()) {
            return restored;
        }
        return group.streams().all().stream()
                .filter(s -> s.generation() == 0
                        && s.account().equals(assignment.account())
                        && s.config().equals(assignment.config()))
                .findFirst()
                .orElse(null);
    }
}
