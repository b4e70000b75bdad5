package io.penstock.localstack.home;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where the built programs are: in the build folders of a checkout, or in an unpacked release archive.
 *
 * @param root the checkout or the archive's top folder
 * @param packaged whether it is an archive, which may be read-only
 */
public record Programs(Path root, boolean packaged) {
    /** How the user calls this program, for {@link StackHome#command}. */
    public static final String COMMAND = System.getProperty("penstock.command", "./penstock");

    public static Programs at(Path root) {
        return new Programs(root, Files.isDirectory(root.resolve("lib/runtime")));
    }

    /** The folder that the launcher script names. */
    public static Path launchedFrom() {
        String root = System.getProperty("penstock.root");
        if (root == null) {
            throw new StackException("start this program with ./penstock, which says where the programs are");
        }
        return Path.of(root);
    }

    public Path broker() {
        return either("data-plane/server/target/dist/nats-server", "lib/broker/nats-server");
    }

    public Path accountService() {
        return quarkus("account-service/service", "account-service");
    }

    public Path controlPlane() {
        return quarkus("control-plane", "control-plane");
    }

    public Path billing() {
        return quarkus("billing", "billing");
    }

    public Path connectors() {
        return either("data-plane/connectors/target/penstock-connectors.jar", "lib/connectors/penstock-connectors.jar");
    }

    /** The jar of {@code penstock-admin}. */
    public Path admin() {
        return either("deploy/admin/target/penstock-admin.jar", "lib/admin/penstock-admin.jar");
    }

    /** The jar of this program. */
    public Path localStack() {
        return either("local-stack/target/penstock-local-stack.jar", "lib/local-stack/penstock-local-stack.jar");
    }

    /** The folder that holds {@code keycloak-VERSION}. In an archive, that Keycloak is already built. */
    public Path keycloak() {
        return either("local-stack/target/keycloak", "lib/keycloak");
    }

    /** The folder with the realm and the theme. */
    public Path keycloakSources() {
        return either("control-plane/src/main/keycloak", "share/keycloak");
    }

    public Path catalog() {
        return either("billing/plans.yaml", "share/plans.yaml");
    }

    /** The console's files, unless the control plane serves those in its jar. */
    public Optional<Path> console() {
        return packaged ? Optional.empty() : Optional.of(root.resolve("web-console/dist"));
    }

    /** An unpacked PostgreSQL server. A checkout has it as an archive on the class path instead. */
    public Optional<Path> postgres() {
        return packaged ? Optional.of(root.resolve("lib/postgresql-server")) : Optional.empty();
    }

    /** The SQL that creates Keycloak's tables faster than its migrations do. Only the trial image has it. */
    public Optional<Path> keycloakSchema() {
        return trained("keycloak.sql");
    }

    /** The JVM options with which a service maps its classes and keeps its heap small. Only the trial image has any. */
    public List<String> startUpOptions(String service) {
        return trained(service + ".jsa")
                .map(classes -> List.of(
                        "-XX:SharedArchiveFile=" + classes,
                        "-XX:+UseCompactObjectHeaders",
                        // The JVM logs errors about the module graph, which it does not need to use the classes.
                        "-Xlog:cds=off",
                        // At its own address, the archive's pages stay in the page cache and are not copied.
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:ArchiveRelocationMode=0",
                        // Under a memory limit, spare heap would push those pages out, and requests would wait for the
                        // disk.
                        "-XX:MaxNewSize=16m",
                        "-XX:MinHeapFreeRatio=20",
                        "-XX:MaxHeapFreeRatio=40",
                        "-XX:TrimNativeHeapInterval=10000"))
                .orElse(List.of());
    }

    private Optional<Path> trained(String file) {
        return Optional.of(root.resolve("lib/trial").resolve(file)).filter(Files::exists);
    }

    /** One message for each program that a start needs and that is not there. */
    public List<String> missing() {
        String remedy = packaged ? " is missing: unpack the archive again" : " is not built: run ./penstock build";
        return List.of(broker(), accountService(), controlPlane(), billing(), connectors(), admin(), keycloak())
                .stream()
                .filter(program -> !Files.exists(program))
                .map(program -> root.relativize(program) + remedy)
                .toList();
    }

    private Path quarkus(String module, String name) {
        return either(module + "/target/quarkus-app", "lib/" + name).resolve("quarkus-run.jar");
    }

    private Path either(String inCheckout, String inArchive) {
        return root.resolve(packaged ? inArchive : inCheckout);
    }
}
