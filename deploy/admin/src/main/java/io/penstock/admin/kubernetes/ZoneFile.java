package io.penstock.admin.kubernetes;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;

/** The part of a broker node's configuration that tags the node with its zone. */
final class ZoneFile {
    private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");

    private final Path file;

    ZoneFile(Path file) {
        this.file = file;
    }

    /** Whether the node may start, and what to tell the operator. */
    record Outcome(boolean tagged, String message) {}

    /** An API server that is away does not keep a node from starting again in the zone that it had. */
    Outcome update(NodeLabels.Answer answer) throws IOException {
        return switch (answer) {
            case NodeLabels.Found(String zone) -> write(zone);
            case NodeLabels.Refused(String reason) -> new Outcome(false, reason);
            case NodeLabels.Unreachable(String reason) ->
                Files.exists(file) ? new Outcome(true, "keeping " + file + ": " + reason) : new Outcome(false, reason);
        };
    }

    private Outcome write(String zone) throws IOException {
        if (!LABEL_VALUE.matcher(zone).matches()) {
            return new Outcome(false, "\"" + zone + "\" is not a valid value of a Kubernetes label");
        }
        String content = "server_tags: [\"az:" + zone + "\"]\n";
        // A node with a full disk must still start, so an unchanged file is not written again.
        if (!Files.exists(file) || !Files.readString(file).equals(content)) {
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(fresh, content, CREATE, TRUNCATE_EXISTING, SYNC);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return new Outcome(true, "this node is in the zone " + zone);
    }
}
