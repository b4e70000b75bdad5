package io.penstock.admin.backup;

import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.FileSet;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.database.Database;
import io.penstock.admin.backup.database.DatabaseRestore;
import io.penstock.admin.backup.database.DatabaseRestore.Stage;
import io.penstock.admin.backup.database.PostgresTools;
import io.penstock.admin.backup.database.Trial;
import io.penstock.admin.backup.service.Installation;
import io.penstock.admin.backup.streams.NewerMqttStreams;
import io.penstock.admin.backup.streams.Nodes;
import io.penstock.admin.backup.streams.StreamRestore;
import io.penstock.admin.backup.streams.UsageReports;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Restores one backup: all checks, then keys and databases, then the streams. Each step can be repeated. */
final class RestoreRun {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** An account whose claims never reach the nodes must not hold up the others. */
    private static final Duration SYNC_PATIENCE = Duration.ofMinutes(2);

    private final Context context;
    private final Catalog.Finished source;
    private final Manifest manifest;
    private final RestoreChoices choices;
    private final Progress progress;

    private interface Start {
        void run() throws IOException;
    }

    RestoreRun(Context context, Catalog.Finished source, RestoreChoices choices) {
        this.context = context;
        this.source = source;
        this.manifest = source.manifest();
        this.choices = choices;
        this.progress = context.progress();
    }

    void intoInstallation() throws IOException {
        Settings settings = context.settings();
        checkBackup();
        restore(
                settings,
                () -> context.verify(source.backup(), manifest),
                () -> progress.say("The databases and keys are restored. Start the services and the nodes now."));
    }

    /** @param settings reads the settings again, once the stack has written them */
    void intoHome(LocalHome home, Supplier<Settings> settings) throws IOException {
        if (manifest.home() == null) {
            throw new AdminException("backup " + source.backup().id() + " was not made with --home");
        }
        Path wrappingKey = context.settings()
                .path(WrappingKeys.SETTING)
                .orElseThrow(() -> new AdminException("a backup does not hold the wrapping key."
                        + " Give your copy of data/account-service/kek with --wrapping-key."));
        var _ = LocalHome.launcher();
        checkBackup();
        home.checkEmpty(source.backup().id());
        context.verify(source.backup(), manifest);
        home.prepare(source, wrappingKey);
        home.up("--only", "postgres");
        restore(settings.get(), () -> {}, home::up);
        home.finish();
    }

    private void checkBackup() throws IOException {
        if (choices.keepMqtt && choices.replaceMqtt) {
            throw new AdminException("give either --keep-mqtt or --replace-mqtt");
        }
        if (choices.takeOver && choices.trial) {
            throw new AdminException("give either --take-over or --trial");
        }
        progress.say("Backup " + source.backup().id() + ": " + Context.summary(manifest));
        if (!choices.trial && mayBeATrial()) {
            // Only the restored database shows whether the choice matters, and that can be hours away.
            progress.say(
                    "Without --take-over or --trial, this stops later if tenants have connectors or alert channels.");
        }
        Context.warnOfGaps(manifest, progress);
        if (!manifest.missing().isEmpty() && !choices.allowMissing) {
            throw new AdminException("backup " + source.backup().id()
                    + " is incomplete. Choose another with --backup, or accept the loss with --allow-missing.");
        }
        WrappingKeys.check(context.settings().path(WrappingKeys.SETTING), manifest);
        new PostgresTools(context.settings()).requireReadable(manifest.databases());
    }

    /** @param verify runs after the quick checks of the target, and before the first change */
    private void restore(Settings settings, Start verify, Start services) throws IOException {
        Installation installation = new Installation(settings);
        List<Database> targets = Database.all(settings);
        DatabaseRestore databases = new DatabaseRestore(targets, new PostgresTools(settings), source, progress);
        Stage stage = databases.stage();
        Optional<Path> keyFolder =
                stage == Stage.NOT_STARTED ? checkTarget(settings, targets, databases) : Optional.empty();
        verify.run();
        if (keyFolder.isPresent()) {
            progress.phase("Restoring wrapped keys");
            new FileSet(source.backup(), manifest.keys()).extract(keyFolder.get());
        }
        if (stage == Stage.NOT_STARTED) {
            databases.restore(/* holdAccounts= */ !choices.databasesOnly);
        }
        settle(databases.trial());
        services.run();
        if (!choices.databasesOnly || stage != Stage.NOT_STARTED) {
            Installation.Overview overview = awaitNodes(installation);
            if (overview.restoring() && !choices.databasesOnly) {
                restoreStreams(installation, overview, databases, stage);
            }
            installation.endRestore();
            awaitClaims(installation, "Opening the accounts to their tenants");
        }
        databases.finish();
        progress.say("Backup " + source.backup().id() + " is restored.");
        manifest.failedAccounts().forEach(what -> progress.warn("it had failed for " + what));
        if (databases.hasBilling()) {
            progress.say("Billing issues and charges nothing until staff release it in the console's staff area.");
        }
    }

    private void settle(Trial trial) {
        if (choices.trial) {
            trial.begin();
            return;
        }
        trial.requireNotBegun();
        if (mayBeATrial()) {
            trial.requireNoDifference();
        }
    }

