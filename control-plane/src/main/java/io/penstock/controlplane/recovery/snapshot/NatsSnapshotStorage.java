package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.NUID;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.NatsBroker;
import io.penstock.controlplane.clients.broker.StreamBackups;
import io.penstock.controlplane.clients.broker.StreamBackups.Readers;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.SnapshotReceiver;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import javax.crypto.Cipher;
import javax.crypto.CipherOutputStream;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keeps a stream's archive as the messages of another stream of the account, with the same replicas and region. So it
 * counts against the account's limits, is billed as storage, and is in the operator's backups.
 */
@ApplicationScoped
class NatsSnapshotStorage implements SnapshotStorage {
    private static final int CHUNK_BYTES = 512 << 10;
    static final int MAX_BYTES_REQUIRED = 10113;

    /** Clients may subscribe here without the right to read the stream, so the chunks are encrypted. */
    private static final String CHUNK_SUBJECTS = "$PENSTOCK.snapshot.";

    private static final int KEY_BYTES = 32;

    private final NatsBroker broker;
    private final JetStream jetStream;
    private final StreamBackups backups;
    private final ObjectMapper json;
    private final SecureRandom random = new SecureRandom();

    NatsSnapshotStorage(NatsBroker broker, JetStream jetStream, StreamBackups backups, ObjectMapper json) {
        this.broker = broker;
        this.jetStream = jetStream;
        this.backups = backups;
        this.json = json;
    }

