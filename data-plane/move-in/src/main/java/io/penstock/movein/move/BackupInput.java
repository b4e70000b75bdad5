package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.io.InputStream;

/** A stream's backup as the origin sends it. The origin ends a backup whose reader is slow or has gone. */
final class BackupInput extends InputStream {
    private static final int NO_CONTENT = 204;

    private final Server origin;
    private final String name;
    private final Subscription chunks;
    private byte[] chunk = {};
    private int at;
    private boolean ended;

    BackupInput(Server origin, String name) {
        this.origin = origin;
        this.name = name;
        this.chunks = origin.nats().subscribe(origin.nats().createInbox());
        chunks.setPendingLimits(0, 0);
    }

    /** Asks for the backup, and answers the stream's state. */
    JsonNode begin() {
        String request = "STREAM.SNAPSHOT." + name;
        ObjectNode body = Server.object().put("deliver_subject", chunks.getSubject());
        // Not repeated: a second backup would be sent to the same subject.
        return Backup.ask(origin, request, "$JS.API." + request, Server.bytes(body), origin.timeout())
                .path("state");
    }

    @Override
    public int read() {
        return fill() ? chunk[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, chunk.length - at);
        System.arraycopy(chunk, at, target, offset, count);
        at += count;
        return count;
    }

    private boolean fill() {
        if (at < chunk.length || ended) {
            return !ended;
        }
        try {
            Message next = chunks.nextMessage(origin.timeout());
            if (next == null || (next.isStatusMessage() && next.getStatus().getCode() != NO_CONTENT)) {
                throw new MoveException(name + ": the origin did not finish the backup: "
                        + (next == null ? "no data" : next.getStatus().getMessageWithCode()));
            }
            chunk = next.getData();
            at = 0;
            ended = chunk.length == 0;
            if (!ended && next.getReplyTo() != null) {
                origin.nats().publish(next.getReplyTo(), null);
            }
            return !ended;
        } catch (IllegalStateException e) {
            throw new MoveException(name + ": the connection to the origin broke during the backup", e);
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    @Override
    public void close() {
        try {
            chunks.unsubscribe();
        } catch (IllegalStateException _) {
            // The connection is closed, and the subscription with it.
        }
    }
}
