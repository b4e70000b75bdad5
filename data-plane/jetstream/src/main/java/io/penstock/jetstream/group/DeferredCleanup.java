package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Proposes the {@link RecordType#CLEANUP} records of one stream, one at a time: while a removal is unfinished, and when
 * many message ids have left the duplicate window. Runs on the stream's leader; owned by the loop.
 */
public final class DeferredCleanup {
    /** How soon to try again when the log refused the record. */
    private static final long RETRY_NANOS = 5_000_000_000L;

    private final GroupContext group;
    private final StreamMachine stream;
    private boolean running;
    private boolean proposed;
    private GroupLoop.Timer timer;

    public DeferredCleanup(GroupContext group, StreamMachine stream) {
        this.group = group;
        this.stream = stream;
    }

    /**
     * Proposes a record that may remove any number of the stream's messages: an update of the stream, or a change, reset or
     * deletion of a consumer. On a large stream the removal is spread over several records.
     */
    public static void propose(GroupContext group, StreamMachine stream, RecordType type, byte[] body, Waiter waiter) {
        RetentionPolicy retention = stream.config().retention();
        boolean removes = type == RecordType.STREAM_UPDATE
                || retention == RetentionPolicy.INTEREST
                || (retention == RetentionPolicy.WORKQUEUE
                        && stream.consumerTable().anyFlowControlled());
        if (removes && stream.worthDeferring()) {
            byte[] wrapped = new ByteWriter(body.length + 1)
                    .u8(type.code())
                    .raw(body, 0, body.length)
                    .toBytes();
            group.propose(RecordType.DEFERRED, stream.id(), wrapped, waiter);
        } else {
            group.propose(type, stream.id(), body, waiter);
        }
    }

    /** @param version of the cluster's metadata; 0 on a node alone */
    public static void proposeUpdate(
            GroupContext group, StreamMachine stream, StreamConfig config, long version, Waiter waiter) {
        ByteWriter body = new ByteWriter(512).block(JetStreamJson.write(config)).varint(version);
        if (config.allowMsgTtl() && !stream.config().allowMsgTtl()) {
            body.bool(true);
        }
        propose(group, stream, RecordType.STREAM_UPDATE, body.toBytes(), waiter);
    }

    public void start() {
        running = true;
        reschedule();
    }

    public void stop() {
        running = false;
        cancel();
    }

    /** A message was taken, perhaps with an id. */
    public void stored() {
        if (timer == null && !proposed) {
            reschedule();
        }
    }

    /** The stream's next cleanup may be due earlier than it was. */
    public void reschedule() {
        cancel();
        long due = running && !proposed ? stream.nextCleanup() : Long.MAX_VALUE;
        if (due != Long.MAX_VALUE) {
            timer = group.loop().schedule(Math.max(0, due - group.loop().now()), this::run);
        }
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void run() {
        timer = null;
        if (stream.nextCleanup() > group.loop().now()) {
            reschedule();
        } else {
            proposed = true;
            group.propose(RecordType.CLEANUP, stream.id(), new byte[0], new Outcome());
        }
    }

    private void retry() {
        cancel();
        if (running) {
            timer = group.loop().schedule(RETRY_NANOS, this::run);
        }
    }

    private final class Outcome implements Waiter {
        @Override
        public void applied(ApplyResult result) {
            proposed = false;
            if (result == ApplyResult.Status.DONE && stream.cleanupUnfinished()) {
                reschedule();
            } else if (stream.nextCleanup() != Long.MAX_VALUE) {
                retry();
            }
        }

        @Override
        public void unknown(Throwable cause) {
            proposed = false;
            retry();
        }
    }
}
