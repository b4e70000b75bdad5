package io.penstock.admin.trust;

import picocli.CommandLine.Command;

/** {@code penstock-admin trust}. */
@Command(
        name = "trust",
        description = "Makes a node trust account-service's operator.",
        subcommands = FetchCommand.class)
public final class TrustCommand {}
