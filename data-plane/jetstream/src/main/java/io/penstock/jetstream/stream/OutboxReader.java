package io.penstock.jetstream.stream;

import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.List;

/** Finds the next message to republish, in the {@link Outbox} or else in the store. Owned by the loop. */
final class OutboxReader {
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final Outbox outbox;
    private final ArchiveFetch archive;
    private final Runnable ready;
    private boolean waiting;

    /** The message that the pool read last. */
    private long prefetched;

    /** @param ready runs when a wait has ended */
    OutboxReader(StreamLeader stream, Runnable ready) {
        this.stream = stream;
        this.ready = ready;
        this.outbox = stream.machine().features().outbox();
        this.archive = ArchiveFetch.withoutDeadline(
                stream.group().loopContext(), stream.machine().account());
    }

    /** Whether a message behind this sequence is being read off the loop. */
    boolean awaits(long sequence) {
        return waiting && sequence < outbox.released();
    }

    /** The first message behind a sequence. Null if there is none, or if the reader {@link #awaits} it. */
    Outbox.Entry after(long sequence) {
        Outbox.Entry held = outbox.after(sequence);
        long end = held == null ? outbox.released() : Math.min(outbox.released(), held.sequence() - 1);
        if (sequence >= end) {
            return held;
        }
        if (waiting) {
            return null;
        }
        StreamStore store = stream.machine().store();
        try {
            long next = store.nextSequence(SubjectFilter.ALL, sequence + 1, end);
            return next == 0 ? held : load(store, next);
        } catch (NotCachedException miss) {
            waiting = true;
            archive.start(store, miss, _ -> resume());
        } catch (StorageException _) {
            // A damaged message is repaired or listed as lost meanwhile.
            pause();
        }
        return null;
    }

    private Outbox.Entry load(StreamStore store, long sequence) {
        Runnable read = sequence == prefetched ? null : ArchiveFetch.diskRead(store, sequence);
        if (read != null) {
            waiting = true;
            prefetched = sequence;
            stream.ledConsumers().readCold(read, this::resume);
            return null;
        }
        StoredMessage message = store.load(sequence);
        archive.release();
        SubjectFilter subject = SubjectFilter.of(List.of(message.subject()));
        return new Outbox.Entry(message, sequence == 1 ? 0 : store.lastSequence(subject, sequence - 1));
    }

    private void pause() {
        waiting = true;
        var _ = stream.group().loop().schedule(RETRY_NANOS, this::resume);
    }

    private void resume() {
        waiting = false;
        ready.run();
    }

    void stop() {
        // An abandoned fetch does not call back.
        waiting &= !archive.waiting();
        archive.release();
    }
}
