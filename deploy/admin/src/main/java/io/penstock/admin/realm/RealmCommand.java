package io.penstock.admin.realm;

import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.SettingsOptions;
import io.penstock.admin.support.Trust;
import io.penstock.protocol.Durations;
import io.penstock.support.tls.OutgoingTls;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code penstock-admin realm}. */
@Command(name = "realm", description = "Sets up the Keycloak realm.", subcommands = RealmCommand.Apply.class)
public final class RealmCommand {
    @Command(
            name = "apply",
            description = "Creates the realm or brings it to this release's state. Keeps users and your own settings.",
            footer = {
                "Secrets come from these variables, or from the file that NAME_FILE names:",
                "  PENSTOCK_KEYCLOAK_ADMIN_PASSWORD, for PENSTOCK_KEYCLOAK_ADMIN_USER (admin)",
                "    or PENSTOCK_KEYCLOAK_ADMIN_CLIENT_ID with ..._CLIENT_SECRET",
                "  PENSTOCK_CONSOLE_CLIENT_SECRET",
                "  PENSTOCK_CONTROL_PLANE_CLIENT_SECRET"
            })
    static final class Apply implements Runnable {
        @Spec
        private CommandSpec spec;

        @Mixin
        private SettingsOptions options;

        @Option(
                names = "--url",
                required = true,
                paramLabel = "URL",
                description = "Keycloak's URL, without /realms/...")
        private String url;

        @Option(
                names = "--public-url",
                paramLabel = "URL",
                description = "The console's public URL. Default: PENSTOCK_PUBLIC_URL.")
        private String publicUrl;

        @Option(
                names = "--realm",
                defaultValue = "penstock",
                paramLabel = "NAME",
                description = "The realm's name. Default: penstock.")
        private String realm;

        @Option(
                names = "--ca",
                paramLabel = "FILE",
                description = "The CA file that verifies Keycloak's certificate. Default: PENSTOCK_TLS_CA_FILE.")
        private Path ca;

        @Option(
                names = "--wait",
                defaultValue = "5m",
                paramLabel = "DURATION",
                description = "How long to wait for Keycloak. Default: 5m.")
        private String patience;

        @Option(names = "--theme-installed", description = "Does not ask Keycloak whether it has Penstock's theme.")
        private boolean themeInstalled;

        @Override
        public void run() {
            Settings settings = options.load().with("ca-file", ca);
            String console = Addresses.origin(
                    "--public-url",
                    Optional.ofNullable(publicUrl)
                            .or(() -> settings.environment("PENSTOCK_PUBLIC_URL"))
                            .orElseThrow(() -> new AdminException("give --public-url, or set PENSTOCK_PUBLIC_URL")));
            Definition definition = new Definition(
                    Addresses.realm(realm),
                    console,
                    settings.secretVariable("PENSTOCK_CONSOLE_CLIENT_SECRET"),
                    settings.secretVariable("PENSTOCK_CONTROL_PLANE_CLIENT_SECRET"));
            boolean withSystem = settings.environment("PENSTOCK_TLS_SYSTEM_AUTHORITIES")
                    .map(Boolean::parseBoolean)
                    .orElse(false);
            OutgoingTls tls = OutgoingTls.of(Trust.caFile(settings), withSystem);
            PrintWriter out = spec.commandLine().getOut();
            try (AdminApi api = new AdminApi(tls.sslContext(), Addresses.keycloak(url), login(settings))) {
                api.await(patience(), out::println);
                new Realm(api, definition, out::println)
                        .apply(() -> themeInstalled || api.hasLoginTheme(Branding.THEME));
            } finally {
                out.flush();
            }
        }

        private Duration patience() {
            try {
                return Durations.parseTyped(patience);
            } catch (IllegalArgumentException e) {
                throw new AdminException("--wait: " + e.getMessage(), e);
            }
        }

        private static AdminApi.Login login(Settings settings) {
            Optional<String> client = settings.environment("PENSTOCK_KEYCLOAK_ADMIN_CLIENT_ID");
            if (client.isPresent()) {
                return new AdminApi.Login(
                        "master", client.get(), null, settings.secretVariable("PENSTOCK_KEYCLOAK_ADMIN_CLIENT_SECRET"));
            }
            String user = settings.environment("PENSTOCK_KEYCLOAK_ADMIN_USER").orElse("admin");
            return new AdminApi.Login(
                    "master", "admin-cli", user, settings.secretVariable("PENSTOCK_KEYCLOAK_ADMIN_PASSWORD"));
        }
    }
}
