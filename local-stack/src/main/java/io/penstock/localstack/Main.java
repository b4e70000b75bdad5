package io.penstock.localstack;

import io.penstock.localstack.home.StackException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line of the local stack; {@code ./penstock} and the archive's {@code bin/penstock} call it. */
@Command(
        name = "penstock",
        mixinStandardHelpOptions = true,
        subcommands = {
            UpCommand.class,
            DownCommand.class,
            StatusCommand.class,
            LogsCommand.class,
            NodeCommand.class,
            RegionCommand.class,
            DrillCommand.class,
            TokenCommand.class,
            ClockCommand.class,
            TrialCommand.class,
            DemoTrafficCommand.class,
            MailSinkCommand.class
        })
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        CommandLine commands = new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
        String version = Main.class.getPackage().getImplementationVersion();
        commands.getCommandSpec().version(version);
        commands.getSubcommands().values().forEach(sub -> sub.getCommandSpec().version(version));
        commands.setExecutionExceptionHandler((failure, line, parsed) -> {
            if (failure instanceof StackException known) {
                System.err.println("penstock: " + known.getMessage());
            } else {
                System.err.println("penstock: " + failure);
                for (StackTraceElement frame : failure.getStackTrace()) {
                    System.err.println("    at " + frame);
                }
            }
            return 1;
        });
        System.exit(commands.execute(args));
    }
}
