package io.penstock.localstack.service;

import io.penstock.localstack.home.Programs;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import io.penstock.localstack.process.Detached;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A writable Keycloak folder in the home, with our theme and realm, ready for {@code start --optimized}. */
final class KeycloakInstallation {
    private static final String REALM = "penstock-realm.json";

    /** The options of {@code kc.sh build}, one a line. The release archive is built with the same file. */
    private static final String BUILD_OPTIONS = "deploy/packaging/keycloak-build-options";

    private final Stack stack;
    private final Programs programs;

    KeycloakInstallation(Stack stack) {
        this.stack = stack;
        this.programs = stack.programs();
    }

    void prepare() {
        Path folder = folder();
        if (Files.exists(folder.resolve(".optimised"))) {
            return;
        }
        try {
            Folders.remove(folder);
            Folders.copy(programs.keycloakSources().resolve("theme"), folder.resolve("themes"));
            Files.copy(
                    programs.keycloakSources().resolve(REALM),
                    StackHome.create(folder.resolve("data/import")).resolve(REALM));
            if (programs.packaged()) {
                link(folder);
            } else {
                Folders.copy(sharedBuild(), folder);
            }
            Files.createFile(folder.resolve(".optimised"));
        } catch (IOException e) {
            throw new StackException("Keycloak cannot be installed in " + folder + ": " + e.getMessage(), e);
        }
    }

    /** kc.sh takes the folder above its own real path as Keycloak's home, so it is copied and not linked. */
    private void link(Path folder) throws IOException {
        Path built = distribution();
        Folders.copy(built.resolve("bin"), folder.resolve("bin"));
        Folders.copy(built.resolve("conf"), folder.resolve("conf"));
        Files.createDirectory(folder.resolve("providers"));
        Files.createSymbolicLink(folder.resolve("lib"), built.resolve("lib"));
    }

    /** Builds Keycloak once for all homes of a checkout. A file lock makes stacks that start together wait for it. */
    private Path sharedBuild() throws IOException {
        String name = distribution().getFileName() + "-"
                + Integer.toHexString(buildOptions().hashCode());
        Path built = programs.keycloak().resolveSibling(name);
        try (FileChannel lock = FileChannel.open(
                built.resolveSibling(name + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(built.resolve(".built"))) {
                Folders.remove(built);
                build(built);
                Files.createFile(built.resolve(".built"));
            }
        }
        return built;
    }

    private void build(Path folder) throws IOException {
        Folders.copy(distribution(), folder);
        List<String> command = Stream.concat(
                        Stream.of(folder.resolve("bin/kc.sh").toString(), "build"), buildOptions().stream())
                .toList();
        Map<String, String> variables = Map.of(
                "JAVA_HOME", Java.home().toString(), "JAVA_OPTS", "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        Detached.run(new ProcessSpec(command, folder, variables), stack.home().log("keycloak"));
    }

    private List<String> buildOptions() throws IOException {
        return Files.readAllLines(programs.root().resolve(BUILD_OPTIONS));
    }

    private Path distribution() throws IOException {
        try (Stream<Path> unpacked = Files.list(programs.keycloak())) {
            return unpacked.filter(path -> path.getFileName().toString().startsWith("keycloak-"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("there is no distribution in " + programs.keycloak()));
        }
    }

    /** Named by a hash of all that goes into it, so that a stale installation is never used. */
    Path folder() {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            String origin = programs.packaged()
                    ? distribution().toString()
                    : distribution().getFileName().toString() + buildOptions();
            digest.update(origin.getBytes(StandardCharsets.UTF_8));
            try (Stream<Path> files = Files.walk(programs.keycloakSources())) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    digest.update(Files.readAllBytes(file));
                }
            }
            return stack.home().cache().resolve("keycloak-" + HexFormat.of().formatHex(digest.digest(), 0, 6));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new StackException("Keycloak's realm and theme cannot be read: " + e.getMessage(), e);
        }
    }
}
