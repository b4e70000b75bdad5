package io.penstock.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the programs tests drive. */
public final class Programs {
    private Programs() {}

    /** Our broker: PENSTOCK_BROKER, else as the build made it; fails when it is not built. */
    public static Path broker() {
        String other = System.getenv("PENSTOCK_BROKER");
        if (other != null) {
            return Path.of(other);
        }
        Path folder = Path.of("").toAbsolutePath();
        while (folder != null) {
            Path built = folder.resolve("data-plane/server/target/dist/nats-server");
            if (Files.isExecutable(built)) {
                return built;
            }
            folder = folder.getParent();
        }
        throw new IllegalStateException("the broker is not built: run ./penstock build");
    }

    /** The reference server, from PENSTOCK_REFERENCE_SERVER, the tool cache or PATH. */
    public static Path reference() {
        return Optional.ofNullable(System.getenv("PENSTOCK_REFERENCE_SERVER"))
                .map(Path::of)
                .or(() -> executable(cache().resolve("tools/bin/nats-server")))
                .or(() -> onPath("nats-server"))
                .orElseThrow(
                        () -> new IllegalStateException("nats-server is not installed: run ./penstock tools, or set"
                                + " PENSTOCK_REFERENCE_SERVER to its path"));
    }

    /** The folder with the jars of a Kafka broker, in the tool cache. */
    public static Path kafka() {
        Path folder = cache().resolve("tools/kafka");
        if (!Files.exists(folder.resolve(".version"))) {
            throw new IllegalStateException("Kafka is not installed: run ./penstock tools");
        }
        return folder;
    }

    /** Finds mosquitto, mosquitto_pub or mosquitto_sub. Packages put the broker into sbin, which PATH may lack. */
    public static Path mosquitto(String name) {
        return onPath(name)
                .or(() -> onPath("../sbin/" + name))
                .orElseThrow(() -> new IllegalStateException(name + " is not installed: run ./penstock tools"));
    }

    /** Finds a program in the tool cache, on PATH or where {@code go install} puts it. */
    public static Optional<Path> installed(String name) {
        return executable(cache().resolve("tools/bin").resolve(name))
                .or(() -> onPath(name))
                .or(() -> executable(Path.of(System.getProperty("user.home"), "go", "bin", name)));
    }

    private static Path cache() {
        String own = System.getenv("PENSTOCK_CACHE");
        if (own != null) {
            return Path.of(own);
        }
        String xdg = System.getenv("XDG_CACHE_HOME");
        Path base = xdg != null ? Path.of(xdg) : Path.of(System.getProperty("user.home"), ".cache");
        return base.resolve("penstock");
    }

    private static Optional<Path> onPath(String name) {
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            Optional<Path> found = executable(Path.of(folder, name));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<Path> executable(Path path) {
        return Files.isExecutable(path) ? Optional.of(path) : Optional.empty();
    }
}
