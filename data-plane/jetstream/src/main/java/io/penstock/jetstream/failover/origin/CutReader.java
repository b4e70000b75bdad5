package io.penstock.jetstream.failover.origin;

import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.failover.wire.CutPage;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the pages of one cut, in order and off the loop. Owned by the origin's loop, and by the pool during a read. */
final class CutReader {
    private static final Logger LOG = LoggerFactory.getLogger(CutReader.class);

    /** Covers the read buffer of the frozen messages. */
    private static final int MAX_BUFFER_BYTES = 1 << 20;

    private final StreamLeader stream;

    /** Null when the cut has no new messages. */
    private final FrozenMessages messages;

    private final Supplier<byte[]> encoder;
    private final boolean archived;

    /** Null until the messages are read. */
    private byte[] state;

    private int stateSent;
    private int nextPage;
    private long charged;
    private boolean reading;
    private boolean closed;

    /** Freezes the messages behind a sequence, and charges the estimated size of the state to the account. */
    CutReader(StreamLeader stream, long after, long stateBytes, Supplier<byte[]> encoder) {
        StreamStore store = stream.machine().store();
        long first = store.nextSequence(SubjectFilter.ALL, after + 1);
        this.stream = stream;
        this.encoder = encoder;
        this.messages = first == 0 ? null : store.freeze(first, store.state().lastSequence());
        this.archived = first != 0 && first <= stream.machine().archive().lastSequence();
        charge(stateBytes
                + (messages == null
                        ? 0
                        : Math.min(MAX_BUFFER_BYTES, messages.state().bytes())));
    }

    long messages() {
        return messages == null ? 0 : messages.state().messages();
    }

    boolean expects(int page) {
        return page == nextPage && !reading && !closed;
    }

    void read(int bytes, int pages, Consumer<LetterReply> reply) {
        reading = true;
        int number = nextPage++;
        LetterReply[] result = {LetterReply.refused("the messages of stream " + stream.name() + " can not be read")};
        String name = stream.machine().name();
        Runnable read = () -> {
            try {
                result[0] = LetterReply.ok(fill(bytes, number, pages > 1).encode());
            } catch (IOException | RuntimeException e) {
                LOG.warn("stream {} cannot give a cut to its standby: {}", name, e.toString());
            }
        };
        Runnable done = () -> {
            reading = false;
            closed |= !result[0].isOk() || (state != null && stateSent == state.length);
            if (closed) {
                release();
            } else if (state != null) {
                charge(state.length);
            }
            reply.accept(result[0]);
            if (pages > 1 && !closed) {
                read(bytes, pages - 1, reply);
            }
        };
        if (archived) {
            stream.group().loopContext().readRemote(stream.account().name(), read, done);
        } else {
            stream.ledConsumers().readCold(read, done);
        }
    }

    private CutPage fill(int bytes, int number, boolean more) throws IOException {
        ByteWriter out = new ByteWriter(1024);
        int count = 0;
        long last = 0;
        while (state == null && out.length() < bytes && count < CutPage.MAX_MESSAGES) {
            StoredMessage message = messages == null ? null : messages.next();
            if (message == null) {
                state = encoder.get();
            } else {
                StreamCopy.addMessage(out, message);
                last = message.sequence();
                count++;
            }
        }
        if (state == null) {
            return new CutPage(count, last, out.toBytes(), 0, Headers.NONE, number, more);
        }
        int from = stateSent;
        stateSent += Math.min(state.length - from, bytes - out.length());
        return new CutPage(
                count,
                last,
                out.toBytes(),
                state.length,
                Arrays.copyOfRange(state, from, stateSent),
                number,
                more && stateSent < state.length);
    }

    void close() {
        if (!closed && !reading) {
            release();
        }
        closed = true;
    }

    private void release() {
        state = null;
        charge(0);
        if (messages != null) {
            try (messages) {
                messages.closeReader();
            } catch (IOException e) {
                LOG.warn("stream {} cannot close a file: {}", stream.machine().name(), e.toString());
            }
        }
    }

    private void charge(long bytes) {
        stream.account().shared().memory().charge(bytes - charged);
        charged = bytes;
    }
}
