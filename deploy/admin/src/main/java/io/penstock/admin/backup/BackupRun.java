package io.penstock.admin.backup;

import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.database.Database;
import io.penstock.admin.backup.database.DatabaseBackup;
import io.penstock.admin.backup.database.PostgresTools;
import io.penstock.admin.backup.database.Trial;
import io.penstock.admin.backup.service.Installation;
import io.penstock.admin.backup.service.KeyFolder;
import io.penstock.admin.backup.streams.Nodes;
import io.penstock.admin.backup.streams.StreamBackup;
import io.penstock.admin.backup.streams.UsageReports;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes one backup and tells account-service how it ended. */
final class BackupRun {
    private static final int DEFAULT_KEEP = 7;

    private final Settings settings;
    private final Optional<LocalHome> home;
    private final Progress progress;
    private final Installation installation;

    BackupRun(Settings settings, Optional<LocalHome> home, Progress progress) {
        home.ifPresent(LocalHome::requireStarted);
        this.settings = settings;
        this.home = home;
        this.progress = progress;
        this.installation = new Installation(settings);
    }

    static int keep(Settings settings) {
        return settings.number("backup.keep", DEFAULT_KEEP, 0, 100_000);
    }

    /** Throws unless the backup is complete. */
    void run() throws IOException {
        long began = System.nanoTime();
        Manifest manifest;
        try (Context context = Context.open(settings, progress)) {
            manifest = run(context);
        } catch (DatabaseBackup.BusyException e) {
            // The backup that runs reports for itself.
            throw e;
        } catch (IOException | RuntimeException e) {
            report(new Installation.Result(/* failed= */ true, 0, 0));
            throw e;
        }
        conclude(manifest, Duration.ofNanos(System.nanoTime() - began));
    }

    /** A partial backup is a failed attempt. It still renews the last success, so that no tenant can make all backups too old. */
    void conclude(Manifest manifest, Duration took) {
        boolean partial = !manifest.failedAccounts().isEmpty();
        report(new Installation.Result(/* failed= */ partial, manifest.bytes(), took.toSeconds()));
        if (partial) {
            throw new AdminException(
                    "the backup failed for %d of the accounts, and is whole for the others. The first is %s"
                            .formatted(
                                    manifest.failedAccounts().size(),
                                    manifest.failedAccounts().getFirst()));
        }
    }

    private Manifest run(Context context) throws IOException {
        int keep = keep(settings);
        Trial.refuseBackup(Database.all(settings).getFirst());
        Installation.Overview overview = installation.overview();
        if (overview.restoring()) {
            throw new AdminException("a restore is in progress; finish it first");
        }
        try (DatabaseBackup databases =
                new DatabaseBackup(Database.all(settings), new PostgresTools(settings), progress)) {
            if (!databases.operator().equals(overview.operator())) {
                throw new AdminException("the database settings and account-service.url name different installations");
            }
            Backup backup = context.catalog().begin(Instant.now(), overview.operator());
            progress.say("Backup " + backup.id() + " to " + context.catalog());
            Manifest manifest = fillOrDelete(context, backup, overview, databases);
            Context.warnOfGaps(manifest, progress);
            databases.requireLock();
            prune(context.catalog(), overview.operator(), keep);
            if (!manifest.missing().isEmpty()) {
                throw new AdminException(
                        "backup " + backup.id() + " is incomplete. It has " + Context.summary(manifest));
            }
            progress.say("Backup " + backup.id() + " is " + manifest.state() + ": " + Context.summary(manifest));
            return manifest;
        }
    }

    private Manifest fillOrDelete(
            Context context, Backup backup, Installation.Overview overview, DatabaseBackup databases)
            throws IOException {
        try {
            Manifest manifest = fill(context, backup, overview, databases);
            context.verify(backup, manifest);
            backup.write(manifest);
            if (backup.manifest().isEmpty()) {
                throw new AdminException("the manifest was written, but cannot be found");
            }
            return manifest;
        } catch (IOException | RuntimeException e) {
            try {
                context.catalog().delete(backup.id());
            } catch (IOException left) {
                progress.warn("the unfinished backup stays until the next one: " + AdminException.reason(left));
            }
            throw e;
        }
    }

    /** The databases come last, so that they have the newest revocations and every report that left the usage stream. */
    private Manifest fill(Context context, Backup backup, Installation.Overview overview, DatabaseBackup databases)
            throws IOException {
        Nodes nodes = context.nodes(installation, overview.regions(), "backup " + backup.id());
        StreamBackup streams = new StreamBackup(nodes, backup, context.workers());
        streams.copy(installation.accounts());
        progress.phase("Copying usage reports");
        UsageReports reports = new UsageReports(nodes, backup);
        List<Manifest.Usage> usage = reports.save();
        databases.freeze();
        progress.phase("Copying wrapped keys");
        Manifest.Part keys = KeyFolder.save(installation, backup);
        streams.catchUp(installation.accounts());
        List<Manifest.Dump> dumps = databases.dump(backup);
        return new Manifest(
                overview.operator(),
                Instant.now().toString(),
                dumps,
                keys,
                WrappingKeys.fingerprints(
                        settings.path(WrappingKeys.SETTING).or(() -> home.map(LocalHome::wrappingKey))),
                home.isPresent() ? home.get().save(backup) : null,
                usage,
                streams.copies(),
                Stream.concat(streams.missing().stream(), reports.missing().stream())
                        .toList(),
                streams.failedAccounts());
    }

    /** A store that forbids deletion does not fail the backup. */
    private void prune(Catalog catalog, String operator, int keep) {
        try {
            catalog.prune(operator, keep, progress::say, progress::warn);
        } catch (IOException e) {
            progress.warn("old backups cannot be deleted: " + AdminException.reason(e));
        }
    }

    private void report(Installation.Result result) {
        try {
            installation.record(result);
        } catch (IOException e) {
            progress.warn("the metrics will not show this backup: " + AdminException.reason(e));
        }
    }
}
