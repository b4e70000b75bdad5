package io.penstock.admin.check;

import io.penstock.admin.realm.Addresses;
import io.penstock.admin.realm.TemporaryLogin;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import io.penstock.admin.support.SettingsOptions;
import io.penstock.admin.support.Trust;
import io.penstock.support.tls.OutgoingTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code penstock-admin check}, which {@code helm test} runs. */
@Command(
        name = "check",
        description = "Goes from a login to a stored message as a new tenant, and deletes that tenant.",
        footer = "Needs PENSTOCK_CONTROL_PLANE_CLIENT_SECRET, or its file in ..._FILE.")
public final class CheckCommand implements Callable<Integer> {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(15);

    @Spec
    private CommandSpec spec;

    @Mixin
    private SettingsOptions options;

    @Option(names = "--url", required = true, paramLabel = "URL", description = "Keycloak's URL, without /realms/...")
    private String keycloakUrl;

    @Option(names = "--public-url", required = true, paramLabel = "URL", description = "The console's public URL.")
    private String publicUrl;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Authorities to trust beside the public ones. Default: ca-file.")
    private Path ca;

    @Option(names = "--replicas", defaultValue = "3", paramLabel = "N", description = "Of the stream. Default: 3.")
    private int replicas;

    @Option(names = "--without-billing", description = "For an installation that has no billing.")
    private boolean withoutBilling;

    private boolean failed;

    @Override
    public Integer call() {
        Settings settings = options.load().with("ca-file", ca);
        URI console = URI.create(Addresses.origin("--public-url", publicUrl));
        String secret = settings.secretVariable("PENSTOCK_CONTROL_PLANE_CLIENT_SECRET");
        OutgoingTls tls = OutgoingTls.of(Trust.caFile(settings), true);
        try (HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_LIMIT)
                        .sslContext(tls.sslContext())
                        .build();
                TemporaryLogin login = new TemporaryLogin(tls.sslContext(), keycloakUrl, secret)) {
            say("Checking " + console + " as " + login.email());
            if (attempt(Step.LOGIN, login::create)) {
                checkAs(login, new ConsoleSession(http, console), tls);
                attempt(Step.DELETE_LOGIN, login::delete);
            }
        }
        return failed ? 1 : 0;
    }

    private void checkAs(TemporaryLogin login, ConsoleSession session, OutgoingTls tls) {
        if (!attempt(Step.SIGN_IN, () -> session.signIn(login.email(), login.password()))) {
            return;
        }
        if (!withoutBilling) {
            attempt(Step.BILLING, () -> session.get("/v1/plans"));
        }
        CheckTenant tenant = new CheckTenant(session, tls);
        if (attempt(Step.ACCOUNT, tenant::awaitAccount)
                && attempt(Step.CREDENTIAL, tenant::issueCredential)
                && attempt(Step.STREAM, () -> tenant.createStream(replicas))) {
            if (attempt(Step.PUBLISH, tenant::publish)) {
                attempt(Step.READ, tenant::read);
            }
            attempt(Step.DELETE_STREAM, tenant::deleteStream);
        }
        attempt(Step.DELETE_TENANT, () -> tenant.delete(login.email()));
    }

    /** Reports any failure instead of throwing it, so that the deletions always run. */
    private boolean attempt(Step step, Runnable work) {
        try {
            work.run();
            say("ok      " + step.action);
            return true;
        } catch (RuntimeException e) {
            say("FAILED  " + step.action + ": " + AdminException.reason(e));
            say("        " + step.advice);
            failed = true;
            return false;
        }
    }

    private void say(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
