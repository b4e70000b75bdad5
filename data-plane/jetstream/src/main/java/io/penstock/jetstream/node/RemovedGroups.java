package io.penstock.jetstream.node;

import io.penstock.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the files of groups that have left this node. Blocks, so it runs on no loop. */
final class RemovedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedGroups.class);

    private RemovedGroups() {}

    /** Empties the folder. Calls from several loops take turns. */
    static synchronized void deleteAll(Disk disk, Path folder) {
        try {
            empty(disk, folder);
        } catch (IOException e) {
            LOG.warn("cannot empty {}; the next start tries again: {}", folder, e.toString());
        }
    }

    private static void empty(Disk disk, Path folder) throws IOException {
        for (String name : disk.list(folder)) {
            Path path = folder.resolve(name);
            if (disk.isDirectory(path)) {
                empty(disk, path);
            }
            disk.delete(path);
        }
    }
}
