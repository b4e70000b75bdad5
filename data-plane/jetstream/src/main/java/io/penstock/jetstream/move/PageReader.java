package io.penstock.jetstream.move;

import io.penstock.jetstream.consumer.context.ColdReads;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads one page of a moving stream, and leaves disk reads to the node's pool. Owned by the loop. */
final class PageReader {
    /** The target applies a page in one turn. */
    private static final int MAX_MESSAGES = 8_192;

    /** A slow disk gives a short page, which arrives before the request times out. */
    private static final long MAX_NANOS = 1_000_000_000L;

    private final GroupContext group;
    private final ColdReads coldReads;
    private final ArchiveFetch archive;
    private final StreamMachine stream;
    private final int bytes;
    private final long began;
    private final ByteWriter out;
    private final CompletableFuture<Page> result = new CompletableFuture<>();
    private long last;
    private int count;

    PageReader(GroupContext group, ColdReads coldReads, StreamMachine stream, long after, int bytes) {
        this.group = group;
        this.coldReads = coldReads;
        this.archive = ArchiveFetch.withDeadline(group.loopContext(), stream.account());
        this.stream = stream;
        this.last = after;
        this.bytes = bytes;
        this.began = group.loop().steady();
        this.out = new ByteWriter(Math.clamp(stream.store().bytes(), 64, bytes + bytes / 16));
    }

    /** Fails at a damaged message. The importer asks again, and by then it is repaired or recorded as lost. */
    CompletionStage<Page> read() {
        resume(false);
        return result;
    }

    private void resume(boolean prefetched) {
        try {
            if (!group.leading() || group.streams().get(stream.id()) != stream) {
                throw new StorageException("this node no longer leads the stream");
            }
            fill(prefetched);
        } catch (NotCachedException miss) {
            if (isLate()) {
                complete(false);
            } else {
                archive.start(stream.store(), miss, this::fetched);
            }
        } catch (StorageException e) {
            result.completeExceptionally(e);
        }
    }

    private void fetched(ReadFailedException failure) {
        if (failure == null) {
            resume(false);
        } else if (count > 0) {
            complete(false);
        } else {
            stream.archive().noteMoveWaits(group.loop().steady());
            result.completeExceptionally(failure);
        }
    }

    /** The first message after a prefetch is always loaded, because retention may keep removing the prefetched one. */
    private void fill(boolean prefetched) {
        StreamStore store = stream.store();
        long next = store.nextSequence(SubjectFilter.ALL, last + 1);
        for (boolean ready = prefetched; next > 0 && out.length() < bytes && count < MAX_MESSAGES; ready = false) {
            Runnable prefetch = ready ? null : ArchiveFetch.diskRead(store, next);
            if (prefetch != null) {
                if (isLate()) {
                    break;
                }
                coldReads.read(stream.account(), prefetch, () -> resume(true));
                return;
            }
            StreamCopy.addMessage(out, store.load(next));
            last = next;
            count++;
            next = store.nextSequence(SubjectFilter.ALL, last + 1);
        }
        complete(next == 0);
    }

    private boolean isLate() {
        return count > 0 && group.loop().steady() - began > MAX_NANOS;
    }

    private void complete(boolean atEnd) {
        archive.release();
        long archived = stream.archivedBytes() > 0 ? stream.archive().lastSequence() : 0;
        result.complete(new Page(out.toBytes(), last, atEnd, archived, 0));
    }
}