    /** Nodes that kept their streams show that this is the installation itself. */
    private boolean mayBeATrial() {
        return !choices.takeOver && !choices.databasesOnly && !choices.keepStreams;
    }

    /** Answers the folder that the keys go into, if they are to be written. */
    private Optional<Path> checkTarget(Settings settings, List<Database> targets, DatabaseRestore databases)
            throws IOException {
        databases.check();
        manifest.databases().stream()
                .map(Manifest.Dump::database)
                .filter(name ->
                        targets.stream().noneMatch(target -> target.service().equals(name)))
                .forEach(name -> progress.warn("the database of " + name + " is left out, because its url is none"));
        if (manifest.keys() == null || choices.keepKeys) {
            return Optional.empty();
        }
        Path folder = Path.of(settings.required("keystore.dir"));
        Optional<Path> foreign = new FileSet(source.backup(), manifest.keys()).foreignFileIn(folder);
        if (foreign.isPresent()) {
            throw new AdminException("the key folder is not empty: " + foreign.get() + " is not from this backup."
                    + " If it is this installation's key store and survived, use it with --keep-keys.");
        }
        return Optional.of(folder);
    }

    private Installation.Overview awaitNodes(Installation installation) {
        progress.phase("Waiting for account-service and the nodes");
        long began = System.nanoTime();
        for (String told = ""; ; Pause.of(POLL)) {
            String problem;
            try {
                Installation.Overview overview = installation.overview();
                checkServices(overview);
                List<String> away = overview.regions().stream()
                        .filter(region -> !region.connected())
                        .map(Installation.Region::name)
                        .toList();
                if (away.isEmpty()) {
                    return overview;
                }
                problem = "account-service reaches no node of " + String.join(", ", away);
            } catch (IOException e) {
                problem = AdminException.reason(e);
            }
            if (Duration.ofNanos(System.nanoTime() - began).toMinutes() >= choices.waitMinutes) {
                throw new AdminException(problem + ". Run this restore again once they run; it goes on from here.");
            }
            if (!problem.equals(told)) {
                progress.say("  " + problem);
                told = problem;
            }
        }
    }

    private void checkServices(Installation.Overview overview) {
        if (!overview.operator().equals(manifest.operator())) {
            throw new AdminException("account-service.url names another installation than the restored one");
        }
        Set<String> absent = new TreeSet<>();
        manifest.streams().forEach(stream -> absent.add(stream.region()));
        manifest.usage().forEach(usage -> absent.add(usage.region()));
        overview.regions().forEach(region -> absent.remove(region.name()));
        if (!absent.isEmpty()) {
            throw new AdminException("the backup has the regions " + absent + ", which account-service lacks."
                    + " Add them to penstock.regions, and run this restore again.");
        }
    }

    private void restoreStreams(
            Installation installation, Installation.Overview overview, DatabaseRestore databases, Stage stage)
            throws IOException {
        awaitClaims(installation, "Waiting until the nodes know the accounts");
        Nodes nodes = context.nodes(
                installation, overview.regions(), "restore " + source.backup().id());
        StreamRestore streams = new StreamRestore(nodes, source.backup(), manifest.streams(), context.workers());
        streams.awaitClusters(Duration.ofMinutes(choices.waitMinutes));
        if (stage != Stage.STREAMS_STARTED) {
            NewerMqttStreams newer = NewerMqttStreams.find(nodes, manifest.streams(), context.workers());
            List<String> existing = choices.keepStreams ? List.of() : streams.existing(newer);
            if (!existing.isEmpty()) {
                throw new AdminException(("the nodes have %d of the backup's streams already, such as %s."
                                + " Empty their stores, or keep these streams with --keep-streams, and run this restore again.")
                        .formatted(existing.size(), existing.getFirst()));
            }
            if (choices.replaceMqtt) {
                newer.delete();
            } else {
                newer.keep(choices.keepMqtt);
            }
            databases.markStreamsStarted();
        }
        streams.restore(choices.keepStreams);
        databases.followCreationTimes(streams.creationTimes());
        progress.phase("Restoring usage reports");
        UsageReports usage = new UsageReports(nodes, source.backup());
        usage.restore(manifest.usage());
        List<String> failed = Stream.concat(streams.failed().stream(), usage.missing().stream())
                .toList();
        failed.forEach(what -> progress.warn("not restored: " + what));
        if (!failed.isEmpty() && !choices.allowMissing) {
            throw new AdminException("the nodes did not take everything, so tenants are still kept out."
                    + " Remove the cause and run this restore again, or accept the loss with --allow-missing.");
        }
        streams.resume();
    }

    private void awaitClaims(Installation installation, String phase) throws IOException {
        progress.phase(phase);
        long fewest = Long.MAX_VALUE;
        for (long since = System.nanoTime(); ; Pause.of(POLL)) {
            long behind = installation.accounts().stream()
                    .filter(account -> !account.synced())
                    .count();
            if (behind == 0) {
                return;
            }
            if (behind < fewest) {
                fewest = behind;
                since = System.nanoTime();
            } else if (System.nanoTime() - since > SYNC_PATIENCE.toNanos()) {
                progress.warn(behind + " accounts have not reached all nodes; account-service keeps trying");
                return;
            }
        }
    }
}
