package io.penstock.jetstream.move;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LargeAnswers;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.jetstream.stream.GroupStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The side of a move that has the stream: hands out messages while it serves, fences it when the other side has nearly all,
 * and hands out the rest. Also takes what the former leader forwards after a move. Owned by the loop.
 */
public final class Exporter {
    private final GroupContext group;
    private final GroupStreams leaders;
    private final Reconciler reconciler;
    private final LargeAnswers answers;

    public Exporter(GroupContext group, GroupStreams leaders, Reconciler reconciler, LargeAnswers answers) {
        this.group = group;
        this.leaders = leaders;
        this.reconciler = reconciler;
        this.answers = answers;
    }

    /** Answers a question about a move; fails when this node does not lead the stream. */
    public CompletionStage<byte[]> answer(PeerQuestion question) {
        StreamMachine stream = group.leading() ? group.streams().byGeneration(question.stream()) : null;
        if (stream != null) {
            reconciler.takeOver(stream);
        }
        StreamLeader leader = stream == null ? null : leaders.led(stream.id());
        if (leader == null || (stream.failure() != null && question.kind() != PeerQuestion.Kind.PASS_ON)) {
            return notLed(question);
        }
        boolean copies = question.kind() == PeerQuestion.Kind.MESSAGES || question.kind() == PeerQuestion.Kind.FENCE;
        if (copies && group.tooLargeToMove(stream)) {
            return PeerQuestion.failed("stream " + leader.name() + " has too much state to move");
        }
        return switch (question.kind()) {
            case MESSAGES -> messages(stream, question);
            case FENCE -> fence(leader, question.number());
            case REST_PART -> rest(leader, question);
            case ARRIVED -> CompletableFuture.completedFuture(new byte[0]);
            case PASS_ON -> {
                leader.passedOn(question.rest(), question.number() == PublishForwarder.CAUGHT_UP);
                yield CompletableFuture.completedFuture(new byte[] {PublishForwarder.TAKEN});
            }
            case LEADER_STATE -> {
                LeaderState.restore(leader, question.rest());
                yield CompletableFuture.completedFuture(new byte[0]);
            }
            case DESCRIBE_PART, READ, CHECKED, REPAIR, WANTED, DAMAGED, ARCHIVE_PROBE, NEARLY_FULL ->
                throw new IllegalArgumentException("no question of a move");
        };
    }

    /** The answer of a node without the stream. Forwarded publishes are refused for certain, so that another may take them. */
    public static CompletionStage<byte[]> notLed(PeerQuestion question) {
        return question.kind() == PeerQuestion.Kind.PASS_ON
                ? CompletableFuture.completedFuture(new byte[] {0})
                : PeerQuestion.failed("does not have that stream of group " + question.group());
    }

    private CompletionStage<byte[]> messages(StreamMachine stream, PeerQuestion question) {
        ByteReader asked = question.rest();
        int bytes = Math.clamp(asked.varint(), Page.MIN_BYTES, Page.MAX_BYTES);
        if (asked.hasMore() && asked.varint() != stream.created() && stream.created() != 0) {
            return CompletableFuture.completedFuture(
                    Page.ofCreation(stream.created()).encode());
        }
        return new PageReader(group, leaders.coldReads(), stream, question.number(), bytes)
                .read()
                .thenApply(Page::encode);
    }

    private CompletionStage<byte[]> rest(StreamLeader stream, PeerQuestion question) {
        if (stream.machine().phase() != Phase.FENCED) {
            return PeerQuestion.failed("stream " + stream.name() + " is not fenced");
        }
        stream.overlaps();
        StreamMachine machine = stream.machine();
        return answers.part(StreamCopy.stateKey(machine), question.number(), () -> encode(machine));
    }

    private CompletionStage<byte[]> encode(StreamMachine stream) {
        // Only a stream without a log of its messages has new kinds of state before all nodes are upgraded.
        boolean early = stream.isVolatile() && !group.supports(ClusterFeature.SAFE_DEFAULTS);
        Supplier<byte[]> rest = early ? StreamCopy.restForLastRelease(stream) : StreamCopy.rest(stream);
        if (stream.encodedBytes() <= StatePart.MAX_BYTES) {
            return CompletableFuture.completedFuture(rest.get());
        }
        CompletableFuture<byte[]> encoded = new CompletableFuture<>();
        group.loopContext().background(rest, (bytes, failure) -> {
            if (failure == null) {
                encoded.complete(bytes);
            } else {
                encoded.completeExceptionally(failure);
            }
        });
        return encoded;
    }

    private CompletionStage<byte[]> fence(StreamLeader stream, long version) {
        StreamAssignment assignment = group.assignments().get(stream.account().name(), stream.name());
        if (assignment == null
                || assignment.generation() != stream.machine().generation()
                || assignment.version() != version
                || assignment.target().isEmpty()) {
            return PeerQuestion.failed("knows of no such move of " + stream.name());
        }
        if (stream.awaitsForwarded()) {
            return PeerQuestion.failed("has not finished the previous move of " + stream.name());
        }
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        stream.fence(version, done);
        var _ = done.thenRun(() -> reconsider(stream));
        return done;
    }

    /** The move may have been called off while the fence was on its way into the log. */
    private void reconsider(StreamLeader stream) {
        assert OnLoop.check(group.loop());
        StreamAssignment now = group.assignments().get(stream.account().name(), stream.name());
        boolean here = group.leading() && leaders.led(stream.id()) == stream;
        if (here && now != null && now.generation() == stream.machine().generation()) {
            reconciler.assigned(now);
        }
    }
}