    @Override
    public Taken take(Place place, JsonNode config, boolean withConsumers, LongConsumer progress) {
        delete(place);
        String stream = config.path("name").asText();
        StreamInfo info = JetStream.ifThere(() -> api(place).stream(place.account(), stream))
                .orElseThrow(() -> ProblemException.of(ErrorCode.STATE_CONFLICT, "The stream was deleted."));
        ObjectNode store = createStore(place, info);
        // The archive comes to one connection, so that must have its whole life before it.
        broker.release(place.account());
        return broker.withConnection(place.account(), connection -> {
            try {
                Chunks chunks = new Chunks(place, store.at("/subjects/0").asText(), chunkBytes(connection), progress);
                Taken received = receive(connection, place, info, withConsumers, chunks);
                JsonNode sealed = api(place)
                        .ensure(place.account(), "STREAM.UPDATE." + storeName(place), store.put("sealed", true));
                if (new StreamInfo(sealed).messages() != chunks.count) {
                    throw foreignMessage();
                }
                return received;
            } catch (IOException e) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The snapshot broke off: " + e.getMessage() + ".");
            }
        });
    }

    private ObjectNode createStore(Place place, StreamInfo origin) {
        JsonNode config = origin.config();
        ObjectNode store = json.createObjectNode()
                .put("name", storeName(place))
                .put("description", "Holds a snapshot. Delete the snapshot to remove it.")
                .put("storage", "file")
                .put("discard", "new")
                .put("num_replicas", config.path("num_replicas").asInt());
        store.set("placement", config.get("placement"));
        // Each attempt has its own subject, so one that lost its lease stores nothing more.
        store.putArray("subjects").add(CHUNK_SUBJECTS + NUID.nextGlobal());
        store = MetadataFlag.DELETION_PROTECTION.set(
                MetadataFlag.SINGLE_REPLICA.set(
                        store, config.path("num_replicas").asInt() == 1),
                true);
        try {
            api(place).ensure(place.account(), "STREAM.CREATE." + storeName(place), store);
        } catch (ProblemException refused) {
            if (!Integer.valueOf(MAX_BYTES_REQUIRED).equals(refused.params().get("err_code"))) {
                throw refused;
            }
            long bytes = origin.bytes();
            store.put("max_bytes", bytes + bytes / 8 + CHUNK_BYTES);
            api(place).ensure(place.account(), "STREAM.CREATE." + storeName(place), store);
        }
        return store;
    }

    private Taken receive(Connection connection, Place place, StreamInfo info, boolean withConsumers, Chunks chunks)
            throws IOException {
        PrivateConsumers privateConsumers =
                withConsumers ? privateConsumers(place, info.name()) : PrivateConsumers.NONE;
        try (SnapshotReceiver receiver = new SnapshotReceiver(connection)) {
            ObjectNode request = json.valueToTree(receiver.request());
            JsonNode state = api(place)
                    .call(
                            place.account(),
                            "STREAM.SNAPSHOT." + info.name(),
                            request.put("no_consumers", !withConsumers))
                    .path("state");
            MessageDigest digest = sha256();
            byte[] key = new byte[KEY_BYTES];
            random.nextBytes(key);
            receiver.transferTo(new DigestOutputStream(new CipherOutputStream(chunks, cipher(key)), digest));
            chunks.flush();
            return new Taken(
                    info.config(),
                    state.path("messages").asLong(),
                    withConsumers ? state.path("consumer_count").asLong() : 0,
                    privateConsumers,
                    state.path("bytes").asLong(),
                    chunks.stored,
                    new Secrets(HexFormat.of().formatHex(key), HexFormat.of().formatHex(digest.digest())));
        }
    }

    private PrivateConsumers privateConsumers(Place place, String stream) {
        // A snapshot leaves out the standby consumers of a failover mirror.
        List<ConsumerInfo> all = api(place).consumers(place.account(), stream).stream()
                .filter(one -> !one.json().path("standby").asBoolean())
                .toList();
        return new PrivateConsumers(
                all.stream().flatMap(one -> one.connectorId().stream()).toList(),
                all.stream()
                        .map(ConsumerInfo::config)
                        .filter(config -> config.path("sourcing").asBoolean()
                                && !config.path("direct").asBoolean())
                        .count());
    }

    /** Stores what is written as messages of one size. */
    private final class Chunks extends OutputStream {
        private final Place place;
        private final String subject;
        private final ByteBuffer buffer;
        private final LongConsumer progress;
        private long stored;
        private long count;

        Chunks(Place place, String subject, int chunkBytes, LongConsumer progress) {
            this.place = place;
            this.subject = subject;
            this.buffer = ByteBuffer.allocate(chunkBytes);
            this.progress = progress;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; ) {
                int fitting = Math.min(length - done, buffer.remaining());
                buffer.put(bytes, offset + done, fitting);
                done += fitting;
                if (!buffer.hasRemaining()) {
                    flush();
                }
            }
        }

        @Override
        public void flush() {
            if (buffer.position() > 0) {
                JsonNode ack = jetStream.publish(
                        place.account(), subject, Map.of(), Arrays.copyOf(buffer.array(), buffer.position()));
                if (ack.path("seq").asLong() != ++count) {
                    throw foreignMessage();
                }
                stored += buffer.position();
                buffer.clear();
                progress.accept(stored);
            }
        }
    }

    @Override
    public void restore(Place place, ObjectNode config, Readers readers, Secrets secrets, LongConsumer progress) {
        String name = config.path("name").asText();
        boolean done = JetStream.ifThere(() -> jetStream.stream(place.account(), name))
                .filter(info -> place.snapshot()
                        .equals(info.metadata().path(StreamInfo.RESTORED_FROM).asText()))
                .isPresent();
        if (done) {
            return;
        }
        Archive archive = open(place, secrets);
        AtomicLong sent = new AtomicLong();
        try (StreamBackups.Restore restore = backups.restore(place.account(), place.region(), config, readers)) {
            // A damaged archive fails here.
            archive.transferTo(chunk -> {
                restore.write(chunk);
                progress.accept(sent.addAndGet(chunk.length));
            });
            restore.finish();
        }
    }

    @Override
    public Archive open(Place place, Secrets secrets) {
        long count = JetStream.ifThere(() -> api(place).stream(place.account(), storeName(place)))
                .orElseThrow(NatsSnapshotStorage::damaged)
                .lastSeq();
        return chunks -> {
            Cipher cipher = cipher(HexFormat.of().parseHex(secrets.key()));
            MessageDigest digest = sha256();
            for (long sequence = 1; sequence <= count; sequence++) {
                byte[] chunk = cipher.update(storedChunk(place, sequence));
                digest.update(chunk);
                chunks.accept(chunk);
            }
            if (!HexFormat.of().formatHex(digest.digest()).equals(secrets.digest())) {
                throw damaged();
            }
        };
    }

    /** An unanswered request is repeated, so that a long transfer outlasts a change of leader. */
    private byte[] storedChunk(Place place, long sequence) {
        ObjectNode query = json.createObjectNode().put("seq", sequence);
        JsonNode answer = JetStream.ifThere(
                        () -> api(place).ensure(place.account(), "STREAM.MSG.GET." + storeName(place), query))
                .orElseThrow(NatsSnapshotStorage::damaged);
        return Base64.getDecoder().decode(answer.at("/message/data").asText());
    }

    @Override
    public void delete(Place place) {
        var _ = JetStream.ifThere(() -> api(place).delete(place.account(), "STREAM.DELETE." + storeName(place)));
    }

    private JetStream api(Place place) {
        return place.region() == null ? jetStream : jetStream.in(place.region());
    }

    private static String storeName(Place place) {
        return StreamKind.SNAPSHOT_PREFIX + place.snapshot();
    }

    private static int chunkBytes(Connection connection) {
        long limit = connection.getMaxPayload();
        return limit > 0 ? (int) Math.min(CHUNK_BYTES, limit) : CHUNK_BYTES;
    }

    private static ProblemException foreignMessage() {
        return ProblemException.of(
                ErrorCode.STATE_CONFLICT, "A client published into the snapshot while it was taken.");
    }

    private static ProblemException damaged() {
        return ProblemException.of(ErrorCode.STATE_CONFLICT, "The snapshot's data is missing or damaged.");
    }

    /** Counter mode encrypts and decrypts alike. A key serves one archive, and the digest in the database authenticates it. */
    private static Cipher cipher(byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(
                    Cipher.ENCRYPT_MODE,
                    new SecretKeySpec(key, "AES"),
                    new IvParameterSpec(new byte[cipher.getBlockSize()]));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK lacks AES", e);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK lacks SHA-256", e);
        }
    }
}
