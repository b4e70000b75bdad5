package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.MessageExpiry;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.header.PublishHeaders;
import io.penstock.jetstream.state.index.ExpiryIndex;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;

/**
 * Reads the TTLs of the messages that a stream held when an update allowed TTLs, and puts them into the log. Only copied
 * messages can have one, but the stream may have lost its mirror or sources since. Owned by the loop.
 */
public final class TtlScan implements StreamFeature {
    private static final int MAX_RECORD_MESSAGES = 1_000;
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final ExpiryIndex index;
    private final ArchiveFetch archive;
    private boolean running;
    /** Whether a read, a record or a pause is under way. */
    private boolean busy;
    /** The message that the pool read last. */
    private long prefetched;

    public TtlScan(StreamLeader stream) {
        this.stream = stream;
        this.index = MessageExpiry.indexOf(stream.machine());
        this.archive = ArchiveFetch.withoutDeadline(
                stream.group().loopContext(), stream.machine().account());
    }

    @Override
    public void start() {
        running = true;
        if (!busy && index.firstUnread() > 0) {
            stepAfter(0);
        }
    }

    @Override
    public void reconfigured() {
        start();
    }

    @Override
    public void stop() {
        running = false;
        // An abandoned fetch does not call back.
        busy &= !archive.waiting();
        archive.release();
    }

    private void stepAfter(long nanos) {
        busy = true;
        var _ = stream.group().loop().schedule(nanos, this::step);
    }

    private void step() {
        busy = running && index.firstUnread() > 0;
        if (!busy) {
            return;
        }
        StreamStore store = stream.machine().store();
        ByteWriter found = new ByteWriter(64);
        long through = index.firstUnread() - 1;
        Runnable wait = null;
        try {
            for (long count = 0, bytes = 0; count < MAX_RECORD_MESSAGES && bytes < MAX_READ_BYTES; count++) {
                long sequence = store.nextSequence(SubjectFilter.ALL, through + 1, index.lastUnread());
                if (sequence == 0) {
                    through = index.lastUnread();
                    break;
                }
                Runnable read = sequence == prefetched ? null : ArchiveFetch.diskRead(store, sequence);
                if (read != null) {
                    wait = () -> readCold(sequence, read);
                    break;
                }
                bytes += readTtl(store, sequence, found);
                through = sequence;
            }
        } catch (NotCachedException miss) {
            wait = () -> archive.start(store, miss, _ -> step());
        } catch (StorageException e) {
            wait = () -> stepAfter(RETRY_NANOS);
        }
        if (wait != null && through < index.firstUnread()) {
            wait.run();
        } else {
            archive.release();
            propose(through, found);
        }
    }

    private void readCold(long sequence, Runnable read) {
        prefetched = sequence;
        stream.ledConsumers().readCold(read, this::step);
    }

    /** Answers the bytes that it read. */
    private static int readTtl(StreamStore store, long sequence, ByteWriter found) {
        StoredMessage message;
        try {
            message = store.load(sequence);
        } catch (CorruptRecordException e) {
            // The store has reported the damage. The message must not hold up the expiry of the others.
            return 0;
        }
        PublishHeaders headers = new PublishHeaders();
        headers.parse(message.headers(), 0, message.headers().length);
        if (headers.ttlNanos > 0 || headers.ttlNanos == PublishHeaders.TTL_NEVER) {
            found.varint(sequence).varint(message.timestampNanos()).varint(headers.ttlNanos + 1);
        }
        return message.headers().length + message.payload().length;
    }

    private void propose(long through, ByteWriter found) {
        // The index takes about as many bytes as the record.
        if (found.length() > 0 && stream.account().stateRefusal(stream.machine(), found.length()) != null) {
            stepAfter(RETRY_NANOS);
            return;
        }
        ByteWriter record = new ByteWriter(found.length() + 32).u8(RecordType.STORED_TTLS.code());
        stream.write(record.varint(stream.id()).varint(through).raw(found).toBytes(), 0, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                stepAfter(result == ApplyResult.Status.DONE ? 0 : RETRY_NANOS);
            }

            @Override
            public void unknown(Throwable cause) {
                stepAfter(RETRY_NANOS);
            }
        });
    }
}
