package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.StreamScans;
import java.util.function.LongSupplier;

/** Follows a stream by scanning what is new. The broker counts what is over the rate, so that is never sent. */
final class StreamSource implements TailSource {
    /** Scans for one line. A tail that needs more falls behind and loses nothing. */
    private static final int MAX_SCANS = 4;

    private static final int CANDIDATES = 4_000;

    private final StreamScans scans;
    private final StreamScans.Query query;
    private final LongSupplier lastSequence;
    private final TailBuffer buffer;
    private final boolean filters;
    private long next;
    private long removed;

    StreamSource(
            StreamScans scans,
            StreamScans.Query query,
            LongSupplier lastSequence,
            TailBuffer buffer,
            boolean filters,
            long from) {
        this.scans = scans;
        this.query = query;
        this.lastSequence = lastSequence;
        this.buffer = buffer;
        this.filters = filters;
        this.next = from;
    }

    @Override
    public void advance() {
        long last = lastSequence.getAsLong();
        for (int i = 0; i < MAX_SCANS && next <= last; i++) {
            int room = buffer.room();
            StreamScans.Batch batch = filters && room > 0
                    ? scans.read(query, next, last, CANDIDATES)
                    : scans.readAndCount(query, next, last, room);
            batch.messages().forEach(message -> buffer.offer(() -> message));
            buffer.drop(batch.counted());
            removed += batch.next() - next - batch.examined();
            next = batch.next();
        }
    }

    @Override
    public String position() {
        return Long.toString(next - 1);
    }

    @Override
    public long removed() {
        return removed;
    }
}
