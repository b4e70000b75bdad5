package io.penstock.packager;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The packager's command line. Its only caller is deploy/packaging/package.sh. */
@Command(
        name = "packager",
        subcommands = {ImagesCommand.class, BomCommand.class})
public final class Main {
    private static final LocalDateTime ZIP_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main())
                .setExecutionExceptionHandler((failure, _, _) -> {
                    System.err.println("penstock: " + failure);
                    return 1;
                })
                .execute(args));
    }

    @Command(name = "class-path", description = "Prints the libraries that a jar's manifest names.")
    void classPath(@Parameters Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            System.out.println(file.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH));
        }
    }

    @Command(name = "zip", description = "Zips files without folders, and keeps them executable.")
    void zip(@Option(names = "--into", required = true) Path into, @Parameters List<Path> files) throws IOException {
        try (ZipArchiveOutputStream zip = new ZipArchiveOutputStream(into)) {
            for (Path file : files) {
                ZipArchiveEntry entry = new ZipArchiveEntry(file.getFileName().toString());
                entry.setUnixMode(Files.isExecutable(file) ? 0100755 : 0100644);
                entry.setTimeLocal(ZIP_TIME);
                zip.putArchiveEntry(entry);
                Files.copy(file, zip);
                zip.closeArchiveEntry();
            }
        }
    }
}
