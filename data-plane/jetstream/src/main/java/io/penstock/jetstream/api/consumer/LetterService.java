package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.api.request.Immediate;
import io.penstock.jetstream.consumer.context.CopyHolds;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.consumer.deadletter.ReceiverNotes;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.failover.FailoverService;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.sourcing.MirrorSchedules;
import io.penstock.jetstream.sourcing.RemovalFeeds;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.DeleteRecord;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Answers the {@link LetterRequest requests} that consumers of the account send to a stream's leader. On the loop. */
public final class LetterService {
    private static final int MOST_ROUTES = 32;

    private LetterService() {}

    /** Answers false when the call is no such request. Where the stream is not led, nothing is answered. */
    public static boolean handle(ApiCall call) {
        String name = LetterCalls.streamAskedBy(call.subject(), call.reply());
        if (name == null) {
            return false;
        }
        StreamLeader stream = call.account().stream(name);
        // A stream that rests for a move may already be changing in its new group.
        if (stream == null || stream.moving()) {
            return true;
        }
        Consumer<LetterReply> reply =
                answer -> stream.account().send(call.reply(), null, Headers.NONE, answer.encode());
        if (!stream.group().sure()) {
            stream.whenSure(() -> call.account().requests().answer(call));
        } else if (stream.machine().failure() != null) {
            reply.accept(LetterReply.refused(
                    "stream " + name + " is offline: " + stream.machine().failure()));
        } else {
            switch (LetterRequest.read(new ByteReader(call.body()))) {
                case LetterRequest.Store _, LetterRequest.Delete _
                when stream.account().role(stream.machine().config()).yields() ->
                    reply.accept(LetterReply.refused("stream " + name + " is failing over to another region"));
                case LetterRequest.Store store -> store(stream, store, reply);
                case LetterRequest.Read read -> {
                    if (isMeant(stream, read.selection(), reply)) {
                        new LetterScan(stream, read, reply).run();
                    }
                }
                case LetterRequest.Delete delete -> {
                    if (isMeant(stream, delete.selection(), reply)) {
                        delete(stream, delete, reply);
                    }
                }
                case LetterRequest.Routes routes -> reply.accept(routes(stream, routes));
                case LetterRequest.ForFailover request -> FailoverService.answer(stream, request.body(), reply);
                case LetterRequest.ForMirror request -> reply.accept(RemovalFeeds.answer(stream, request.body()));
                case LetterRequest.ForSchedules request -> reply.accept(MirrorSchedules.answer(stream, request.body()));
                case null ->
                    reply.accept(LetterReply.refused("the leader of stream " + name + " does not know this request"));
            }
        }
        return true;
    }

    private static boolean isMeant(StreamLeader stream, Selection selection, Consumer<LetterReply> reply) {
        if (selection.identity().isEmpty()
                || selection.identity().equals(stream.identity())
                || continues(stream, selection)) {
            return true;
        }
        if (StreamRole.of(stream.machine().config()).isStandby()) {
            // Its promotion is announced, but not applied yet.
            reply.accept(LetterReply.refused("stream " + stream.name() + " is still a mirror"));
            return false;
        }
        String error = "stream " + stream.name() + " has been made anew since the redrive began";
        reply.accept(new LetterReply(LetterReply.Status.RECREATED, error, Headers.NONE));
        return false;
    }

    /** Whether the stream has replaced the selected one in a failover, and has used none of the selected sequences again. */
    private static boolean continues(StreamLeader stream, Selection selection) {
        StandbyState past = stream.machine().features().standby();
        long skipped = SkippedSequences.of(stream.machine().config()).last();
        return !past.takesCuts()
                && past.origin().equals(selection.identity())
                && selection.last() <= Math.max(past.cut().last(), skipped);
    }

    private static void store(StreamLeader stream, LetterRequest.Store store, Consumer<LetterReply> reply) {
        String subject = Subjects.fromUtf8(store.subject());
        StreamConfig config = stream.machine().config();
        if (!Interest.covers(config.subjects(), subject)) {
            reply.accept(LetterReply.refused(StreamLookup.noStreamTakes(store.subject())));
            return;
        }
        String storedAs = SubjectPaths.storedAs(config, subject);
        if (config.retention() == RetentionPolicy.INTEREST
                && !stream.machine()
                        .consumerTable()
                        .byFilter()
                        .anyMatching(storedAs, consumer -> !ConsumerRules.feedsFailover(consumer.config()))) {
            reply.accept(LetterReply.refused(
                    "stream " + stream.name() + " has interest retention and no consumer for " + store.subject()));
            return;
        }
        ApiError[] errors = new ApiError[store.messages().size()];
        int[] open = {errors.length};
        for (int i = 0; i < errors.length; i++) {
            int index = i;
            LetterRequest.Message message = store.messages().get(i);
            stream.storeOnce(store.sequenceOf(i), subject, message.headers(), message.payload(), error -> {
                errors[index] = error;
                if (--open[0] == 0) {
                    int stored = (int)
                            Arrays.stream(errors).takeWhile(Objects::isNull).count();
                    reply.accept(LetterReply.stored(
                            stored,
                            stored == errors.length
                                    ? null
                                    : "stream " + stream.name() + " refuses: " + errors[stored].description()));
                }
            });
        }
    }

    private static void delete(StreamLeader stream, LetterRequest.Delete request, Consumer<LetterReply> reply) {
        String refusal = deleteRefusal(stream.machine().config());
        if (refusal != null) {
            reply.accept(LetterReply.refused(refusal));
            return;
        }
        if (stream.ledConsumers().holds().keepsRedriven(stream.group().loop().steady())) {
            // A refusal would let a cancelled redrive end, and leave its last batch in both places.
            reply.accept(new LetterReply(LetterReply.Status.UNANSWERED, CopyHolds.CAUSE + stream.name(), Headers.NONE));
            return;
        }
        if (!request.uncopied().isEmpty()) {
            ReceiverNotes.write(stream.group(), stream.machine(), request.uncopied(), true);
        }
        List<Long> sequences = request.selection().sequences();
        int[] open = {sequences.size()};
        for (long sequence : sequences) {
            DeleteRecord record = new DeleteRecord(sequence, false);
            Immediate.propose(
                    stream,
                    RecordType.MESSAGE_DELETE,
                    record.write(new ByteWriter(16)).toBytes(),
                    () -> record.apply(stream.machine()),
                    result -> {
                        if (!(result instanceof ApplyResult.Refused) && --open[0] == 0) {
                            reply.accept(LetterReply.ok(Headers.NONE));
                        }
                    });
        }
    }

    /** Why redriven messages can not leave this stream; null when they can. */
    static String deleteRefusal(StreamConfig config) {
        return config.sealed() || config.denyDelete()
                ? "stream " + config.name() + " does not allow deleting messages"
                : null;
    }

    private static LetterReply routes(StreamLeader stream, LetterRequest.Routes routes) {
        Set<String> subjects = new TreeSet<>();
        stream.machine().consumerTable().byFilter().anyMatching(routes.subject(), consumer -> {
            if (consumer.features().hasDeadLetters() && !consumer.name().equals(routes.except())) {
                subjects.add(consumer.features().deadLetterSubject());
            }
            return subjects.size() == MOST_ROUTES;
        });
        ByteWriter out = new ByteWriter(64);
        subjects.forEach(out::text);
        return LetterReply.ok(out.toBytes());
    }
}
