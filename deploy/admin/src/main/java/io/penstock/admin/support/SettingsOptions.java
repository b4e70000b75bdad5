package io.penstock.admin.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say where a command's settings are. */
public final class SettingsOptions {
    /** The local stack writes this file into its home. */
    public static final String HOME_FILE = "admin.properties";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The settings file. Default: PENSTOCK_ADMIN_CONFIG. Variables PENSTOCK_ADMIN_... override the"
                    + " file.")
    private Path config;

    @Option(names = "--home", paramLabel = "DIR", description = "Works on the local stack in this folder.")
    private Path home;

    /** The local stack to work on: that of {@code --home}, or of PENSTOCK_HOME if nothing else names an installation. */
    public Optional<Path> home() {
        if (home != null && config != null) {
            throw new AdminException("give --home or --config, not both");
        }
        Settings variables = variables();
        boolean elsewhere = config != null
                || variables.optional("config").isPresent()
                || variables.optional("account-service.url").isPresent();
        return Optional.ofNullable(home)
                .or(() -> variables
                        .environment("PENSTOCK_HOME")
                        .filter(_ -> !elsewhere)
                        .map(Path::of))
                .map(path -> path.toAbsolutePath().normalize());
    }

    /** A home that was never started has no file, and gives only the variables. */
    public Settings load() {
        Optional<Path> stack = home();
        Optional<Path> file = stack.isPresent()
                ? stack.map(folder -> folder.resolve(HOME_FILE)).filter(Files::exists)
                : Optional.ofNullable(config).or(() -> variables().path("config"));
        return file.map(path -> Settings.read(System.getenv(), path)).orElseGet(SettingsOptions::variables);
    }

    private static Settings variables() {
        return Settings.of(System.getenv(), Map.of());
    }
}
