package io.penstock.admin.backup;

import picocli.CommandLine.Command;

/** The group {@code backup}. */
@Command(
        name = "backup",
        description = "Backs up and restores the whole service.",
        subcommands = {
            CreateCommand.class,
            ListCommand.class,
            VerifyCommand.class,
            RestoreCommand.class,
            ScheduleCommand.class
        })
public final class BackupCommand {
    BackupCommand() {}
}
