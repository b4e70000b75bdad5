package io.penstock.admin.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceOptions;
import io.penstock.admin.accountservice.DurationConverter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code penstock-admin keys}. */
@Command(name = "keys", description = "Shows and rotates the keys of account-service.")
public final class KeysCommand {
    private static final int SECRET_BYTES = 32;

    @Spec
    private CommandSpec spec;

    @Command(
            name = "status",
            description = "Shows the replicas, the wrapping keys in use and the operator's signing keys.")
    void status(@Mixin AccountServiceOptions service) throws IOException {
        JsonNode status = service.asOperator().get("/admin/keys");
        line("Key store", status.path("store").asText());
        for (JsonNode replica : status.path("replicas")) {
            line(
                    "Replica",
                    replica.path("host").asText() + " has "
                            + replica.path("wrapping_keys")
                                    .valueStream()
                                    .map(JsonNode::asText)
                                    .collect(Collectors.joining(", ")));
        }
        status.path("data_keys")
                .forEachEntry((key, count) -> line("Wrapping key", key + " wraps " + count + " data keys"));
        JsonNode signing = status.path("signing_keys");
        line("Signing key", signing.path("active").asText() + " active");
        signing.path("standby").forEach(key -> line("Signing key", key.asText() + " standby"));
        if (signing.path("previous").isTextual()) {
            line(
                    "Signing key",
                    "%s previous, %s accounts left: run rotate-signing-key to finish"
                            .formatted(signing.path("previous").asText(), signing.path("accounts_left")));
        }
    }

    @Command(
            name = "rotate-wrapping-key",
            description =
                    "Wraps all data keys with the preferred wrapping key. It continues where an earlier run stopped.")
    void rotateWrappingKey(@Mixin AccountServiceOptions service) throws IOException {
        new WrappingKeyRotation(service.asOperator(), this::say).run();
    }

    @Command(
            name = "rotate-signing-key",
            description =
                    "Switches to a standby key of the operator, signs all accounts again and retires the old key. It continues where an earlier run stopped.")
    void rotateSigningKey(
            @Mixin AccountServiceOptions service,
            @Option(
                            names = "--force",
                            description =
                                    "Retires the old key even if some accounts are still signed with it. Nodes then refuse their"
                                            + " users until they are signed again.")
                    boolean force)
            throws IOException {
        new SigningKeyRotation(service.asOperator(), this::say).run(force);
    }

    @Command(
            name = "new-secret",
            description = "Prints 32 random bytes in base64, for a shared secret or a wrapping key.")
    void newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        say(Base64.getEncoder().encodeToString(secret));
    }

    @Command(
            name = "system-user",
            description = "Issues a short-lived user of the system account, for the nats server commands.")
    void systemUser(
            @Mixin AccountServiceOptions service,
            @Option(
                            names = "--reason",
                            required = true,
                            paramLabel = "TEXT",
                            description = "Why the user is needed, for the audit log.")
                    String reason,
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "FILE",
                            description = "The credentials file to write, or - for standard output.")
                    Path out,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            converter = DurationConverter.class,
                            description = "How long the user is valid, at most 12h. Default: 1h.")
                    Duration ttl)
            throws IOException {
        JsonNode user = service.asOperator()
                .post("/admin/keys/system-user", Map.of("purpose", reason, "ttl_seconds", ttl.toSeconds()));
        PrintWriter err = spec.commandLine().getErr();
        user.path("warnings")
                .forEach(warning -> err.println("Some nodes may refuse the user for now: " + warning.asText()));
        err.flush();
        if (out.toString().equals("-")) {
            say(user.path("creds").asText());
            return;
        }
        // A temporary file has mode 0600 from the start.
        Path temporary = Files.createTempFile(out.toAbsolutePath().getParent(), ".creds", null);
        try {
            Files.writeString(temporary, user.path("creds").asText());
            Files.move(temporary, out, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        say("Wrote " + out + ", valid until " + user.path("expires_at").asText() + ".");
    }

    private void line(String label, String text) {
        say("%-13s %s".formatted(label, text));
    }

    private void say(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
