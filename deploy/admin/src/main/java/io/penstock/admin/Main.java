package io.penstock.admin;

import io.penstock.admin.support.Commands;
import picocli.CommandLine.Command;

/** The entry point of {@code penstock-admin}. */
@Command(
        name = "penstock-admin",
        description = "Operates a Penstock installation.",
        subcommands = {})
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(Commands.of(new Main()).execute(args));
    }
}
