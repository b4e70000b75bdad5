package io.penstock.admin.backup;

import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.work.Progress;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the backups. */
@Command(name = "list", description = "Lists the backups, newest first. It reads only their manifests.")
final class ListCommand implements Callable<Integer> {
    private static final String ROW = "%-21s  %-10s  %7s  %10s  %s";

    @Mixin
    private BackupOptions options;

    @Override
    public Integer call() throws IOException {
        Progress progress = options.progress();
        try (Context context = Context.open(options.settings(), progress)) {
            List<Catalog.Entry> entries = context.catalog().list();
            progress.say(
                    entries.isEmpty()
                            ? context.catalog() + " has no backup."
                            : ROW.formatted("BACKUP", "STATE", "STREAMS", "SIZE", "")
                                    .stripTrailing());
            for (Catalog.Entry entry : entries) {
                progress.say(ROW.formatted(
                                entry.id(), entry.state(), entry.streams(), Progress.size(entry.bytes()), entry.note())
                        .stripTrailing());
            }
        }
        return 0;
    }
}
