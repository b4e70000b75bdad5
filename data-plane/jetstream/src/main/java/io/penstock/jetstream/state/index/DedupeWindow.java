package io.penstock.jetstream.state.index;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Message ids seen within a window of time, with the sequence each was stored at. Ids outlive their messages: purging
 * does not make an id new.
 *
 * <p>Ids are numbered in the order of their arrival. Expiry only moves {@link #head}; each call then frees a few expired
 * ids, so that none pays for a burst.
 */
public final class DedupeWindow {
    private static final int CHUNK_IDS = 256;
    private static final int FREED_PER_CALL = 8;

    /** Many small maps, because one large map would hold the loop while it grows. */
    private static final int SHARDS = 61;

    /** Heap of an id beside its characters: entry, string, map node and slots. */
    private static final int ID_BYTES = 120;

    /** An id's length, sequence and time in a checkpoint. */
    private static final int ENCODED_ID_BYTES = 14;

    private static final int FIXED_BYTES = 4096;

    private record Seen(String id, long sequence, long at, long number) {}

    /** Slots are written once, so a checkpoint may read them on another thread. */
    private static final class Chunk {
        private final Seen[] ids = new Seen[CHUNK_IDS];
        private long latest = Long.MIN_VALUE;
    }

    private List<Map<String, Seen>> shards = List.of();
    private List<Chunk> chunks = List.of();

    /** Numbers of the first id in {@link #chunks}, the first not freed, the first not expired, and the next to come. */
    private long base;

    private long freed;
    private long head;
    private long tail;

    /** The number of the last id whose time is earlier than that of the id before it. */
    private long stepBack;

    private long lastAt;
    private boolean followStepsBack = true;
    private long idBytes;

    /** Sets whether ids with a time in the future expire together with the first id that came after them. */
    public void followStepsBack(boolean follow) {
        followStepsBack = follow;
    }

    /** The sequence this id was stored at within the window, 0 when it is new. */
    public long find(String id, long now, long window) {
        expire(now, window);
        Seen seen = head == tail ? null : shard(id).get(id);
        return seen == null || seen.number < head ? 0 : seen.sequence;
    }

    /** As {@link #find}, but changes nothing. */
    public boolean holds(String id, long now, long window) {
        Seen seen = head == tail ? null : shard(id).get(id);
        return seen != null && seen.number >= head && now - seen.at < window;
    }

    public void add(String id, long sequence, long now) {
        if (shards.isEmpty()) {
            chunks = new ArrayList<>();
            shards = new ArrayList<>(SHARDS);
            for (int i = 0; i < SHARDS; i++) {
                shards.add(new HashMap<>(2));
            }
        }
        if (tail % CHUNK_IDS == 0) {
            chunks.add(new Chunk());
        }
        if (now < lastAt) {
            stepBack = tail;
        }
        lastAt = now;
        Seen seen = new Seen(id, sequence, now, tail);
        Chunk chunk = chunks.getLast();
        chunk.ids[(int) (tail++ % CHUNK_IDS)] = seen;
        chunk.latest = Math.max(chunk.latest, now);
        shard(id).put(id, seen);
        idBytes += bytesOf(id);
    }

    /** Forgets the ids that have left the window. */
    public void expire(long now, long window) {
        if (head < stepBack && followStepsBack && now - seen(chunks, base, stepBack).at >= window) {
            head = stepBack;
        }
        while (head < tail && now - seen(chunks, base, head).at >= window) {
            boolean wholeChunk = now - chunks.get((int) ((head - base) / CHUNK_IDS)).latest >= window;
            head = wholeChunk ? Math.min(tail, head - head % CHUNK_IDS + CHUNK_IDS) : head + 1;
        }
        if (head == tail && head - freed > FREED_PER_CALL) {
            clear();
        }
        for (int i = 0; i < FREED_PER_CALL && freed < head; i++) {
            free(seen(chunks, base, freed++));
        }
    }

    private void free(Seen seen) {
        // An id that was stored again later has a younger entry.
        shard(seen.id).remove(seen.id, seen);
        idBytes -= bytesOf(seen.id);
        if (freed - base == CHUNK_IDS) {
            chunks.removeFirst();
            base = freed;
        }
    }

    /** A character outside ASCII takes up to three bytes in a checkpoint. */
    private static int bytesOf(String id) {
        int bytes = ID_BYTES;
        for (int i = 0; i < id.length(); i++) {
            bytes += id.charAt(i) < 0x80 ? 1 : 3;
        }
        return bytes;
    }

    private void clear() {
        shards = List.of();
        chunks = List.of();
        base = 0;
        freed = 0;
        head = 0;
        tail = 0;
        stepBack = 0;
        idBytes = 0;
    }

    private Map<String, Seen> shard(String id) {
        return shards.get(Math.floorMod(id.hashCode(), SHARDS));
    }

    private static Seen seen(List<Chunk> chunks, long base, long number) {
        return chunks.get((int) ((number - base) / CHUNK_IDS)).ids[(int) (number % CHUNK_IDS)];
    }

    /** How many ids take memory, expired ones included. */
    public long held() {
        return tail - freed;
    }

    /** When the last id was added; there must be one. */
    public long lastAdded() {
        return chunks.getLast().latest;
    }

    public long memoryBytes() {
        return shards.isEmpty() ? 0 : FIXED_BYTES + idBytes;
    }

    /** Estimates what {@link #freeze} writes. */
    public long encodedBytes() {
        return idBytes - held() * (ID_BYTES - ENCODED_ID_BYTES);
    }

    /** The present ids, to be encoded later by any thread. */
    public Consumer<ByteWriter> freeze() {
        return freezeFrom(head);
    }

    private Consumer<ByteWriter> freezeFrom(long from) {
        List<Chunk> frozen = List.copyOf(chunks);
        long first = base;
        long to = tail;
        return out -> {
            out.varint(to - from);
            long at = 0;
            for (long number = from; number < to; number++) {
                Seen seen = seen(frozen, first, number);
                out.text(seen.id).varint(seen.sequence).varint(seen.at - at);
                at = seen.at;
            }
        };
    }

    public void decode(ByteReader in) {
        long count = in.varint();
        long at = 0;
        for (long i = 0; i < count; i++) {
            String id = in.text();
            long sequence = in.varint();
            at += in.varint();
            add(id, sequence, at);
        }
    }

    /** Adds the ids of some sequences to a window that has only earlier ones. */
    public void copyTo(DedupeWindow target, LongPredicate sequences) {
        for (long number = head; number < tail; number++) {
            Seen seen = seen(chunks, base, number);
            if (sequences.test(seen.sequence)) {
                target.add(seen.id, seen.sequence, seen.at);
            }
        }
    }

    /** The sequence of the oldest id; {@link Long#MAX_VALUE} when there is none. Sequences rise from id to id. */
    public long firstSequence() {
        return head == tail ? Long.MAX_VALUE : seen(chunks, base, head).sequence;
    }

    /** The sequence of the newest id; 0 when there is none. */
    public long lastSequence() {
        return head == tail ? 0 : seen(chunks, base, tail - 1).sequence;
    }

    /** What {@link #takeChanges} needs in a window that has the ids up to a sequence. */
    public Consumer<ByteWriter> freezeAfter(long sequence) {
        long low = head;
        for (long high = tail; low < high; ) {
            long middle = (low + high) >>> 1;
            if (seen(chunks, base, middle).sequence <= sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        long first = firstSequence();
        Consumer<ByteWriter> newer = freezeFrom(low);
        return out -> newer.accept(out.varint(first));
    }

    /** @param replace whether the present ids are of no use */
    public void takeChanges(boolean replace, ByteReader in) {
        long first = in.varint();
        if (replace || lastSequence() < first) {
            clear();
        }
        while (firstSequence() < first) {
            head++;
        }
        while (freed < head) {
            free(seen(chunks, base, freed++));
        }
        decode(in);
    }
}
