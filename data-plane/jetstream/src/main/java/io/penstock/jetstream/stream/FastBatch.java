package io.penstock.jetstream.stream;

import io.penstock.broker.ServerIdentity;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.FastBatchPart.Operation;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The messages of one fast batch, handled in order. A message may be refused when the log is applied, and then none behind
 * it may be stored. So one write is under way at a time, and it takes all that arrived during the write before it. An
 * acknowledgement only names messages whose write is committed. Owned by the loop.
 */
final class FastBatch {
    /** Messages between two acknowledgements, shared among the open batches of a stream. */
    private static final int FLOW_MESSAGES = 500;

    private static final int MAX_WRITE_MESSAGES = 1_000;
    private static final int MAX_WRITE_BYTES = 2 << 20;

    private final StreamWriter stream;
    private final FastBatches batches;
    private final PublishReplies replies;
    private final String id;
    private final ArrayDeque<PublishCommand> queue = new ArrayDeque<>();
    private final ArrayDeque<Runnable> afterQueued = new ArrayDeque<>(1);

    /** False before the first message and after the end; queued messages may then open a new batch with the same id. */
    private boolean open;

    private boolean writing;
    private boolean advancing;
    private boolean gapsAllowed;
    private int maxFlow;
    private int flow;

    /** The batch sequences of the last message handled and of the last acknowledgement. */
    private long handled;

    private long acknowledged;

    /** The stream sequence of the last message stored. */
    private long stored;

    private long touched;

    FastBatch(StreamWriter stream, FastBatches batches, String id) {
        this.stream = stream;
        this.batches = batches;
        this.replies = stream.replies();
        this.id = id;
    }

    void take(PublishCommand command) {
        queue.add(command);
        advance();
    }

    boolean owns(PublishCommand command) {
        return command.fast() != null && command.fast().id().equals(id);
    }

    boolean hasQueued() {
        return !queue.isEmpty();
    }

    /** Runs this once the queue is empty. Only while it is not; the outcome of the write under way then empties it. */
    void afterQueued(Runnable action) {
        afterQueued.add(action);
    }

    /** Since when the batch has had nothing to do; {@code now} while it has. */
    long idleSince(long now) {
        return writing ? now : touched;
    }

    boolean isWriting() {
        return writing;
    }

    void encode(ByteWriter out) {
        out.latin(id).bool(gapsAllowed).varint(maxFlow).varint(flow);
        out.varint(handled).varint(acknowledged).varint(stored);
    }

    /** Reads what {@link #encode} wrote behind the id. */
    void restore(ByteReader in) {
        open = true;
        gapsAllowed = in.bool();
        maxFlow = (int) in.varint();
        flow = (int) in.varint();
        handled = in.varint();
        acknowledged = in.varint();
        stored = in.varint();
        touched = stream.group().loop().steady();
    }

    /** Ends the batch and drops what is queued; the publisher is not told. */
    void abandon() {
        open = false;
        queue.forEach(PublishCommand::drop);
        queue.clear();
    }

