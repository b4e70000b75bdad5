package io.penstock.storage.file;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.block.Block;
import io.penstock.storage.block.BlockList;
import io.penstock.storage.block.BlockStore;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/** Which messages of a file store are archived, their sums, and the way to them. Owned by the loop. */
final class ArchivedPart {
    /** Hollow blocks whose index layout stays on the heap, so that a replay does not load those of the whole stream. */
    static final int MAX_LOADED_INDEXES = 256;

    static final String NOT_CONFIGURED = "this node has no jetstream.archive setting";

    private final ObjectArchive archive;
    private final String account;
    private final SequencedSet<FileBlock> loaded = new LinkedHashSet<>();

    /** Objects with an erased message, which readers of its neighbours may cache again until the rewrite. */
    private final Set<ArchivedObject> erased = new HashSet<>();

    private ArchivedRanges ranges = ArchivedRanges.NONE;
    private long lastSequence;

    /** The last archived sequence, extended over the deleted ones behind it. */
    private long coveredTo;

    private long liveBytes;
    private long hollowFileBytes;

    /** @param archive null when the node has none; its segments then stay */
    ArchivedPart(ObjectArchive archive, String account) {
        this.archive = archive;
        this.account = account;
    }

    /** Takes the stream's present objects; returns whether they cover further segments. */
    boolean update(ArchivedRanges now, BlockStore store, long lastOfStream) {
        long coveredBefore = coveredTo;
        if (now.lastSequence() > lastSequence) {
            long next = store.blocks.nextLive(now.lastSequence() + 1);
            liveBytes += store.bytesBetween(lastSequence + 1, now.lastSequence());
            lastSequence = now.lastSequence();
            coveredTo = archive == null ? 0 : next == 0 ? lastOfStream : next - 1;
        }
        ranges = now;
        for (ArchivedObject object : List.copyOf(erased)) {
            if (!object.equals(now.objectOf(object.first()))) {
                erased.remove(object);
                archive.evict(object);
            }
        }
        return store.blocks.subList(store.blocks.placeFrom(coveredBefore), store.blocks.size()).stream()
                .takeWhile(this::covers)
                .anyMatch(block -> !(block instanceof HollowBlock));
    }

    ArchivedRanges ranges() {
        return ranges;
    }

    /** Whether all messages of a block are archived. */
    boolean covers(Block block) {
        return block instanceof HollowBlock || (block.last <= coveredTo && block.count > 0);
    }

    long liveBytes() {
        return liveBytes;
    }

    long hollowFileBytes() {
        return hollowFileBytes;
    }

    void removed(long sequence, long bytes, boolean erase) {
        if (sequence > lastSequence) {
            return;
        }
        liveBytes -= bytes;
        ArchivedObject object = erase && archive != null ? ranges.objectOf(sequence) : null;
        if (object != null) {
            erased.add(object);
            archive.evict(object);
        }
    }

    void removedAll() {
        liveBytes = 0;
    }

    void added(FileBlock block) {
        hollowFileBytes += block instanceof HollowBlock ? block.fileBytes() : 0;
    }

    void dropped(FileBlock block) {
        if (block instanceof HollowBlock) {
            hollowFileBytes -= block.fileBytes();
            loaded.remove(block);
        }
    }

    /** Notes that a hollow block has loaded its index, and unloads the oldest one beyond the bound. */
    void indexLoaded(HollowBlock block, BlockList blocks) {
        loaded.addLast(block);
        FileBlock oldest = loaded.size() > MAX_LOADED_INDEXES ? loaded.removeFirst() : null;
        if (oldest != null && oldest.indexed) {
            oldest.index(null);
            blocks.recount(oldest);
        }
    }

    RemoteRead prefetch(long sequence) {
        return archive == null ? null : archive.prefetch(account, ranges, sequence);
    }

    StoredMessage load(long sequence) {
        if (archive == null) {
            throw ReadFailedException.ofArchive("message " + sequence, new IOException(NOT_CONFIGURED));
        }
        return archive.load(ranges, sequence);
    }
}
