package io.penstock.packager;

import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.ImageReference;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainer;
import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.RegistryImage;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import com.google.cloud.tools.jib.frontend.CredentialRetrieverFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes the images as OCI archives, without a container engine. The same files give the same digests. */
@Command(name = "images")
final class ImagesCommand implements Callable<Integer> {
    private static final String USER = "10001:10001";
    private static final AbsoluteUnixPath ROOT = AbsoluteUnixPath.get("/");
    private static final AbsoluteUnixPath PREFIX = ROOT.resolve("opt/penstock");
    /** BusyBox is in the last folder, so it only adds the tools that the base lacks. */
    private static final String PATH = PREFIX + "/bin:" + PREFIX + "/lib/runtime/bin:/usr/bin:/bin:/usr/local/bin";

    private static final Instant TIME = FileEntriesLayer.DEFAULT_MODIFICATION_TIME;

    @Option(names = "--base", defaultValue = "scratch")
    private String base;

    @Option(names = "--system", description = "Files to put at the root, for a base that has no C library and shell.")
    private Path system;

    @Option(names = "--tree", required = true)
    private Path tree;

    @Option(names = "--architecture", required = true)
    private String architecture;

    @Option(names = "--release", required = true)
    private String release;

    @Option(names = "--cache", required = true)
    private Path cache;

    @Option(names = "--into", required = true)
    private Path into;

    @Override
    public Integer call() throws Exception {
        Files.createDirectories(into);
        for (Image image : Image.ALL) {
            String name = "penstock/" + image.name() + ":" + release;
            Path archive = into.resolve(image.name() + "-" + release + ".tar");
            JibContainer built = describe(image)
                    .containerize(Containerizer.to(TarImage.at(archive).named(name))
                            .setApplicationLayersCache(cache)
                            .setBaseImageLayersCache(cache)
                            .setToolName("penstock"));
            DockerManifest.addNames(archive, name);
            System.err.println(name + " " + built.getDigest());
        }
        return 0;
    }

    private JibContainerBuilder describe(Image image) throws IOException, InvalidImageReferenceException {
        JibContainerBuilder builder = from().setFormat(ImageFormat.OCI)
                .setPlatforms(Set.of(new Platform(architecture, "linux")))
                .setFileEntriesLayers(layers(image))
                .setUser(USER)
                .setWorkingDirectory(ROOT.resolve("tmp"))
                .setEntrypoint(PREFIX.resolve("bin/" + image.program()).toString())
                .addEnvironmentVariable("PATH", PATH)
                .addEnvironmentVariable("LANG", "C.UTF-8")
                .addLabel("org.opencontainers.image.title", "Penstock " + image.name())
                .addLabel("org.opencontainers.image.version", release)
                .addLabel("org.opencontainers.image.licenses", "Apache-2.0");
        return image.settings().apply(builder);
    }

    /** A registry is asked with the login of Docker's or Podman's configuration file, if there is one. */
    private JibContainerBuilder from() throws InvalidImageReferenceException {
        if (base.equals("scratch") || base.contains("://")) {
            return Jib.from(base);
        }
        ImageReference reference = ImageReference.parse(base);
        return Jib.from(RegistryImage.named(reference)
                .addCredentialRetriever(
                        CredentialRetrieverFactory.forImage(reference, _ -> {}).dockerConfig()));
    }

    private List<FileEntriesLayer> layers(Image image) throws IOException {
        List<FileEntriesLayer> layers = new ArrayList<>();
        Set<Path> taken = new HashSet<>();
        // A tmpfs or a new volume takes the owner and the mode of the folder that it is mounted on.
        Path empty = Files.createDirectories(cache.resolve("empty"));
        if (system != null) {
            layers.add(layer(system, ROOT, taken, "")
                    .addEntry(empty, ROOT.resolve("tmp"), FilePermissions.fromOctalString("777"), TIME, USER)
                    .build());
        }
        layers.add(layer(tree, PREFIX, taken, "lib/runtime").build());
        for (String path : image.layers()) {
            layers.add(layer(tree, PREFIX, taken, path).build());
        }
        for (String overlay : image.overlays()) {
            layers.add(layer(tree.resolve("overlays/" + overlay), ROOT, taken, "")
                    .setName(overlay)
                    .build());
        }
        layers.add(layer(tree, PREFIX, taken, "LICENSE", "VERSION", "share/plans.yaml", "share/keycloak", "share/sql")
                .build());
        layers.add(layer(tree, PREFIX, taken, "bin/" + image.program())
                .addEntry(empty, ROOT.resolve("data"), FilePermissions.fromOctalString("770"), TIME, USER)
                .build());
        return layers;
    }

    /** Files only: the times of folders change with each staging, and would keep Jib from finding a layer in its cache. */
    private static FileEntriesLayer.Builder layer(Path from, AbsoluteUnixPath to, Set<Path> taken, String... paths)
            throws IOException {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder().setName(paths[0].isEmpty() ? "system" : paths[0]);
        for (String path : paths) {
            try (Stream<Path> files = Files.walk(from.resolve(path))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    if (taken.add(file)) {
                        String mode = Files.isExecutable(file) ? "755" : "644";
                        Path name = from.relativize(file);
                        layer.addEntry(file, to.resolve(name), FilePermissions.fromOctalString(mode), time(file, name));
                    }
                }
            }
        }
        return layer;
    }

    /** The broker's jar keeps its time, because the JVM ignores the start-up caches if that changes. */
    private static Instant time(Path file, Path name) throws IOException {
        boolean cached = name.startsWith("lib/broker") && name.toString().endsWith(".jar");
        return cached ? Files.getLastModifiedTime(file).toInstant() : TIME;
    }
}
