package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.RequestRouter;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StreamStore;
import java.io.IOException;

/**
 * Runs a request whose cost grows with its stream in bounded steps. The first step runs at once, so a small request is
 * answered in order; each further step takes a turn of the account. Owned by the loop.
 */
final class SlicedRequest {

    /** What follows a step. */
    enum Next {
        STEP,
        /** The work calls {@link #resume} or {@link #end} later. */
        WAIT,
        DONE
    }

    /** One request. It sends its own answer. */
    interface Work {
        /** A step that throws {@link NotCachedException} runs again once the message is fetched. */
        Next step(StreamStore store, SlicedRequest request);

        /** Answers after a step threw, or after the stream went away. */
        default void failed(ApiCall call, RuntimeException cause) {
            Responder.failed(call, ResponseTypes.of(call.subject()), cause);
        }

        /** Releases what the work holds, whatever its outcome. */
        default void close() {}
    }

    private final ApiCall call;
    private final GroupContext group;
    private final StreamMachine stream;
    private final Work work;
    private boolean ended;
    private boolean parked;

    /** Null until the request meets an archived message. */
    private ArchiveFetch archive;

    private SlicedRequest(ApiCall call, GroupContext group, StreamMachine stream, Work work) {
        this.call = call;
        this.group = group;
        this.stream = stream;
        this.work = work;
    }

    static void start(ApiCall call, StreamLeader stream, Work work) {
        start(call, stream.group(), stream.machine(), work);
    }

    static void start(ApiCall call, GroupContext group, StreamMachine stream, Work work) {
        SlicedRequest request = new SlicedRequest(call, group, stream, work);
        call.account().requests().began();
        if (request.step()) {
            request.resume();
        }
    }

    /** Goes on after {@link Next#WAIT}. */
    void resume() {
        call.account().context().inSlices(this::stepIfThere);
    }

    /** Runs {@code task} off the loop, then the next step. */
    Next after(Runnable task) {
        group.loopContext()
                .background(
                        () -> {
                            task.run();
                            return task;
                        },
                        (done, failure) -> {
                            if (failure == null) {
                                resume();
                            } else {
                                fail(failure);
                            }
                        });
        return Next.WAIT;
    }

    private boolean stepIfThere() {
        if (group.isStopped()) {
            end();
        } else if (group.streams().get(stream.id()) != stream) {
            // In a cluster the stream may have moved, and "not found" would be wrong.
            fail((group.clustered() ? JsError.CLUSTER_NOT_AVAIL : JsError.STREAM_NOT_FOUND).raise());
        } else if (stream.failure() != null) {
            fail(JsError.STREAM_OFFLINE_REASON.raise(stream.failure()));
        }
        return !ended && step();
    }

    private boolean step() {
        try {
            Next next = stepOrFetch();
            if (next == Next.DONE) {
                end();
            }
            return next == Next.STEP;
        } catch (RuntimeException e) {
            fail(e);
            return false;
        }
    }

    private Next stepOrFetch() {
        try {
            return work.step(stream.store(), this);
        } catch (NotCachedException miss) {
            RequestRouter requests = call.account().requests();
            parked = parked || requests.park();
            // A request that is not parked holds up the account's queue, which must keep moving in an outage.
            if (!parked && requests.archiveFailing()) {
                throw ReadFailedException.ofArchive(stream.name(), new IOException("too many requests wait"));
            }
            if (archive == null) {
                archive = ArchiveFetch.withDeadline(group.loopContext(), stream.account());
            }
            archive.start(stream.store(), miss, this::fetched);
            return Next.WAIT;
        }
    }

    private void fetched(ReadFailedException failure) {
        call.account().requests().archiveFailing(failure != null);
        if (failure == null || group.isStopped()) {
            resume();
        } else {
            fail(failure);
        }
    }

    private void fail(RuntimeException cause) {
        end();
        work.failed(call, cause);
    }

    /** Ends the request without another step. */
    void end() {
        if (!ended) {
            ended = true;
            work.close();
            if (archive != null) {
                archive.release();
            }
            if (parked) {
                call.account().requests().endedParked();
            } else {
                call.account().requests().ended();
            }
        }
    }
}
