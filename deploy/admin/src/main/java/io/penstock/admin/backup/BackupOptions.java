package io.penstock.admin.backup;

import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.SettingsOptions;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What all backup commands take. */
final class BackupOptions {
    @Mixin
    private SettingsOptions installation;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"--to", "--from"},
            paramLabel = "LOCATION",
            description = "A folder, or s3://BUCKET/PREFIX. Default: the setting backup.location.")
    private String location;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The backups' key, made with: openssl rand -base64 32. Default: the setting backup.key.")
    private Path keyFile;

    Settings settings() {
        return installation.load().with("backup.location", location).with("backup.key-file", keyFile);
    }

    Optional<LocalHome> home() {
        return installation.home().map(LocalHome::new);
    }

    Progress progress() {
        return new Progress(
                command.commandLine().getOut(), command.commandLine().getErr());
    }
}
