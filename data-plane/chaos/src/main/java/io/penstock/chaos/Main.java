package io.penstock.chaos;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code ./penstock chaos}. */
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        subcommands = {
            ClusterCommand.class,
            FailoverCommand.class,
            RollingCommand.class,
            DrillCommand.class,
            EdgeCommand.class,
            RegionsCommand.class,
            MqttCommand.class,
            ObjectsCommand.class,
            OperatorCommand.class
        },
        description = "A cluster of three server processes under faults.",
        footer = "%nAlso: connectors, which kills workers, nodes and Kafka under every connector.")
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }
}
