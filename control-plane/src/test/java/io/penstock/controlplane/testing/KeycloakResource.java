package io.penstock.controlplane.testing;

import io.penstock.claims.TestingNatsServer;
import io.penstock.testkit.ServerProcess;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A real Keycloak with our realm and theme, from the same build as the local stack uses. With the system
 * property `penstock.test.keycloak` (a URL) one that runs already is taken, made for the public port 18080.
 */
public final class KeycloakResource implements QuarkusTestResourceLifecycleManager {
    /** Name and password of the master realm's administrator. */
    public static final String ADMIN = "test-admin";

    private static final String CONSOLE_SECRET = "consolesecretconsolesecret";
    private static final String CONTROL_PLANE_SECRET = "cpsecretcpsecretcpsecret";
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private Path home;
    private EmbeddedPostgres database;
    private Process process;

    @Override
    public Map<String, String> start() {
        String given = System.getProperty("penstock.test.keycloak", "");
        int publicPort = given.isEmpty() ? freePort() : 18080;
        String url = given.isEmpty() ? launch(publicPort) : given;
        return Map.of(
                "quarkus.http.test-port",
                Integer.toString(publicPort),
                "penstock.public-url",
                "http://127.0.0.1:" + publicPort,
                "quarkus.oidc.auth-server-url",
                url + "/realms/penstock",
                "quarkus.oidc.credentials.secret",
                CONSOLE_SECRET,
                "quarkus.keycloak.admin-client.server-url",
                url,
                "quarkus.keycloak.admin-client.client-secret",
                CONTROL_PLANE_SECRET);
    }

    private String launch(int publicPort) {
        try {
            Path built = sharedBuild();
            home = Files.createTempDirectory("penstock-keycloak");
            copy(built.resolve("bin"), home.resolve("bin"));
            copy(built.resolve("conf"), home.resolve("conf"));
            Files.createDirectory(home.resolve("providers"));
            Files.createSymbolicLink(home.resolve("lib"), built.resolve("lib"));
            Path sources = Path.of("src/main/keycloak");
            Files.createDirectories(home.resolve("data/import"));
            Files.copy(sources.resolve("penstock-realm.json"), home.resolve("data/import/penstock-realm.json"));
            copy(sources.resolve("theme/penstock"), home.resolve("themes/penstock"));
            database = EmbeddedPostgres.builder()
                    .setPort(ServerProcess.freePort())
                    .setPGStartupWait(PATIENCE)
                    .start();
            int port = freePort();
            int management = freePort();
            String url = "http://127.0.0.1:" + port;
            process = run(
                    publicPort,
                    "start",
                    "--optimized",
                    "--import-realm",
                    "--http-enabled=true",
                    "--http-host=127.0.0.1",
                    "--http-port=" + port,
                    "--http-management-port=" + management,
                    "--hostname=" + url,
                    "--db-url=jdbc:postgresql://127.0.0.1:" + database.getPort() + "/postgres",
                    "--db-username=postgres",
                    "--spi-connections-liquibase--quarkus--index-creation-threshold=0",
                    "--cache=local");
            URI ready = URI.create("http://127.0.0.1:" + management + "/health/ready");
            try (HttpClient http = HttpClient.newHttpClient()) {
                Await.until(PATIENCE, () -> !process.isAlive() || isUp(http, ready) ? ready : null);
            }
            if (!process.isAlive()) {
                throw new IOException(Files.readString(home.resolve("start.log")));
            }
            return url;
        } catch (IOException failed) {
            throw new UncheckedIOException("Keycloak does not start", failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private static ProcessBuilder kc(Path folder, String verb, List<String> options) {
        ProcessBuilder builder = new ProcessBuilder(
                        "bash", folder.resolve("bin/kc.sh").toString(), verb)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(verb + ".log").toFile());
        builder.command().addAll(options);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put(
                        "JAVA_OPTS",
                        "-Xms64m -Xmx384m -XX:+UseSerialGC -XX:MaxMetaspaceSize=256m -XX:TieredStopAtLevel=1");
        return builder;
    }

    private Process run(int publicPort, String verb, String... options) throws IOException {
        ProcessBuilder builder = kc(home, verb, List.of(options));
        builder.environment()
                .putAll(Map.of(
                        "PENSTOCK_PUBLIC_URL",
                        "http://127.0.0.1:" + publicPort,
                        "PENSTOCK_CONSOLE_CLIENT_SECRET",
                        CONSOLE_SECRET,
                        "PENSTOCK_CONTROL_PLANE_CLIENT_SECRET",
                        CONTROL_PLANE_SECRET));
        builder.environment().put("KC_BOOTSTRAP_ADMIN_USERNAME", ADMIN);
        builder.environment().put("KC_BOOTSTRAP_ADMIN_PASSWORD", ADMIN);
        return builder.start();
    }

    /** Uses the folder, lock and marker of the local stack's KeycloakInstallation, so that only the first of them builds. */
    private static Path sharedBuild() throws IOException, InterruptedException {
        Path unpacked = Path.of("../local-stack/target/keycloak").toRealPath();
        Path distribution;
        try (Stream<Path> found = Files.list(unpacked)) {
            distribution = found.filter(path -> path.getFileName().toString().startsWith("keycloak-"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("there is no distribution in " + unpacked));
        }
        List<String> options = Files.readAllLines(Path.of("../deploy/packaging/keycloak-build-options"));
        Path built =
                unpacked.resolveSibling(distribution.getFileName() + "-" + Integer.toHexString(options.hashCode()));
        try (FileChannel lock =
                FileChannel.open(Path.of(built + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(built.resolve(".built"))) {
                remove(Files.createDirectories(built));
                copy(distribution, built);
                if (kc(built, "build", options).start().waitFor() != 0) {
                    throw new IOException(Files.readString(built.resolve("build.log")));
                }
                Files.createFile(built.resolve(".built"));
            }
        }
        return built;
    }

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                Files.createDirectories(target.getParent());
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static boolean isUp(HttpClient http, URI ready) {
        try {
            HttpRequest request = HttpRequest.newBuilder(ready)
                    .timeout(Duration.ofSeconds(30))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notYet) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static int freePort() {
        try {
            return TestingNatsServer.freePort();
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }

    @Override
    public void stop() {
        if (process == null) {
            return;
        }
        try {
            end();
            database.close();
            remove(home);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** When this returns nobody writes into its folder any more. */
    private void end() throws InterruptedException {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroy);
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            all.forEach(ProcessHandle::destroyForcibly);
            process.waitFor(1, TimeUnit.MINUTES);
        }
    }
}
