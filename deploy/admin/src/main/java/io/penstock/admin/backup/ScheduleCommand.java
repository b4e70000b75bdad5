package io.penstock.admin.backup;

import io.penstock.admin.backup.database.Database;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Takes backups until it is stopped, for machines without a scheduler of their own. */
@Command(name = "schedule", description = "Keeps running, and takes a backup at each time of a cron schedule.")
final class ScheduleCommand implements Callable<Integer> {
    /** The clock is read this often, so that a step of it or a suspended machine does not delay a backup. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    @Mixin
    private BackupOptions options;

    @Option(
            names = "--cron",
            paramLabel = "SCHEDULE",
            description = "Five fields, in UTC, such as \"30 2 * * *\". Default: the setting backup.schedule.")
    private String cron;

    @Override
    public Integer call() {
        Progress progress = options.progress();
        Settings settings = options.settings().with("backup.schedule", cron);
        Schedule schedule = new Schedule(settings.required("backup.schedule"));
        checkSettings(settings, progress);
        while (true) {
            Instant next = schedule.after(Instant.now());
            progress.say("The next backup is at " + next + ".");
            for (Instant now = Instant.now(); now.isBefore(next); now = Instant.now()) {
                Pause.of(Collections.min(List.of(LONGEST_PAUSE, Duration.between(now, next))));
            }
            try {
                // The settings are read again, since secrets are rotated while this runs.
                new BackupRun(options.settings(), options.home(), progress).run();
            } catch (IOException | RuntimeException e) {
                progress.warn("the backup failed: " + AdminException.reason(e));
            }
        }
    }

    /** A mistake shows at the start, and not at night. */
    private void checkSettings(Settings settings, Progress progress) {
        var _ = new BackupRun(settings, options.home(), progress);
        var _ = BackupRun.keep(settings);
        var _ = Database.all(settings);
        Context.open(settings, progress).close();
    }
}
