package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.stream.ForwardedPublishes;
import io.penstock.jetstream.stream.Forwarder;
import io.penstock.jetstream.stream.Incoming;
import io.penstock.jetstream.stream.PublishCommand;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leader of a group still does for a stream that another group has by now: it goes on hearing what is published
 * until the other is sure to hear it, and passes that on. So there is no moment at which nobody hears. Owned by the loop.
 */
public final class PublishForwarder implements Forwarder, LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(PublishForwarder.class);
    private static final long PAUSE = 50_000_000L;

    /** How long the other nodes have to hear of the new leader's interest before this one's ends. */
    private static final long SETTLE = 250_000_000L;

    /** How long what was heard before the end may be on its way to the loop. */
    private static final long LINGER = 250_000_000L;

    /** Publishes are let go when nobody took them for so long. */
    private static final long PATIENCE = 10_000_000_000L;

    private static final int PIECE = 256 << 10;

    /** The other side's answer when it has taken what it was passed. */
    static final byte TAKEN = 1;

    /** Marks the first piece after {@link #SETTLE} that leaves nothing waiting. */
    static final long CAUGHT_UP = 1;

    private enum State implements Lifecycle.State<State> {
        NEW,
        /** Publishes wait until the other group has a leader with the stream. */
        LOCATING,
        FORWARDING,
        /** The stream was removed here, and what was heard before may still come. */
        LINGERING,
        /** The last publishes are passed on. */
        ENDING,
        STOPPED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case NEW -> Set.of(LOCATING, STOPPED);
                case LOCATING -> Set.of(FORWARDING, STOPPED);
                case FORWARDING -> Set.of(LINGERING, STOPPED);
                case LINGERING -> Set.of(ENDING, STOPPED);
                case ENDING -> Set.of(STOPPED);
                case STOPPED -> Set.of();
            };
        }
    }

    private final Lifecycle<State> life = new Lifecycle<>(State.NEW);
    private final GroupContext group;
    private final PeerRequests peers;
    private final StreamLeader stream;
    private final List<String> subjects;
    private final long generation;

    private final Runnable leave;

    private final ArrayDeque<PublishCommand> waiting = new ArrayDeque<>();

    /** What is being passed on, empty when nothing is. */
    private List<PublishCommand> passing = List.of();

    private boolean caughtUpDue;
    private boolean askedToLeave;
    private boolean busy;
    private long refusedSince = -1;

    /**
     * @param subjects what the stream takes in the other group
     * @param leave has the stream removed from this group
     */
    PublishForwarder(
            GroupContext group, PeerRequests peers, StreamLeader stream, List<String> subjects, Runnable leave) {
        this.group = group;
        this.stream = stream;
        this.subjects = subjects;
        this.generation = stream.machine().generation();
        this.peers = peers;
        this.leave = leave;
    }

    @Override
    public void start() {
        life.transitionTo(State.LOCATING);
        stream.leave(this, subjects);
        askWhetherItArrived();
    }

    /** Whether nothing is left to be passed on. */
    boolean isOver() {
        return life.is(State.STOPPED);
    }

    boolean hasAskedToLeave() {
        return askedToLeave;
    }

    /** This node leads no more: nobody here knows what becomes of the stream. */
    @Override
    public void stop() {
        if (!isOver()) {
            life.transitionTo(State.STOPPED);
        }
        waiting.forEach(Incoming::drop);
        waiting.clear();
        passing.forEach(Incoming::drop);
        passing = List.of();
    }

    /** Where the stream is by now, empty when it is nowhere else. */
    private String target() {
        StreamAssignment now = group.assignments().get(stream.account().name(), stream.name());
        boolean elsewhere =
                now != null && now.generation() == generation && !now.group().equals(group.assignedName());
        return elsewhere ? now.group() : "";
    }

    private void askWhetherItArrived() {
        String target = target();
        if (isOver() || target.isEmpty()) {
            return;
        }
        byte[] question = PeerQuestion.Kind.ARRIVED.encode(target, generation, 0);
        var _ = peers.ask(peers.leader(target), question)
                .whenComplete((answer, failure) -> group.loop().execute(() -> {
                    if (failure == null) {
                        arrived();
                    } else {
                        var _ = group.loop().schedule(PAUSE, this::askWhetherItArrived);
                    }
                }));
    }

    private void arrived() {
        if (isOver()) {
            return;
        }
        life.transitionTo(State.FORWARDING);
        pass();
        var _ = group.loop().schedule(SETTLE, () -> {
            if (life.is(State.FORWARDING)) {
                askedToLeave = true;
                leave.run();
                caughtUpDue = true;
                pass();
            }
        });
    }

    /** A message came that is for the other group. */
    @Override
    public void take(Incoming command) {
        // A numbered publish is resent to the other group by its own node. A numbered batch would overtake it, so it
        // fails.
        if (command instanceof PublishCommand message && !message.cameOnlyHere() && canForward(message) && !isOver()) {
            waiting.add(message);
            pass();
        } else {
            command.missed();
        }
    }

    /** A batch's first message is never forwarded: after a change of leader, the other group could store the batch twice. */
    private boolean canForward(PublishCommand message) {
        return message.batch() == null || message.batch().sequence() > 1;
    }

    /** The stream is gone from this group. */
    @Override
    public void gone() {
        if (life.is(State.FORWARDING)) {
            life.transitionTo(State.LINGERING);
            var _ = group.loop().schedule(LINGER, () -> {
                if (!isOver()) {
                    life.transitionTo(State.ENDING);
                    pass();
                }
            });
        } else if (!isOver()) {
            life.transitionTo(State.STOPPED);
            waiting.forEach(Incoming::missed);
            waiting.clear();
        }
    }

    private void pass() {
        if (life.is(State.LOCATING) || busy || isOver()) {
            return;
        }
        if (passing.isEmpty()) {
            passing = next();
        }
        if (passing.isEmpty() && !caughtUpDue && !life.is(State.ENDING)) {
            return;
        }
        String target = target();
        if (target.isEmpty()) {
            // It was taken off the cluster meanwhile.
            stop();
            return;
        }
        boolean caughtUp = caughtUpDue && waiting.isEmpty();
        if (caughtUp) {
            caughtUpDue = false;
        }
        byte[] head = PeerQuestion.Kind.PASS_ON.encode(target, generation, caughtUp ? CAUGHT_UP : 0);
        ByteWriter out =
                new ByteWriter(1024).raw(head, 0, head.length).bool(life.is(State.ENDING) && waiting.isEmpty());
        passing.forEach(message -> ForwardedPublishes.write(out, message));
        busy = true;
        var _ = peers.ask(peers.leader(target), out.toBytes())
                .whenComplete((answer, failure) -> group.loop().execute(() -> answered(answer, failure)));
    }

    private List<PublishCommand> next() {
        List<PublishCommand> piece = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && bytes < PIECE) {
            PublishCommand message = waiting.remove();
            bytes += message.cost();
            piece.add(message);
        }
        return piece;
    }

    private void answered(byte[] answer, Throwable failure) {
        busy = false;
        if (isOver()) {
            return;
        }
        if (failure == null && answer.length > 0 && answer[0] != TAKEN) {
            // Surely not taken: whoever leads there now may take it.
            long now = group.loop().steady();
            refusedSince = refusedSince < 0 ? now : refusedSince;
            if (now - refusedSince < PATIENCE) {
                var _ = group.loop().schedule(PAUSE, this::pass);
                return;
            }
        }
        if (failure != null) {
            // It may have been taken: nobody is told, as when a leader is lost.
            LOG.info(
                    "it is unknown whether {} forwarded publishes to stream {} were stored: {}",
                    passing.size(),
                    stream.name(),
                    failure.toString());
        }
        refusedSince = -1;
        passing.forEach(Incoming::drop);
        passing = List.of();
        if (life.is(State.ENDING) && waiting.isEmpty()) {
            life.transitionTo(State.STOPPED);
        } else {
            pass();
        }
    }
}
