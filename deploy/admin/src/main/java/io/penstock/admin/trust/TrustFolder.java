package io.penstock.admin.trust;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.AdminException;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The folder with the files that a node's configuration includes. */
final class TrustFolder {
    /** A node that watches the operator's token reloads when the last one changes. */
    private static final List<String> FILES = List.of("metering.conf", "operator.conf");

    private static final Pattern OPERATOR = Pattern.compile("^operator: (\\S+)$", Pattern.MULTILINE);

    private final Path dir;

    TrustFolder(Path dir) {
        this.dir = dir;
    }

    boolean isComplete() {
        return FILES.stream().allMatch(name -> Files.isRegularFile(dir.resolve(name)));
    }

    /**
     * Writes the files that differ, and returns their names.
     *
     * @param files the contents by name
     * @param anyOperator whether they may be of another operator than the present ones
     */
    List<String> update(JsonNode files, boolean anyOperator) throws IOException {
        Optional<String> offered = operatorOf(files.path("operator.conf").asText());
        if (offered.isEmpty()
                || !FILES.stream().allMatch(name -> files.path(name).isTextual())) {
            throw new AdminException("the answer has no valid operator.conf and metering.conf");
        }
        Optional<String> present = operatorOf(read("operator.conf"));
        if (!anyOperator && present.isPresent() && !present.equals(offered)) {
            throw new AdminException(
                    "%s trusts the operator %s, but account-service has %s. Check the URL, or pass --replace-operator."
                            .formatted(dir, present.get(), offered.get()));
        }
        Files.createDirectories(dir);
        List<String> changed = new ArrayList<>();
        for (String name : FILES) {
            if (!read(name).equals(files.get(name).asText())) {
                write(name, files.get(name).asText());
                changed.add(name);
            }
        }
        return changed;
    }

    private static Optional<String> operatorOf(String conf) {
        Matcher line = OPERATOR.matcher(conf);
        try {
            return line.find()
                    ? Optional.of(JwtDecoder.decodeOperator(line.group(1)).subject())
                    : Optional.empty();
        } catch (InvalidTokenException _) {
            return Optional.empty();
        }
    }

    private String read(String name) throws IOException {
        return Files.exists(dir.resolve(name)) ? new String(Files.readAllBytes(dir.resolve(name)), UTF_8) : "";
    }

    private void write(String name, String content) throws IOException {
        Path temporary = Files.createTempFile(dir, "." + name, null);
        try {
            Files.writeString(temporary, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(temporary, dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
