package io.penstock.movein.link;

import io.penstock.movein.server.MoveException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An origin that runs on this machine: its configuration file and its process. */
public final class LocalServer {
    static final String INCLUDED = "move-in.conf";

    private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\s)(#|//).*$");
    private static final Pattern LEAFNODES = Pattern.compile("(?i)(^|[\\s,;{\"'])leaf(nodes)?[\"']?\\s*[:=]?\\s*\\{");
    private static final Pattern INCLUDE =
            Pattern.compile("(?im)(?:^|[\\s{])include\\s+(?:\"([^\"]+)\"|'([^']+)'|([^\\s;}]+))");
    private static final int MAX_INCLUDE_DEPTH = 8;

    private final Path configuration;
    private final Path pidFile;

    /** @param pidFile null if the user reloads the server */
    public LocalServer(Path configuration, Path pidFile) {
        if (!Files.isRegularFile(configuration)) {
            throw new MoveException(configuration + " is not a file");
        }
        this.configuration = configuration.toAbsolutePath().normalize();
        this.pidFile = pidFile;
        if (pidFile != null) {
            var _ = process();
        }
    }

    Path configuration() {
        return configuration;
    }

    Path included() {
        return configuration.resolveSibling(INCLUDED);
    }

    boolean canReload() {
        return pidFile != null;
    }

    /** Whether an include can be appended. A second {@code leafnodes} block would silently replace the first. */
    boolean takesInclude() {
        return !text(configuration).strip().startsWith("{") && !hasLeafnodes(configuration, 0);
    }

    private boolean hasLeafnodes(Path file, int depth) {
        if (file.equals(included()) || !Files.exists(file)) {
            return false;
        }
        String text = text(file);
        return depth == MAX_INCLUDE_DEPTH
                || LEAFNODES.matcher(text).find()
                || INCLUDE.matcher(text)
                        .results()
                        .anyMatch(found -> hasLeafnodes(
                                file.resolveSibling(includedName(found)).normalize(), depth + 1));
    }

    private static String includedName(MatchResult found) {
        return found.group(1) != null ? found.group(1) : found.group(2) != null ? found.group(2) : found.group(3);
    }

    private static String text(Path file) {
        try {
            Matcher comments = COMMENT.matcher(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            return comments.replaceAll("");
        } catch (IOException e) {
            throw new MoveException("cannot read " + file, e);
        }
    }

    /** Appends the include, unless it is there. */
    void include() throws IOException {
        if (INCLUDE.matcher(text(configuration))
                .results()
                .noneMatch(found -> configuration
                        .resolveSibling(includedName(found))
                        .normalize()
                        .equals(included()))) {
            Files.writeString(configuration, "\ninclude \"" + INCLUDED + "\"\n", StandardOpenOption.APPEND);
        }
    }

    void reload() throws IOException {
        long pid = process().pid();
        try {
            Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -HUP " + pid)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (kill.waitFor() != 0) {
                throw new MoveException("cannot signal process " + pid + ": " + output.strip());
            }
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    /** A stale pid file may name another program, which the signal would end. */
    private ProcessHandle process() {
        String text = text(pidFile).strip();
        if (!text.matches("[1-9]\\d{0,9}")) {
            throw new MoveException(pidFile + " does not hold a process id");
        }
        return ProcessHandle.of(Long.parseLong(text))
                .filter(process -> process.info()
                        .command()
                        .map(command ->
                                Path.of(command).getFileName().toString().contains("nats-server"))
                        .orElse(false))
                .orElseThrow(() -> new MoveException(
                        "process " + text + " of " + pidFile + " is not a running nats-server that this user may see"));
    }
}
