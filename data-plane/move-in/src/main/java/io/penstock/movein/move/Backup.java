package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Message;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;

/**
 * A stream and its consumers in a temporary file. Taking it acknowledges nothing, so a queue keeps its messages. The file is
 * needed because the origin ends a backup whose reader is slow.
 */
final class Backup implements AutoCloseable {
    private static final int CHUNK_BYTES = 128 << 10;

    /** The target verifies and loads the whole archive before it answers the last request. */
    private static final long LOADED_BYTES_PER_SECOND = 1 << 20;

    private final String name;
    private final FileChannel file;
    private JsonNode state;

    Backup(String name) throws IOException {
        this.name = name;
        this.file = FileChannel.open(
                Files.createTempFile("move-in-", ".backup"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void take(Server origin) throws IOException {
        try (BackupInput in = new BackupInput(origin, name)) {
            state = in.begin();
            in.transferTo(Channels.newOutputStream(file));
        }
    }

    long lastSequence() {
        return state.path("last_seq").asLong();
    }

    /** Sends the archive, and answers the subject on which {@link #complete} ends the restore. No stream exists before that. */
    String upload(Server target, ObjectNode config) throws IOException {
        String request = "STREAM.RESTORE." + name;
        ObjectNode body = Server.object();
        body.set("config", config);
        body.set("state", state);
        String subject = ask(target, request, "$JS.API." + request, Server.bytes(body), target.timeout())
                .path("deliver_subject")
                .asText();
        ByteBuffer chunk =
                ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, target.nats().getMaxPayload()));
        file.position(0);
        while (file.read(chunk.clear()) > 0) {
            Message answer =
                    target.request(subject, null, Arrays.copyOf(chunk.array(), chunk.position()), target.timeout());
            if (answer == null) {
                throw new MoveException(name + ": the target stopped answering during the restore");
            }
            if (answer.getData().length > 0) {
                target.read(request, answer);
            }
        }
        return subject;
    }

    void complete(Server target, String subject) {
        Duration patience = target.timeout().plusSeconds(state.path("bytes").asLong() / LOADED_BYTES_PER_SECOND);
        ask(target, "STREAM.RESTORE." + name, subject, new byte[0], patience);
    }

    static JsonNode ask(Server server, String request, String subject, byte[] body, Duration patience) {
        Message answer = server.request(subject, null, body, patience);
        if (answer == null) {
            throw new MoveException("the " + server.role() + " does not answer " + request);
        }
        return server.read(request, answer);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
