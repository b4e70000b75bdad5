package io.penstock.admin.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Restores a backup into an empty installation. */
@Command(
        name = "restore",
        description = {
            "Restores a backup into empty databases, waits until you start the services and nodes, and restores the streams.",
            "With --home it starts the local stack itself. After a failure, run it again."
        })
final class RestoreCommand implements Callable<Integer> {
    @Mixin
    private BackupOptions options;

    @Option(
            names = "--backup",
            paramLabel = "ID",
            description = "The backup to restore. Default: the newest finished one.")
    private String id;

    @Option(
            names = "--wrapping-key",
            paramLabel = "FILE",
            description = "account-service's wrapping key, to be compared with the backup. Required with --home.")
    private Path wrappingKey;

    @Mixin
    private RestoreChoices choices;

    @Override
    public Integer call() throws IOException {
        try (Context context =
                Context.open(options.settings().with(WrappingKeys.SETTING, wrappingKey), options.progress())) {
            RestoreRun run = new RestoreRun(context, context.catalog().open(Optional.ofNullable(id)), choices);
            Optional<LocalHome> home = options.home();
            if (home.isPresent()) {
                run.intoHome(home.get(), options::settings);
            } else {
                run.intoInstallation();
            }
        }
        return 0;
    }
}
