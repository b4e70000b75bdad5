package io.penstock.jetstream.failover;

import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamState;
import java.util.function.Consumer;

/** One pass of a failover mirror over its origin. Its steps stop at the first failure, or when it is cancelled. Owned by the loop. */
final class Round {
    private final StreamLeader stream;
    private final LetterCalls calls;
    private final String origin;
    private final StreamState start;
    private final Consumer<String> ended;
    private boolean running = true;

    /** @param ended gets null, or why the round failed */
    Round(StreamLeader stream, LetterCalls calls, Consumer<String> ended) {
        this.stream = stream;
        this.calls = calls;
        this.ended = ended;
        this.origin = stream.account()
                .remote()
                .formerNames()
                .resolve(stream.machine().config().mirror().name());
        this.start = stream.machine().store().state();
    }

    /** The mirror's messages when the round began. */
    StreamState start() {
        return start;
    }

    void ask(LetterRequest request, Consumer<ByteReader> next) {
        calls.ask(origin, request, reply -> {
            if (reply.isOk()) {
                run(() -> next.accept(new ByteReader(reply.body())));
            } else {
                end(reply.error());
            }
        });
    }

    /** Waits for a record; {@code next} gets null or its refusal, in a later turn. */
    Waiter waiter(Consumer<ApiError> next) {
        return new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                ApiError error = result instanceof ApplyResult.Refused refused ? refused.error() : null;
                stream.group().loop().execute(() -> run(() -> next.accept(error)));
            }

            @Override
            public void unknown(Throwable cause) {
                end("the mirror's log did not take the copy");
            }
        };
    }

    /** Waits for a record whose refusal ends the round. */
    Waiter required(Runnable next) {
        return waiter(error -> {
            if (error == null) {
                next.run();
            } else {
                end(error.description());
            }
        });
    }

    void run(Runnable step) {
        try {
            if (running) {
                step.run();
            }
        } catch (StorageException e) {
            end("the mirror's messages can not be read");
        }
    }

    boolean running() {
        return running;
    }

    void end(String error) {
        if (running) {
            running = false;
            ended.accept(error);
        }
    }

    void cancel() {
        running = false;
    }
}
