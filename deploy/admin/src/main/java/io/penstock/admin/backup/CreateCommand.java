package io.penstock.admin.backup;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Takes one backup. */
@Command(name = "create", description = "Takes a backup, verifies it, and deletes those that are no longer kept.")
final class CreateCommand implements Callable<Integer> {
    @Mixin
    private BackupOptions options;

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            description = "Complete backups to keep; 0 keeps all. Default: the setting backup.keep, or 7.")
    private String keep;

    @Override
    public Integer call() throws IOException {
        new BackupRun(options.settings().with("backup.keep", keep), options.home(), options.progress()).run();
        return 0;
    }
}
