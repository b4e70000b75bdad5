package io.penstock.chaos;

import io.penstock.testkit.StrictBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Which server, and where its nodes keep their things. */
public final class Place {
    @Option(names = "--server", required = true, description = "The nats-server executable to test.")
    private Path server;

    @Option(
            names = "--jetstream",
            defaultValue = "",
            description = "Extra settings for the jetstream block, for instance \"sync_interval: always\". Our server"
                    + " gets loops: 3 unless this sets it.")
    private String jetStream;

    @Option(names = "--work", description = "Folder of disks and logs. Default: a new one in the temporary folder.")
    private Path work;

    public Path server() {
        return server.toAbsolutePath();
    }

    /** What was given, and three loops for our server unless it says otherwise. */
    public String jetStream() {
        if (jetStream.contains("loops") || !StrictBroker.isOurs(server)) {
            return jetStream;
        }
        return jetStream.isBlank() ? StrictBroker.LOOPS : jetStream + ", " + StrictBroker.LOOPS;
    }

    /** A new folder for one run. */
    public Path folder(String name) throws IOException {
        if (work == null) {
            work = Files.createTempDirectory("penstock-chaos-");
        }
        return Files.createDirectories(work.resolve(name));
    }
}
