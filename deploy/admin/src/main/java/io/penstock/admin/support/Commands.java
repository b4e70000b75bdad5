package io.penstock.admin.support;

import java.io.IOException;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Sets picocli up in the same way for the program and for tests. */
public final class Commands {
    private Commands() {}

    public static CommandLine of(Object command) {
        CommandLine line = new CommandLine(command);
        addHelp(line);
        // A secret may begin with @.
        return line.setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, failed, _) -> {
                    if (!(failure instanceof AdminException || failure instanceof IOException)) {
                        throw failure;
                    }
                    failed.getErr().println("penstock-admin: " + AdminException.reason(failure));
                    failed.getErr().flush();
                    return 1;
                });
    }

    private static void addHelp(CommandLine line) {
        if (line.getCommandSpec().findOption("--help") == null) {
            line.getCommandSpec()
                    .addOption(OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("Shows this help.")
                            .build());
        }
        line.getSubcommands().values().forEach(Commands::addHelp);
    }
}
