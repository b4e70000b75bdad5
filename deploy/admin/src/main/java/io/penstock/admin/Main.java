package io.penstock.admin;

import io.penstock.admin.backup.BackupCommand;
import io.penstock.admin.check.CheckCommand;
import io.penstock.admin.cluster.ClusterCommand;
import io.penstock.admin.cluster.StoreCommand;
import io.penstock.admin.keys.KeysCommand;
import io.penstock.admin.kubernetes.ZoneCommand;
import io.penstock.admin.realm.RealmCommand;
import io.penstock.admin.support.Commands;
import io.penstock.admin.trust.TrustCommand;
import io.penstock.protocol.tls.ValidAuthorities;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code penstock-admin}. */
@Command(
        name = "penstock-admin",
        mixinStandardHelpOptions = true,
        description = "Operates a Penstock installation.",
        subcommands = {
            BackupCommand.class,
            CheckCommand.class,
            ClusterCommand.class,
            StoreCommand.class,
            KeysCommand.class,
            TrustCommand.class,
            RealmCommand.class,
            ZoneCommand.class
        })
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        ValidAuthorities.install();
        CommandLine line = Commands.of(new Main());
        String version = Main.class.getPackage().getImplementationVersion();
        line.getCommandSpec().version(version);
        line.getSubcommands().values().forEach(sub -> sub.getCommandSpec().version(version));
        System.exit(line.execute(args));
    }
}
