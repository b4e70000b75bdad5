package io.penstock.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** How tests run our broker: with several loops on any machine, without the warm-up, and with assertions that fail the test. */
public final class StrictBroker {
    private static final String JAVA_OPTIONS =
            "-ea:io.penstock... -Dpenstock.jetstream.loops=3 -Dpenstock.noWarmUp=true";
    private static final String FAILED_ASSERTION = "java.lang.AssertionError";

    /** The last two come from the JVM or a library, which bypass the server's log. */
    private static final List<String> ERRORS = List.of("[ERR] ", "[FTL] ", "Exception in thread ", "WARNING: ");

    private StrictBroker() {}

    /** Whether this is our launcher, of any release, and not nats-server. */
    public static boolean isOurs(Path executable) {
        try {
            return Files.exists(executable.toRealPath().resolveSibling("train-caches"));
        } catch (IOException e) {
            throw new UncheckedIOException("no server at " + executable, e);
        }
    }

    /** Whether this is the build under test, or a script that wraps it, rather than nats-server or an older release. */
    static boolean isUnderTest(Path executable) {
        try (InputStream in = Files.newInputStream(executable)) {
            return isOurs(executable)
                    ? Files.isSameFile(executable, Programs.broker())
                    : in.read() == '#' && in.read() == '!';
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets assertions and three loops in a process's environment. {@code jetstream.loops} overrides the loops. */
    public static void configure(Map<String, String> environment) {
        environment.merge("PENSTOCK_JAVA_OPTS", JAVA_OPTIONS, (given, ours) -> ours + " " + given);
    }

    /** Whether a line of a log reports a failed assertion, or an error that contains none of the allowed texts. */
    public static boolean isUndeclaredError(String line, Collection<String> allowed) {
        return line.contains(FAILED_ASSERTION)
                || (ERRORS.stream().anyMatch(line::contains) && allowed.stream().noneMatch(line::contains));
    }

    /** The lines of a log that report a failed assertion. A loop logs one and goes on, so nothing else may show it. */
    public static List<String> failedAssertions(Path log) {
        if (!Files.exists(log)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(FAILED_ASSERTION)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
