package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One request to create, update or delete a stream, while it has its turn in the account's {@link ChangeQueue}. Its steps
 * run one after the other, on any loop; a step that throws ends it with an error.
 */
public final class StreamChange {
    private final ChangeQueue queue;
    private final ApiCall call;
    private final String type;

    /** Owned by the control loop. */
    private final List<Runnable> releases = new ArrayList<>(2);

    private final AtomicBoolean ended = new AtomicBoolean();

    private StreamChange(ChangeQueue queue, ApiCall call, String type) {
        this.queue = queue;
        this.call = call;
        this.type = type;
    }

    /**
     * Queues a change; called on the control loop, where its first step runs too.
     *
     * @param type of the response
     */
    public static void begin(ChangeQueue queue, ApiCall call, String type, Consumer<StreamChange> first) {
        StreamChange change = new StreamChange(queue, call, type);
        queue.add(call.account(), () -> change.step(call, same -> first.accept(change)));
    }

    /** The request on the control loop. */
    public ApiCall call() {
        return call;
    }

    public String type() {
        return type;
    }

    /** Goes on with a step on a host's loop. */
    public void on(GroupHost host, Consumer<ApiCall> step) {
        call.continueOn(host, moved -> step(moved, step));
    }

    private void step(ApiCall at, Consumer<ApiCall> step) {
        try {
            step.accept(at);
        } catch (RuntimeException e) {
            end();
            Responder.failed(at, type, e);
        }
    }

    /** Runs an action on the control loop when the change ends. On the control loop. */
    void atEnd(Runnable release) {
        releases.add(release);
    }

    /**
     * Goes on once the account's pooled limits have room, unless it is a dry run. On the control loop.
     *
     * @param before null for a new stream
     */
    public void withRoom(StreamConfig before, StreamConfig config, Runnable next) {
        Consumer<AccountQuotas.Reservation> granted = reservation -> {
            atEnd(reservation::release);
            step(call, same -> {
                if (DryRun.answered(call, type, config)) {
                    end();
                } else {
                    next.run();
                }
            });
        };
        Consumer<ApiError> refused = error -> {
            end();
            Responder.error(call, type, error);
        };
        if (before == null) {
            call.account().quotas().addStream(config, 0, 0, granted, refused);
        } else {
            call.account().quotas().changeStream(before, config, granted, refused);
        }
    }

    /** Lets the account's next change begin. Any loop. */
    public void end() {
        if (!ended.getAndSet(true)) {
            call.account().host().execute(() -> {
                releases.forEach(Runnable::run);
                queue.done(call.account());
            });
        }
    }
}
