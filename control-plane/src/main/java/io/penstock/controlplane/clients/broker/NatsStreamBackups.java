package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.SnapshotReceiver;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jboss.logging.Logger;

/** Backs up and restores over the account's pooled connections, so a transfer outlasts the credential that it began with. */
@ApplicationScoped
public class NatsStreamBackups implements StreamBackups {
    private static final Logger LOG = Logger.getLogger(NatsStreamBackups.class);

    /** Lets the target stall for as many seconds, and takes 3 MiB beside the receiver's window. */
    private static final int MAX_CHUNKS_AHEAD = 48;

    /** The pool replaces a connection a minute before its credential ends. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

    private final NatsBroker broker;
    private final JetStream jetStream;
    private final ObjectMapper json;

    public NatsStreamBackups(NatsBroker broker, JetStream jetStream, ObjectMapper json) {
        this.broker = broker;
        this.jetStream = jetStream;
        this.json = json;
    }

    @Override
    public void backUp(String account, StreamInfo stream, Target target) throws IOException {
        try (Connections connections = new Connections(account);
                SnapshotReceiver receiver = new SnapshotReceiver(connections.newest.connection(), MAX_CHUNKS_AHEAD)) {
            JsonNode state = jetStream
                    .of(stream)
                    .call(account, "STREAM.SNAPSHOT." + stream.name(), json.valueToTree(receiver.request()))
                    .path("state");
            OutputStream archive = target.open(state);
            receiver.transferTo(new FilterOutputStream(archive) {
                @Override
                public void write(byte[] chunk, int offset, int length) throws IOException {
                    out.write(chunk, offset, length);
                    connections.follow(receiver);
                }
            });
        }
    }

    /** Holds the connections that one receiver listens on. Used by the receiver's writing thread. */
    private final class Connections implements AutoCloseable {
        private final String account;
        private SharedConnection newest;

        /** Null unless the receiver is moving away from it. */
        private SharedConnection former;

        private long lookedNanos = System.nanoTime();

        Connections(String account) {
            this.account = account;
            this.newest = pooled();
        }

        private SharedConnection pooled() {
            return broker.connectionFor(account, null, new byte[0]);
        }

        /** Moves the receiver to the pool's connection when that is another one. */
        void follow(SnapshotReceiver receiver) throws IOException {
            if (receiver.isMoving()) {
                return;
            }
            releaseFormer();
            if (System.nanoTime() - lookedNanos < BETWEEN_LOOKS.toNanos()) {
                return;
            }
            try (SharedConnection pooled = pooled()) {
                if (!pooled.equals(newest)) {
                    former = newest;
                    newest = pooled.share();
                    receiver.moveTo(newest.connection());
                }
            } catch (ProblemException noOther) {
                LOG.debugf("a backup of %s keeps its connection: %s", account, noOther.getMessage());
            }
            lookedNanos = System.nanoTime();
        }

        private void releaseFormer() {
            if (former != null) {
                former.close();
                former = null;
            }
        }

        @Override
        public void close() {
            releaseFormer();
            newest.close();
        }
    }

    /** A header takes only ASCII, and the names of streams may have more. */
    private String inAscii(Readers readers) {
        try {
            return json.writer()
                    .without(SerializationFeature.INDENT_OUTPUT)
                    .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .writeValueAsString(readers);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Restore restore(String account, String region, JsonNode config, Readers readers) {
        ObjectNode request = json.createObjectNode().set("config", config);
        request.putObject("state");
        Map<String, String> headers = new HashMap<>();
        headers.put("Penstock-Readers", inAscii(readers));
        if (readers.uploaded()) {
            headers.put("Penstock-Uploaded", "true");
        }
        String subject = (region == null ? jetStream : jetStream.in(region))
                .call(account, "STREAM.RESTORE." + config.path("name").asText(), request, headers)
                .path("deliver_subject")
                .asText();
        return new RestoreUpload(broker, json, account, subject);
    }
}
