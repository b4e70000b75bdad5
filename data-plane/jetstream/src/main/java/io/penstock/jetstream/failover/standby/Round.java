package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.sourcing.Stall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One pass of a standby over its origin. Its steps stop at the first failure, or when it is cancelled. Owned by the loop. */
final class Round {
    private final StreamLeader stream;
    private final LetterCalls calls;
    private final String origin;
    private final Consumer<Stall> ended;
    private final List<Runnable> cleanups = new ArrayList<>(0);
    private boolean running = true;
    private boolean advanced;

    /** @param ended gets null, or why the round failed */
    Round(StreamLeader stream, LetterCalls calls, Consumer<Stall> ended) {
        this.stream = stream;
        this.calls = calls;
        this.ended = ended;
        this.origin = originOf(stream);
    }

    /** The stream that answers to the name of a standby's origin now. */
    static String originOf(StreamLeader standby) {
        return standby.account()
                .remote()
                .formerNames()
                .resolve(standby.machine().config().mirror().name());
    }

    static Stall stall(Stall.Reason reason, String why) {
        JsError kind = reason == Stall.Reason.ORIGIN_RECREATED
                ? JsError.CONSUMER_STREAM_IDENTITY_MISMATCH
                : JsError.MIRROR_CONSUMER_SETUP_FAILED;
        return new Stall(reason, new ApiError(kind.of(why).code(), kind.code(), why));
    }

    String origin() {
        return origin;
    }

    /** Asks the origin. A refusal or silence ends the round. */
    void ask(LetterRequest request, long timeoutNanos, Consumer<ByteReader> next) {
        call(origin, request, timeoutNanos, reply -> take(reply, next));
    }

    /** Waits for the origin's next answer to the same request. */
    void awaitMore(long timeoutNanos, Consumer<ByteReader> next) {
        awaitReply(timeoutNanos, reply -> take(reply, next));
    }

    /** The same, but a refusal or silence is passed on too. */
    void awaitReply(long timeoutNanos, Consumer<LetterReply> next) {
        calls.awaitMore(origin, timeoutNanos, reply -> run(() -> next.accept(reply)));
    }

    private void take(LetterReply reply, Consumer<ByteReader> next) {
        if (reply.isOk()) {
            next.accept(new ByteReader(reply.body()));
        } else {
            fail(reply);
        }
    }

    void call(String target, LetterRequest request, long timeoutNanos, Consumer<LetterReply> next) {
        calls.ask(target, request, timeoutNanos, reply -> run(() -> next.accept(reply)));
    }

    /** Ends the round with the origin's refusal or silence. */
    void fail(LetterReply reply) {
        if (reply.status() != LetterReply.Status.UNANSWERED) {
            fail(reply.error());
        } else if (new StreamLookup(stream.group(), stream.account()).exists(origin)) {
            end(stall(Stall.Reason.ORIGIN_UNREACHABLE, reply.error()));
        } else {
            end(new Stall(Stall.Reason.ORIGIN_MISSING, JsError.STREAM_NOT_FOUND.of()));
        }
    }

    void fail(String why) {
        end(stall(Stall.Reason.ORIGIN_REFUSED, why));
    }

    /** Waits for a record; {@code next} gets null or its refusal, in a later turn. */
    Waiter waiter(Consumer<ApiError> next) {
        return new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                if (result instanceof ApplyResult.Status status && status != ApplyResult.Status.DONE) {
                    notTaken();
                    return;
                }
                ApiError error = result instanceof ApplyResult.Refused refused ? refused.error() : null;
                stream.group().loop().execute(() -> run(() -> next.accept(error)));
            }

            @Override
            public void unknown(Throwable cause) {
                notTaken();
            }
        };
    }

    private void notTaken() {
        stream.group()
                .loop()
                .execute(() -> end(stall(Stall.Reason.MESSAGE_REFUSED, "the mirror's log did not take the copy")));
    }

    /** Waits for a record whose refusal ends the round. */
    Waiter required(Runnable next) {
        return waiter(error -> {
            if (error == null) {
                next.run();
            } else {
                end(Stall.ofLimit(error));
            }
        });
    }

    void run(Runnable step) {
        assert OnLoop.check(stream.group().loop());
        try {
            if (running) {
                step.run();
            }
        } catch (StorageException e) {
            end(stall(Stall.Reason.MESSAGE_REFUSED, "the mirror's messages can not be read"));
        }
    }

    /** Runs this when the round ends or is cancelled, or now if it has. */
    void atEnd(Runnable cleanup) {
        if (running) {
            cleanups.add(cleanup);
        } else {
            cleanup.run();
        }
    }

    /** Notes progress, which outdates the failure of the round before. */
    void advance() {
        advanced = true;
    }

    boolean advanced() {
        return advanced;
    }

    boolean running() {
        return running;
    }

    /** @param failure null for success */
    void end(Stall failure) {
        if (running) {
            cancel();
            ended.accept(failure);
        }
    }

    void cancel() {
        running = false;
        cleanups.forEach(Runnable::run);
        cleanups.clear();
    }
}
