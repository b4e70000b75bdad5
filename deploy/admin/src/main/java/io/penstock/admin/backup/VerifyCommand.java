package io.penstock.admin.backup;

import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks a backup without an installation. */
@Command(name = "verify", description = "Reads a whole backup. It fails if anything is damaged or missing.")
final class VerifyCommand implements Callable<Integer> {
    @Mixin
    private BackupOptions options;

    @Option(
            names = "--backup",
            paramLabel = "ID",
            description = "The backup to verify. Default: the newest finished one.")
    private String id;

    @Override
    public Integer call() throws IOException {
        Progress progress = options.progress();
        try (Context context = Context.open(options.settings(), progress)) {
            Catalog.Finished found = context.catalog().open(Optional.ofNullable(id));
            Manifest manifest = found.manifest();
            context.verify(found.backup(), manifest);
            Context.warnOfGaps(manifest, progress);
            if (manifest.state() != Catalog.State.COMPLETE) {
                throw new AdminException("backup " + found.backup().id() + " is undamaged, but " + manifest.state());
            }
            progress.say("Backup " + found.backup().id() + " is intact: " + Context.summary(manifest));
        }
        return 0;
    }
}
