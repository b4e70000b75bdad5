package io.penstock.movein;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.NKey;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ways to log in at the origin. A second nats-server stands in for the target, which a dry run only reads. */
@Tag("wire")
class LoginWireTest {
    private static final String JETSTREAM = "jetstream { store_dir: \"@STORE@\" }\n";

    @TempDir
    static Path home;

    @AutoClose
    private static ServerProcess target;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        target = ServerProcess.start(Programs.reference(), home, JETSTREAM);
    }

    private ServerProcess origin(String configuration) {
        return ServerProcess.start(Programs.reference(), folder, JETSTREAM + configuration);
    }

    private static String dryRun(String... options) {
        List<String> arguments = new ArrayList<>(List.of("--dry-run", "--to", target.url()));
        arguments.addAll(List.of(options));
        return TestingCommand.run(arguments).output();
    }

    @Test
    void takesAPasswordOrAnNkeyAndSaysWhatToAddToTheConfiguration() throws Exception {
        NKey key = NKey.createUser(new SecureRandom());
        Path seed = Files.writeString(folder.resolve("user.nk"), new String(key.getSeed()) + "\n");
        try (ServerProcess origin =
                origin("accounts { SHOP { jetstream: enabled, users: [{user: u, password: \"@p/w\"}, {nkey: %s}] } }"
                        .formatted(new String(key.getPublicKey())))) {
            assertThat(dryRun("--from", " 127.0.0.1:" + origin.port(), "--from-user", "u", "--from-password", "@p/w"))
                    .contains(
                            "No obstacles",
                            "account: \"SHOP\"",
                            "nats-leaf://127.0.0.1:7422",
                            "include \"move-in.conf\"");
            assertThat(dryRun("--from", origin.url(), "--from-nkey", seed.toString()))
                    .contains("No obstacles");
            assertThat(dryRun("--from", origin.url().replace("//", "//u:wrong@")))
                    .contains("cannot connect to the origin", "Authorization Violation")
                    .doesNotContain("wrong");
        }
    }

    @Test
    void takesATokenAlsoFromAContext() throws Exception {
        try (ServerProcess origin = origin("authorization { token: s3cret }")) {
            Path context = folder.resolve("old.json");
            Files.writeString(context, "{\"url\":\"%s\",\"token\":\"s3cret\",\"creds\":\"\"}".formatted(origin.url()));
            assertThat(dryRun("--from", origin.url(), "--from-token", "s3cret")).contains("No obstacles");
            assertThat(dryRun("--from-context", context.toString())).contains("No obstacles");
            Files.writeString(context, "{\"socks_proxy\":\"x\"}");
            assertThat(dryRun("--from-context", context.toString())).contains("sets socks_proxy");
        }
    }

    @Test
    void showsAClientCertificateAndChecksTheServersAuthorityAndName() throws Exception {
        openssl("ecparam -name prime256v1 -genkey -out key.pem");
        openssl("req -x509 -key key.pem -subj /CN=old -days 2 -addext subjectAltName=DNS:localhost -out cert.pem");
        String cert = folder.resolve("cert.pem").toString();
        String key = folder.resolve("key.pem").toString();
        try (ServerProcess origin =
                origin("tls { cert_file: \"%s\", key_file: \"%s\", ca_file: \"%1$s\", verify: true, timeout: 5 }"
                        .formatted(cert, key))) {
            String named = "nats://localhost:" + origin.port();
            assertThat(dryRun("--from", named, "--from-ca", cert, "--from-cert", cert, "--from-key", key))
                    .contains("No obstacles");
            assertThat(dryRun("--from", origin.url(), "--from-ca", cert, "--from-cert", cert, "--from-key", key))
                    .contains("cannot connect", "127.0.0.1 found");
            assertThat(dryRun("--from", named)).contains("cannot connect", "certification path");
        }
    }

    @Test
    void namesWhatIsWrongWithAnOption() {
        assertThat(dryRun()).contains("name the origin with --from or --from-context");
        assertThat(dryRun("--from", "http://u:secret@host"))
                .contains("is not a URL")
                .doesNotContain("secret");
        assertThat(dryRun("--from", target.url(), "--from-creds", "none.creds")).contains("cannot read none.creds");
        assertThat(dryRun(
                        "--from",
                        target.url(),
                        "--from-creds",
                        target.configuration().toString()))
                .contains("holds no user's seed");
        assertThat(dryRun("--from", target.url(), "--timeout", "30")).contains("is not a time such as");
        assertThat(dryRun("--from", target.url(), "--settle", "1,000s")).contains("is not a time such as");
        assertThat(dryRun("--from", target.url(), "--timeout", "1,5 Min", "--account", "A"))
                .contains("Nothing was changed");
    }

    private void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
