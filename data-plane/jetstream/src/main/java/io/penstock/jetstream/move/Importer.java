package io.penstock.jetstream.move;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.ArchiveQuestion;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a stream from another group into this one: copies while the source serves, has it fenced when little is left,
 * takes the rest, and tells the metadata. Runs at the leader of the target; the next leader goes on where the log ends.
 * Owned by the loop.
 */
final class Importer implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(Importer.class);
    private static final long PAUSE = 250_000_000L;
    private static final long LONG_PAUSE = 4_000_000_000L;
    private static final long UPLOAD_PAUSE = 20_000_000L;
    private static final long REMINDER = 1_000_000_000L;

    private enum State implements Lifecycle.State<State> {
        NEW,
        /** The source still takes writes. */
        COPYING,
        /** The source is fenced, and the rest is copied. */
        FINISHING,
        STOPPED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case NEW -> Set.of(COPYING, STOPPED);
                case COPYING -> Set.of(FINISHING, STOPPED);
                case FINISHING -> Set.of(COPYING, STOPPED);
                case STOPPED -> Set.of();
            };
        }
    }

    private final Lifecycle<State> life = new Lifecycle<>(State.NEW);
    private final GroupContext group;
    private final PeerRequests peers;
    private final StreamAssignment assignment;
    private final ImportTurns turns;
    private GroupLoop.Timer timer;

    /** When a page was last asked for, or a pause was last reported. */
    private long lastActive;

    /** The page that is fetched while the one before it is committed, or null. */
    private ReadAhead ahead;

    private record ReadAhead(long after, CompletionStage<byte[]> answer) {}

    Importer(GroupContext group, PeerRequests peers, StreamAssignment assignment, ImportTurns turns) {
        this.group = group;
        this.turns = turns;
        this.assignment = assignment;
        this.peers = peers;
    }

    @Override
    public void start() {
        life.transitionTo(State.COPYING);
        lastActive = group.loop().steady();
        LOG.info(
                "importing stream {}/{} from group {} into {}",
                assignment.account(),
                assignment.stream(),
                assignment.group(),
                assignment.target());
        step();
    }

    /** The move is over, or this node leads no more. */
    @Override
    public void stop() {
        if (!life.is(State.STOPPED)) {
            life.transitionTo(State.STOPPED);
        }
        if (timer != null) {
            timer.cancel();
        }
        endTurn();
    }

    private void endTurn() {
        turns.end(assignment.account(), this);
    }

    private void later(long nanos) {
        endTurn();
        if (!life.is(State.STOPPED)) {
            timer = group.loop().schedule(nanos, this::step);
        }
    }

    private void step() {
        endTurn();
        if (life.is(State.COPYING)) {
            turns.take(assignment.account(), this, () -> group.loop().execute(this::advance));
        } else {
            advance();
        }
    }

    private void advance() {
        assert OnLoop.check(group.loop());
        if (life.is(State.STOPPED)) {
            return;
        }
        StreamMachine stream = group.streams().byGeneration(assignment.generation());
        if (stream == null) {
            later(PAUSE);
        } else if (stream.phase() == Phase.IMPORTING) {
            copyInto(stream);
        } else {
            group.assignments()
                    .moved(assignment.account(), assignment.stream(), assignment.generation(), assignment.version());
            later(REMINDER);
        }
    }

    /** Only one page is in the log at a time, so a page that fails to commit cannot leave a gap. */
    private void copyInto(StreamMachine stream) {
        long sequence = stream.store().state().lastSequence();
        ReadAhead fetched = ahead;
        ahead = null;
        // Publishers wait for a fenced stream, so its last pages are not held back.
        if (life.is(State.COPYING) && (group.room().full() || group.room().behind())) {
            later(PAUSE);
        } else if (life.is(State.COPYING) && UploadPace.mustWait(group, stream)) {
            ahead = fetched;
            reportLongPause();
            later(UPLOAD_PAUSE);
        } else {
            lastActive = group.loop().steady();
            await(
                    fetched != null && fetched.after == sequence ? fetched.answer : fetch(stream, sequence),
                    answer -> messages(stream, Page.decode(answer)));
        }
    }

    /** The source's leader shows the status of the move. */
    private void reportLongPause() {
        if (group.loop().steady() - lastActive >= LONG_PAUSE) {
            lastActive = group.loop().steady();
            var _ = send(ArchiveQuestion.TARGET_WAITS.encode(assignment.group(), assignment.generation(), ""));
        }
    }

    private CompletionStage<byte[]> fetch(StreamMachine stream, long after) {
        byte[] head = PeerQuestion.Kind.MESSAGES.encode(assignment.group(), assignment.generation(), after);
        return send(new ByteWriter(head.length + 14)
                .raw(head, 0, head.length)
                .varint(turns.pageBytes())
                .varint(stream.created())
                .toBytes());
    }

    private CompletionStage<byte[]> send(byte[] request) {
        return peers.ask(peers.leader(assignment.group()), request);
    }

    private interface Answer {
        void take(byte[] answer);
    }

    private void ask(PeerQuestion.Kind question, long number, Answer answer) {
        await(send(question.encode(assignment.group(), assignment.generation(), number)), answer);
    }

    private void await(CompletionStage<byte[]> asked, Answer answer) {
        var _ = asked.whenComplete((bytes, failure) -> group.loop().execute(() -> {
            if (life.is(State.STOPPED)) {
                return;
            }
            if (failure == null) {
                answer.take(bytes);
            } else {
                LOG.debug(
                        "{} gives nothing of stream {}: {}",
                        assignment.group(),
                        assignment.stream(),
                        failure.toString());
                // The next leader of the source is asked for the fence again.
                if (life.is(State.FINISHING)) {
                    life.transitionTo(State.COPYING);
                }
                later(PAUSE);
            }
        }));
    }

    private void messages(StreamMachine stream, Page page) {
        if (page.created() != 0) {
            createAgain(stream, page.created());
            return;
        }
        group.streams().archiveAsAtSource(stream, page.archived());
        if (page.messages().length > 0) {
            // The fence follows a page that is at the end, so nothing that was read before it counts after it.
            if (!page.atEnd() && page.last() > 0 && !turns.anyWaits(assignment.account())) {
                ahead = new ReadAhead(page.last(), fetch(stream, page.last()));
            }
            propose(RecordType.IMPORT, page.messages(), () -> {
                if (page.atEnd() && life.is(State.COPYING)) {
                    fence();
                } else {
                    step();
                }
            });
        } else if (life.is(State.FINISHING)) {
            copyPart(stream, 0);
        } else {
            fence();
        }
    }

    /**
     * A stream that was restored or adopted before 0.6.0 is older than its assignment, whose time the copy got. Shares, mirrors and
     * standbys would take the copy for another stream.
     */
    private void createAgain(StreamMachine copy, long created) {
        if (life.is(State.FINISHING)) {
            life.transitionTo(State.COPYING);
        }
        group.propose(RecordType.STREAM_DELETE, copy.id(), StreamSet.deletionOf(copy), Waiter.NOBODY);
        group.propose(RecordType.STREAM_CREATE, 0, creation(assignment, created), Waiter.NOBODY);
        later(PAUSE);
    }

    private void fence() {
        endTurn();
        ask(PeerQuestion.Kind.FENCE, assignment.version(), done -> {
            life.transitionTo(State.FINISHING);
            step();
        });
    }

    /** A failure or a new leader starts again at the first part. */
    private void copyPart(StreamMachine stream, int offset) {
        ask(PeerQuestion.Kind.REST_PART, offset, answer -> {
            if (answer.length == 0) {
                copyPart(stream, offset);
                return;
            }
            StatePart part = StatePart.decode(new ByteReader(answer));
            if (StreamCopy.accepts(stream, part)) {
                propose(
                        RecordType.IMPORT_PART,
                        answer,
                        part.isLast() ? this::step : () -> copyPart(stream, part.end()));
            } else {
                later(PAUSE);
            }
        });
    }

    private void propose(RecordType type, byte[] body, Runnable next) {
        StreamMachine stream = group.streams().byGeneration(assignment.generation());
        if (stream == null) {
            later(PAUSE);
            return;
        }
        group.propose(type, stream.id(), body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                if (life.is(State.STOPPED)) {
                    return;
                }
                if (result instanceof ApplyResult.Refused refused) {
                    LOG.error("stream {} cannot be moved: {}", assignment.stream(), refused.error());
                    later(REMINDER * 10);
                } else {
                    group.loop().execute(next);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                later(PAUSE);
            }
        });
    }

    /** The body of the record that makes the stream here. */
    static byte[] creation(StreamAssignment assignment, long created) {
        return new ByteWriter(512)
                .text(assignment.account())
                .block(JetStreamJson.write(assignment.config()))
                .varint(assignment.generation())
                .varint(assignment.version())
                .varint(created)
                .bool(true)
                .toBytes();
    }

    StreamAssignment assignment() {
        return assignment;
    }
}
