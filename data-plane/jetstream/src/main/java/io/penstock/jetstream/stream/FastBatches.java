package io.penstock.jetstream.stream;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.BatchLimits;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The open fast batches of one stream. Only the leader knows them, and a planned transfer passes them on. After any other
 * change of leader the publisher hears that the batch is unknown. Their queued messages count as waiting for the stream
 * ({@link Ingest}). Owned by the loop.
 */
final class FastBatches {
    private static final int MAX_ID_BYTES = 64;

    private final StreamWriter stream;
    private final GroupLoop loop;
    private final BatchOrder order;
    private final Map<String, FastBatch> open = new LinkedHashMap<>();
    private GroupLoop.Timer timer;

    FastBatches(StreamWriter stream, GroupLoop loop, BatchOrder order) {
        this.order = order;
        this.stream = stream;
        this.loop = loop;
    }

    /** A reload may change them. */
    private BatchLimits limits() {
        return stream.group().options().batches();
    }

    void take(PublishCommand command, int mark) {
        String id = command.fast().id();
        boolean readable = command.fast().operation() != FastBatchPart.Operation.INVALID;
        FastBatch batch = readable ? open.get(id) : null;
        if (batch == null) {
            ApiError refused = check(command, command.cost());
            refused = refused == null ? checkNew(command.fast()) : refused;
            if (refused != null) {
                command.drop();
                stream.refuse(command.reply(), refused);
                return;
            }
            batch = add(id);
        }
        batch.take(command);
        if (mark != 0 && batch.hasQueued()) {
            order.queued(mark, batch);
        }
    }

    private FastBatch add(String id) {
        FastBatch batch = new FastBatch(stream, this, id);
        open.put(id, batch);
        stream.account().shared().batches().countFast(1);
        if (timer == null) {
            timer = loop.schedule(limits().timeoutNanos(), this::endIdle);
        }
        return batch;
    }

    boolean anyWriting() {
        return !open.isEmpty() && open.values().stream().anyMatch(FastBatch::isWriting);
    }

    /** Removes and passes on the batches whose messages are all stored. */
    void withdraw(Consumer<FastBatch> batches) {
        for (String id : List.copyOf(open.keySet())) {
            FastBatch batch = open.get(id);
            if (!batch.isWriting()) {
                batches.accept(batch);
                ended(id, batch);
            }
        }
    }

    /** Continues a batch of the former leader, from {@link FastBatch#encode}. */
    void restore(ByteReader in) {
        String id = in.latin();
        if (!open.containsKey(id) && hasRoom()) {
            add(id).restore(in);
        }
    }

    /**
     * Why the stream does not take this message, whatever its batch; null when it may.
     *
     * @param bytes of the message and of those before it in the same write
     */
    ApiError check(PublishCommand command, int bytes) {
        StreamConfig config = stream.machine().config();
        if (config.sealed()) {
            return JsError.STREAM_SEALED.of();
        }
        ApiError full = PublishLimits.check(stream, command, bytes);
        if (full != null) {
            return full;
        }
        long size = (long) command.headersLength() + command.payloadLength();
        if (config.maxMsgSize() >= 0 && size > config.maxMsgSize()) {
            return JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.of();
        }
        return config.allowBatched() ? null : JsError.BATCH_PUBLISH_DISABLED.of();
    }

    private ApiError checkNew(FastBatchPart part) {
        if (part.operation() == FastBatchPart.Operation.INVALID) {
            return JsError.BATCH_PUBLISH_INVALID_PATTERN.of();
        }
        if (part.id().length() > MAX_ID_BYTES) {
            return JsError.BATCH_PUBLISH_INVALID_BATCH_ID.of();
        }
        if (!part.opens()) {
            return JsError.BATCH_PUBLISH_UNKNOWN_BATCH_ID.of();
        }
        return hasRoom() ? null : JsError.BATCH_PUBLISH_TOO_MANY_INFLIGHT.of();
    }

    private boolean hasRoom() {
        return open.size() < limits().fastPerStream()
                && stream.account().shared().batches().fast() < BatchLimits.FAST_PER_ACCOUNT
                && stream.account().node().batches().fast() < limits().fastTotal();
    }

    /** The batch is over and has nothing queued. */
    void ended(String id, FastBatch batch) {
        if (open.remove(id, batch)) {
            stream.account().shared().batches().countFast(-1);
        }
    }

    private void endIdle() {
        long now = loop.steady();
        long longest = 0;
        for (String id : List.copyOf(open.keySet())) {
            FastBatch batch = open.get(id);
            long idle = now - batch.idleSince(now);
            if (idle >= limits().timeoutNanos()) {
                ended(id, batch);
            } else {
                longest = Math.max(longest, idle);
            }
        }
        timer = open.isEmpty() ? null : loop.schedule(limits().timeoutNanos() - longest, this::endIdle);
    }

    /** Ends all of them; their publishers learn it with their next message or ping. */
    void clear() {
        open.values().forEach(FastBatch::abandon);
        stream.account().shared().batches().countFast(-open.size());
        open.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    int size() {
        return open.size();
    }
}
