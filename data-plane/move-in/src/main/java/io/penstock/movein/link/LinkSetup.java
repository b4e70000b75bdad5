package io.penstock.movein.link;

import io.penstock.movein.plan.Side;
import io.penstock.movein.server.Endpoint;
import io.penstock.movein.server.MoveException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** Gives the origin its leaf configuration, as far as the command can, and tells the user the rest. */
public final class LinkSetup {
    private final LeafConfig config;
    private final Side origin;
    private final LocalServer local;
    private final boolean edits;
    private final Path file;

    /** @param local null if the origin's files are not on this machine */
    public LinkSetup(LeafConfig config, Side origin, LocalServer local, Path folder) {
        this.config = config;
        this.origin = origin;
        this.local = local;
        this.edits = local != null && local.takesInclude();
        this.file =
                edits ? local.included() : folder.toAbsolutePath().normalize().resolve(LocalServer.INCLUDED);
    }

    private boolean reloads() {
        return edits && local.canReload() && origin.addsRemotesOnReload();
    }

    /** What the command does, then what the user has to do. */
    public List<String> steps() {
        List<String> steps = new ArrayList<>();
        steps.add("The command writes " + file
                + (edits ? ", and includes it in " + local.configuration() : "")
                + (reloads() ? ", and reloads the server." : "."));
        if (local != null && !edits) {
            steps.add(
                    local.configuration() + " has a leafnodes block or is JSON, so it is not edited. Add this entry to"
                            + " leafnodes.remotes:\n"
                            + Endpoint.withoutSecrets(config.remote()).indent(4).stripTrailing());
        } else if (!edits) {
            steps.add("Copy that file next to the origin's configuration, and add the line: include \""
                    + LocalServer.INCLUDED + "\"\nIf the configuration has a leafnodes block, add the file's entry of"
                    + " remotes to that block instead. The file holds:\n"
                    + Endpoint.withoutSecrets(config.block()).indent(4).stripTrailing());
        }
        if (!edits && config.creds() != null) {
            steps.add("The server must be able to read the files that the entry names.");
        }
        if (!origin.addsRemotesOnReload()) {
            steps.add("Restart the origin: nats-server " + origin.version() + " cannot add a link by a reload. Its"
                    + " clients reconnect, and memory streams with one replica lose their messages.");
        } else if (!reloads()) {
            steps.add("Reload the origin: nats-server --signal reload. No restart is needed.");
        }
        if (origin.clustered()) {
            steps.add("Every server of the origin's cluster needs this link. Change them one at a time.");
        }
        return steps;
    }

    public List<String> obstacles() {
        return origin.emptiedByRestart().stream()
                .map(stream -> stream + ": the link needs a restart, and nats-server " + origin.version()
                        + " empties a stream with first_seq when it starts. Restart it as 2.10.29 or later.")
                .toList();
    }

    public void apply() {
        try {
            write();
            if (edits) {
                local.include();
            }
            if (reloads()) {
                local.reload();
            }
        } catch (IOException e) {
            throw new MoveException("cannot write the leaf configuration: " + e, e);
        }
    }

    /** A file with a secret is private, or has the owner and rights of the configuration that includes it. */
    private void write() throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        if (view != null && !Files.exists(file)) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(config.hasSecret() ? "rw-------" : "rw-r--r--")));
            if (edits && config.hasSecret()) {
                PosixFileAttributes model = Files.readAttributes(local.configuration(), PosixFileAttributes.class);
                view.setOwner(model.owner());
                view.setGroup(model.group());
                view.setPermissions(model.permissions());
            }
        }
        Files.writeString(file, "# The link to Penstock, written by penstock move-in.\n" + config.block());
    }
}
