package io.penstock.localstack.service;

import io.penstock.localstack.home.StackException;
import io.penstock.localstack.process.Detached;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs {@code penstock-admin realm apply}, since Keycloak imports the realm only into an empty database. */
final class RealmUpgrade {
    private RealmUpgrade() {}

    /** Runs when the realm file, the database or the console's address is new. Its marker is beside PostgreSQL's data. */
    static void run(Stack stack, Path installation) {
        Path applied = stack.home().data("postgres").resolve("realm-applied-" + installation.getFileName());
        if (stack.consoleUrl().equals(read(applied))) {
            return;
        }
        List<String> command = List.of(
                Java.home().resolve("bin/java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                stack.programs().admin().toString(),
                "realm",
                "apply",
                "--theme-installed",
                "--url=" + stack.keycloakUrl(),
                "--public-url=" + stack.consoleUrl());
        Map<String, String> variables = Map.of(
                "PENSTOCK_KEYCLOAK_ADMIN_PASSWORD", stack.secrets().keycloakAdmin(),
                "PENSTOCK_CONSOLE_CLIENT_SECRET", stack.secrets().consoleClient(),
                "PENSTOCK_CONTROL_PLANE_CLIENT_SECRET", stack.secrets().adminClient());
        try {
            // An interrupted run may have changed the address already.
            Files.deleteIfExists(applied);
            Detached.run(
                    new ProcessSpec(command, installation, variables),
                    stack.home().log("realm"));
            Files.writeString(applied, stack.consoleUrl());
        } catch (IOException e) {
            throw new StackException(applied + " cannot be written: " + e.getMessage(), e);
        }
    }

    private static String read(Path marker) {
        try {
            return Files.exists(marker) ? Files.readString(marker) : "";
        } catch (IOException e) {
            throw new StackException(marker + " cannot be read: " + e.getMessage(), e);
        }
    }
}
