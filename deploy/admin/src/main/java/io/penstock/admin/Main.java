package io.penstock.admin;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code penstock-admin}. */
@Command(name = "penstock-admin", description = "Operates a Penstock installation.")
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        // A secret may begin with @.
        System.exit(new CommandLine(new Main()).setExpandAtFiles(false).execute(args));
    }
}
