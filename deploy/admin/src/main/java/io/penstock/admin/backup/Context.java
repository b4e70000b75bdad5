package io.penstock.admin.backup;

import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.service.Installation;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.backup.streams.Nodes;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.Trust;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** What one run of a command works with. */
record Context(Settings settings, Store store, Catalog catalog, Workers workers) implements AutoCloseable {
    private static final int DEFAULT_THREADS = 4;
    private static final int MAX_THREADS = 16;

    static Context open(Settings settings, Progress progress) {
        List<BackupKey> keys = BackupKey.all(settings);
        Workers workers = new Workers(settings.number("backup.parallel", DEFAULT_THREADS, 1, MAX_THREADS), progress);
        Store store = Store.open(settings);
        return new Context(settings, store, new Catalog(store, keys, progress::moved), workers);
    }

    Progress progress() {
        return workers.progress();
    }

    /** Decrypts every part, which authenticates it. */
    void verify(Backup backup, Manifest manifest) throws IOException {
        workers.each("Verifying " + Progress.size(manifest.bytes()), manifest.parts(), backup::verify);
    }

    /** @param purpose goes into account-service's audit log with each credential */
    Nodes nodes(Installation installation, List<Installation.Region> regions, String purpose) {
        Nodes.Logins logins = new Nodes.Logins() {
            @Override
            public Installation.Credential account(String id) throws IOException {
                return installation.credential(id, purpose);
            }

            @Override
            public Installation.Credential metering() throws IOException {
                return installation.usageCredential();
            }
        };
        return new Nodes(regions, logins, OutgoingTls.of(Trust.caFile(settings)), Duration.ofSeconds(1));
    }

    static void warnOfGaps(Manifest manifest, Progress progress) {
        manifest.missing().forEach(what -> progress.warn("not in the backup: " + what));
        manifest.failedAccounts().forEach(what -> progress.warn("failed for " + what));
    }

    static String summary(Manifest manifest) {
        return "%d databases, %d streams with %d messages, %s"
                .formatted(
                        manifest.databases().size(),
                        manifest.streams().size(),
                        manifest.streams().stream()
                                .mapToLong(Manifest.StreamCopy::messages)
                                .sum(),
                        Progress.size(manifest.bytes()));
    }

    @Override
    public void close() {
        store.close();
    }
}