    private void advance() {
        // A write may have its outcome at once, and then calls this again.
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (!writing && !queue.isEmpty()) {
                PublishCommand command = queue.remove();
                if (isToBeStored(command)) {
                    write(command);
                } else {
                    command.drop();
                }
            }
        } finally {
            advancing = false;
        }
        if (!writing) {
            touched = stream.group().loop().steady();
            if (!open) {
                batches.ended(id, this);
            }
        }
        while (queue.isEmpty() && !afterQueued.isEmpty()) {
            afterQueued.remove().run();
        }
    }

    /** Does all that a message asks for, except storing it. */
    private boolean isToBeStored(PublishCommand command) {
        FastBatchPart part = command.fast();
        String reply = command.reply();
        ApiError refused = batches.check(command, command.cost());
        if (refused == null && !open && !part.opens()) {
            refused = JsError.BATCH_PUBLISH_UNKNOWN_BATCH_ID.of();
        }
        if (refused == null && levelTooHigh(command)) {
            open = false;
            refused = JsError.REQUIRED_API_LEVEL.of();
        }
        if (refused != null) {
            replies.refuse(reply, refused);
            return false;
        }
        if (!open) {
            begin(part);
        }
        if (part.operation() == Operation.PING) {
            ping(part, reply);
            return false;
        }
        if (part.sequence() != handled + 1 && !goesOnAfterGap(part.sequence(), reply)) {
            return false;
        }
        if (part.operation() == Operation.END) {
            end(reply);
            return false;
        }
        if (part.operation() == Operation.START) {
            replies.flowAck(reply, 0, flow);
        }
        if (command.refusal() != null) {
            refused(command, command.refusal());
            return false;
        }
        return true;
    }

    private static boolean levelTooHigh(PublishCommand command) {
        if (command.headersLength() == 0) {
            return false;
        }
        byte[] headers = Arrays.copyOfRange(command.record(), command.headersOffset(), command.payloadOffset());
        long level = Headers.requiredLevel(Headers.value(headers, "Nats-Required-Api-Level"));
        return level < 0 || level > ServerIdentity.API_LEVEL;
    }

    private void begin(FastBatchPart part) {
        open = true;
        gapsAllowed = part.gapsAllowed();
        maxFlow = part.flow();
        flow = batches.size() > 1 ? 1 : Math.min(FLOW_MESSAGES, maxFlow);
        handled = 0;
        acknowledged = 0;
        stored = 0;
    }

    /** A ping carries the sequence of the last message sent. */
    private void ping(FastBatchPart part, String reply) {
        if (part.sequence() > handled && !goesOnAfterGap(part.sequence() + 1, reply)) {
            return;
        }
        if (!acknowledgeIfDue(reply)) {
            replies.flowAck(reply, acknowledged, flow);
        }
    }

    /** Reports that {@code next} is not the sequence expected. A step back always ends the batch. */
    private boolean goesOnAfterGap(long next, String reply) {
        replies.flowGap(reply, handled + 1, next);
        if (gapsAllowed && next > handled) {
            handled = next - 1;
        } else {
            end(reply);
        }
        return open;
    }

    private void end(String reply) {
        open = false;
        replies.batchEnded(reply, stored, false, id, handled);
    }

    private boolean acknowledgeIfDue(String reply) {
        if (handled - acknowledged < flow) {
            return false;
        }
        acknowledged += (handled - acknowledged) / flow * flow;
        int share = Math.clamp(FLOW_MESSAGES / Math.max(1, batches.size()), 1, maxFlow);
        flow = flow < share ? Math.min(flow * 2, share) : Math.max(flow / 2, share);
        replies.flowAck(reply, acknowledged, flow);
        return true;
    }

    // --- writing ----------------------------------------------------------------------------------------------

    private void write(PublishCommand first) {
        List<PublishCommand> messages = new ArrayList<>();
        messages.add(first);
        int bytes = first.cost();
        while (messages.size() < MAX_WRITE_MESSAGES
                && bytes < MAX_WRITE_BYTES
                && follows(messages.getLast().fast(), queue.peek(), bytes)) {
            messages.add(queue.remove());
            bytes += messages.getLast().cost();
        }
        writing = true;
        stream.write(new FastBatchWrite(stream, this, messages, !gapsAllowed));
    }

    /** Whether {@code next} asks for nothing but to be stored behind {@code last}. */
    private boolean follows(FastBatchPart last, PublishCommand next, int bytes) {
        if (next == null || last.operation() == Operation.COMMIT) {
            return false;
        }
        FastBatchPart part = next.fast();
        return part.sequence() == last.sequence() + 1
                && (part.operation() == Operation.APPEND || part.operation() == Operation.COMMIT)
                && next.refusal() == null
                && !levelTooHigh(next)
                && batches.check(next, bytes + next.cost()) == null;
    }

    /** The write was applied. Messages without a result are those behind a refusal that ended the batch. */
    void written(List<PublishCommand> messages, List<PublishResult> results) {
        for (int i = 0; i < messages.size(); i++) {
            PublishCommand message = messages.get(i);
            message.drop();
            if (i >= results.size()) {
                replies.refuse(message.reply(), JsError.BATCH_PUBLISH_UNKNOWN_BATCH_ID.of());
                continue;
            }
            PublishResult result = results.get(i);
            if (open && result.error != null) {
                refused(message, result.error);
            } else if (open) {
                accepted(message, result);
            }
        }
        writing = false;
        advance();
    }

    private void accepted(PublishCommand message, PublishResult result) {
        handled = message.fast().sequence();
        if (!result.duplicate) {
            stored = result.sequence;
        }
        if (result.duplicate || message.fast().operation() != Operation.COMMIT) {
            acknowledgeIfDue(message.reply());
        }
        if (message.fast().operation() != Operation.COMMIT) {
            return;
        }
        if (result.duplicate && handled == 1 && !gapsAllowed) {
            open = false;
            replies.batchEnded(message.reply(), result.sequence, true, id, handled);
        } else {
            end(message.reply());
        }
    }

    private void refused(PublishCommand message, ApiError error) {
        FastBatchPart part = message.fast();
        if (part.sequence() == 1 && !gapsAllowed) {
            open = false;
            replies.refuse(message.reply(), error);
            return;
        }
        replies.flowError(message.reply(), part.sequence(), error);
        if (gapsAllowed && part.operation() != Operation.COMMIT) {
            handled = part.sequence();
        } else {
            end(message.reply());
        }
    }

    /** The write was refused as a whole or has no known outcome, so no later message may be stored. */
    void writeFailed() {
        abandon();
        writing = false;
        advance();
    }
}
