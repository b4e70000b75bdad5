package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Fills cache entries from the object store. Every call blocks. */
record FrameFetcher(ObjectStore objects, FrameCache cache) {
    /** Null if the cache has no room. */
    FrameTable table(String account, ArchivedObject object) throws IOException, InterruptedException {
        FrameCache.Entry wanted = FrameCache.Entry.ofTable(account, object);
        FrameCache.Entry entry = cache.acquire(wanted, null);
        if (wanted.equals(entry)) {
            try {
                cache.complete(entry, FrameTable.fetch(objects, object));
            } catch (IOException | RuntimeException e) {
                cache.fail(entry, e);
            }
        }
        return entry == null ? null : entry.await(FrameTable.class);
    }

    /** Fetches consecutive frames in one request. Each becomes readable as it arrives; the entries carry any failure. */
    void frames(FrameTable table, int first, List<FrameCache.Entry> reserved) {
        try (InputStream in = table.open(objects, first, first + reserved.size())) {
            ObjectFormat format = new ObjectFormat(table.object.key(), table.offset(first));
            for (int i = 0; i < reserved.size(); i++) {
                FrameCache.Entry entry = reserved.get(i);
                cache.complete(entry, table.read(format, in, first + i, entry.spare));
            }
        } catch (IOException | RuntimeException e) {
            reserved.forEach(entry -> cache.fail(entry, e));
        }
    }
}
