package io.penstock.accountservice.operator;

import io.penstock.accountservice.store.OperatorEntity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.UUID;

/** The public files a node starts from. The folder and kind of its resolver are the node's own to configure. */
public final class BootstrapFiles {
    private BootstrapFiles() {}

    /** The contents by file name. */
    public static Map<String, String> of(OperatorEntity operator) {
        return Map.of(
                "operator.jwt",
                operator.jwt + "\n",
                "system-account.jwt",
                operator.systemAccountJwt + "\n",
                "operator.conf",
                """
                operator: %s
                system_account: %s
                resolver_preload: {
                  %s: %s
                }
                """.formatted(
                                operator.jwt,
                                operator.systemAccountPublicKey,
                                operator.systemAccountPublicKey,
                                operator.systemAccountJwt),
                // A file of its own, since nats-server does not know the block.
                "metering.conf",
                "metering { account: \"%s\" }\n".formatted(operator.meteringAccountPublicKey));
    }

    static void write(Path dir, OperatorEntity operator) {
        try {
            Files.createDirectories(dir);
            for (Map.Entry<String, String> file : of(operator).entrySet()) {
                replace(dir.resolve(file.getKey()), file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the nodes' files cannot be written to " + dir, e);
        }
    }

    private static void replace(Path file, String content) throws IOException {
        if (Files.exists(file) && Files.readString(file).equals(content)) {
            return;
        }
        // Replicas may share the folder.
        Path temporary = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID());
        try {
            Files.writeString(temporary, content, StandardCharsets.US_ASCII);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
