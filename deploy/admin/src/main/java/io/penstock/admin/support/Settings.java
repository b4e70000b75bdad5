package io.penstock.admin.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;

/**
 * The command's settings. A flag wins over a variable, and a variable over the file. The key {@code a.b-c} is the variable
 * {@code PENSTOCK_ADMIN_A_B_C}, and {@code a.b-c-file} names a file that holds the value. Immutable.
 */
public final class Settings {
    private static final String PREFIX = "PENSTOCK_ADMIN_";
    private static final String FILE = "-file";

    private final Map<String, String> flags;
    private final Map<String, String> variables;
    private final Map<String, String> file;

    private Settings(Map<String, String> flags, Map<String, String> variables, Map<String, String> file) {
        this.flags = Map.copyOf(flags);
        this.variables = Map.copyOf(variables);
        this.file = Map.copyOf(file);
    }

    /** @param file values by key */
    public static Settings of(Map<String, String> variables, Map<String, String> file) {
        return new Settings(Map.of(), variables, file);
    }

    /** Reads a file in Java's properties format, in UTF-8. */
    public static Settings read(Map<String, String> variables, Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new java.io.StringReader(text(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new AdminException("the settings cannot be read: " + AdminException.reason(e), e);
        }
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return of(variables, values);
    }

    /** These settings with a flag's value, unless that is null. */
    public Settings with(String key, Object value) {
        if (value == null) {
            return this;
        }
        Map<String, String> more = new HashMap<>(flags);
        more.put(key, value.toString());
        return new Settings(more, variables, file);
    }

    /** A blank value counts as not set. */
    public Optional<String> optional(String key) {
        return lookUp(key, flags::get)
                .or(() -> lookUp(key, name -> variables.get(variable(name))))
                .or(() -> lookUp(key, file::get));
    }

    public String required(String key) {
        return optional(key).orElseThrow(() -> missing(key));
    }

    public Optional<Path> path(String key) {
        return optional(key).map(Path::of);
    }

    public int number(String key, int fallback, int least, int most) {
        Optional<String> text = optional(key);
        if (text.isEmpty()) {
            return fallback;
        }
        if (text.get().matches("\\d{1,9}")) {
            int value = Integer.parseInt(text.get());
            if (value >= least && value <= most) {
                return value;
            }
        }
        throw new AdminException(
                "%s must be a whole number from %d to %d, not \"%s\"".formatted(key, least, most, text.get()));
    }

    /** A variable of the process, by its full name. */
    public Optional<String> environment(String name) {
        return present(variables.get(name));
    }

    /** The variable's value, or the content of the file that {@code NAME_FILE} names. */
    public String secretVariable(String name) {
        return of(Map.of(), Map.of())
                .with(name, environment(name).orElse(null))
                .with(name + "-file", environment(name + "_FILE").orElse(null))
                .optional(name)
                .orElseThrow(() -> new AdminException("set " + name + " or " + name + "_FILE"));
    }

    public static AdminException missing(String key) {
        return new AdminException(key + " is not set. Put it into the file of --config, or set " + variable(key) + ".");
    }

    public static String variable(String key) {
        return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    private static Optional<String> lookUp(String key, UnaryOperator<String> source) {
        Optional<String> value = present(source.apply(key));
        Optional<String> named = present(source.apply(key + FILE));
        if (value.isPresent() && named.isPresent()) {
            throw new AdminException("both " + key + " and " + key + FILE + " are set. Keep one.");
        }
        return value.or(() -> named.map(name -> content(key, Path.of(name))));
    }

    private static String content(String key, Path file) {
        try {
            return present(text(file)).orElseThrow(() -> new AdminException(key + FILE + ": " + file + " is empty"));
        } catch (IOException e) {
            throw new AdminException(key + FILE + " cannot be read: " + AdminException.reason(e), e);
        }
    }

    private static String text(Path file) throws IOException {
        String text = Files.readString(file);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static Optional<String> present(String value) {
        return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
    }
}
