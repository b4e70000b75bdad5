package io.penstock.admin.backup;

import picocli.CommandLine.Option;

/** Where a restore may depart from restoring everything into an empty installation. */
final class RestoreChoices {
    @Option(
            names = "--allow-missing",
            description = "Accepts an incomplete backup, and goes on without the streams that the nodes refuse.")
    boolean allowMissing;

    @Option(names = "--databases-only", description = "Restores databases and keys, for nodes that kept their streams.")
    boolean databasesOnly;

    @Option(names = "--keep-streams", description = "Leaves the streams that the nodes have, and restores the others.")
    boolean keepStreams;

    @Option(
            names = "--replace-mqtt",
            description = "Deletes the MQTT streams that devices created after the backup's were lost.")
    boolean replaceMqtt;

    @Option(
            names = "--keep-mqtt",
            description = "Keeps the MQTT streams that devices created after the backup's were lost.")
    boolean keepMqtt;

    @Option(
            names = "--take-over",
            description = "Lets connectors and alerts go on, because the original installation is gone.")
    boolean takeOver;

    @Option(
            names = "--trial",
            description =
                    "Stops connectors, alerts, unsent mails and backups, because the original installation runs on.")
    boolean trial;

    @Option(names = "--keep-keys", description = "Uses the key folder as it is, with its newer revocations.")
    boolean keepKeys;

    @Option(
            names = "--wait-minutes",
            paramLabel = "MINUTES",
            defaultValue = "60",
            description = "How long to wait for account-service and the nodes. Default: 60.")
    int waitMinutes;
}
