package io.penstock.jetstream.api.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.consumer.context.ReservedSlots;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;

/**
 * Lets a resuming watcher wait for the slot of its old consumer. Client libraries create the new consumer before the old
 * one is gone. If a consumer limit refuses that, nats.go closes the watcher for good.
 */
final class ResumingReaders {
    private static final long RETRY_NANOS = 200_000_000L;

    /** A watcher that replaces no other gets its error in time: the Java client gives a request 2 s. */
    private static final long MAX_WAIT_NANOS = 1_500_000_000L;

    /**
     * Watchers resume together, so a request can spend seconds in the queue. This wait outlasts the old consumer's default
     * threshold and nats.go's timeout, which unlike a refusal leaves the watcher open.
     */
    private static final long REPLACEMENT_WAIT_NANOS = 7_000_000_000L;

    /** The heap of a waiting request beside its headers and body. */
    private static final int FIXED_BYTES = 1_024;

    private ResumingReaders() {}

    /** Marks a resuming watcher as waiting during the account's quota check. The caller runs the result when the check ends. */
    static Runnable beginWait(StreamLeader stream, ConsumerConfig config) {
        if (!waits(stream, config)) {
            return () -> {};
        }
        ReservedSlots slots = stream.ledConsumers().reservedSlots();
        slots.beginWait();
        return slots::endWait;
    }

    private static boolean waits(StreamLeader stream, ConsumerConfig config) {
        return ReservedSlots.resumes(config) && stream.group().replicated();
    }

    /** Puts a refused creation into the account's queue again after a pause. Returns false if the client is to get the error. */
    static boolean retry(ApiCall call, StreamLeader stream, ConsumerConfig config, ApiError error) {
        GroupLoop loop = stream.group().loop();
        long bytes = FIXED_BYTES + (long) call.headers().length + call.body().length;
        ReservedSlots slots = stream.ledConsumers().reservedSlots();
        long maxWait = slots.mayReplace(call.heard()) ? REPLACEMENT_WAIT_NANOS : MAX_WAIT_NANOS;
        if (error.errCode() != JsError.MAXIMUM_CONSUMERS_LIMIT.code()
                || !waits(stream, config)
                || loop.steady() - call.heard() > maxWait
                || stream.account().memoryRefusal(bytes) != null) {
            return false;
        }
        slots.beginWait();
        slots.refused();
        // Not every library deletes its old consumer.
        stream.ledConsumers().evict();
        MemoryLedger.Share memory = stream.account().shared().memory();
        memory.charge(bytes);
        var _ = loop.schedule(RETRY_NANOS, () -> {
            memory.charge(-bytes);
            slots.endWait();
            call.account().requests().submit(call);
        });
        return true;
    }
}
