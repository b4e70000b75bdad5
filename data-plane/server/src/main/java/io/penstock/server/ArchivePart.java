package io.penstock.server;

import io.penstock.server.archive.S3Objects;
import io.penstock.server.config.ArchiveSettings;
import io.penstock.server.config.ServerOptions;
import io.penstock.storage.archive.FolderObjects;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.archive.ObjectStore;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Builds the node's archive from its settings, without contacting the store. Idle threads end by themselves. */
final class ArchivePart {
    private static final Duration S3_TIMEOUT = Duration.ofSeconds(20);

    private final ArchiveSettings settings;
    private final ObjectStore store;
    private final ObjectArchive archive;

    ArchivePart(ServerOptions options, long cacheBytes) {
        Path parent = StoreLocation.parent(options.jetStream());
        ArchiveSettings configured = options.jetStream().archive();
        settings = configured == null && options.broker().cluster() == null
                ? new ArchiveSettings.Folder(parent.resolve("archive"))
                : configured;
        if (settings instanceof ArchiveSettings.Bucket bucket) {
            store = new S3Objects(bucket, parent, S3_TIMEOUT);
        } else {
            store = settings instanceof ArchiveSettings.Folder folder ? new FolderObjects(folder.directory()) : null;
        }
        // Platform threads, because a hanging network folder would block the carriers of virtual ones.
        Executor readAhead = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("archive-read-ahead-", 0).factory());
        archive = store == null ? null : new ObjectArchive(store, cacheBytes, new SecureRandom(), readAhead);
    }

    /** Null in a cluster that configures none. */
    ObjectArchive archive() {
        return archive;
    }

    String location() {
        return settings == null ? "none" : '"' + settings.location() + '"';
    }

    void reload(ArchiveSettings next) {
        if (next instanceof ArchiveSettings.Bucket bucket && store instanceof S3Objects s3) {
            s3.reload(bucket);
        }
    }
}
