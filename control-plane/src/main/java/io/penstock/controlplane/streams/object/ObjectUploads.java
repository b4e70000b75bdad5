package io.penstock.controlplane.streams.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.NUID;
import io.penstock.controlplane.clients.broker.Broker;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.web.RequestBounds;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamNames;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Stores an object as NATS clients do: its chunks, then the metadata that makes it visible. One chunk is in memory at a time. A task that
 * is due after the longest upload removes the chunks that no metadata names, also when this process has died.
 */
@ApplicationScoped
class ObjectUploads implements DueHandler {
    private static final Logger LOG = Logger.getLogger(ObjectUploads.class);
    private static final String KIND = "object.upload";
    private static final int CHUNK_BYTES = 128 << 10;
    private static final Duration CLEAN_AFTER = ObjectChunks.LONGEST_TRANSFER.plusMinutes(5);

    private final StreamNames names;
    private final JetStream jetStream;
    private final ObjectItems items;
    private final AccountAccess access;
    private final AccountViews accounts;
    private final BrokerAudit audit;
    private final DueTasks tasks;
    private final Clock clock;

    ObjectUploads(
            JetStream jetStream,
            ObjectItems items,
            AccountAccess access,
            AccountViews accounts,
            BrokerAudit audit,
            DueTasks tasks,
            Clock clock,
            StreamNames names) {
        this.names = names;
        this.jetStream = jetStream;
        this.items = items;
        this.access = access;
        this.accounts = accounts;
        this.audit = audit;
        this.tasks = tasks;
        this.clock = clock;
    }

    /**
     * @param description may be null
     * @param digest the SHA-256 that the caller expects; null when it names none
     * @param size -1 when the caller names none
     */
    record Upload(
            String account,
            StoredBucket bucket,
            String name,
            String description,
            byte[] digest,
            long size,
            boolean createOnly) {}

    private record Written(long size, long chunks, byte[] digest) {}

    /** Returns the object that the upload would replace, if it may. */
    private Optional<ObjectItems.Stored> check(Upload upload) {
        Optional<ObjectItems.Stored> earlier = items.find(upload.account(), upload.bucket(), upload.name());
        if (earlier.isPresent() && upload.createOnly()) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "An object of this name exists.");
        }
        return earlier;
    }

    ObjectItems.Stored store(Upload upload, InputStream content, Transfer transfer) {
        check(upload);
        ObjectChunks chunks = new ObjectChunks(upload.account(), upload.bucket(), NUID.nextGlobal());
        String task = ref(chunks, upload.name());
        long payloadLimit = access.require(upload.account(), (scope, row) -> {
            tasks.add(scope, KIND, task, upload.account(), clock.instant().plus(CLEAN_AFTER));
            return accounts.limits(row).payloadBytes();
        });
        int chunkBytes = payloadLimit > 0 ? (int) Math.min(CHUNK_BYTES, payloadLimit) : CHUNK_BYTES;
        audit.around(
                upload.account(),
                "object.uploaded",
                ObjectItems.path(upload.account(), upload.bucket().name(), upload.name()),
                Map.of("name", upload.name()),
                () -> commit(
                        upload,
                        chunks,
                        metadata(upload, chunks, write(upload, chunks, content, transfer, chunkBytes), chunkBytes)),
                (scope, ack) -> tasks.remove(KIND, task));
        return items.get(upload.account(), upload.bucket(), upload.name());
    }

    private Written write(Upload upload, ObjectChunks chunks, InputStream content, Transfer transfer, int chunkBytes) {
        long began = System.nanoTime();
        MessageDigest digest = ObjectChunks.sha256();
        long size = 0;
        long count = 0;
        try {
            for (byte[] chunk = read(content, transfer, chunkBytes, began, size);
                    chunk.length > 0;
                    chunk = read(content, transfer, chunkBytes, began, size)) {
                size += chunk.length;
                count++;
                RequestBounds.requireUploadSize(size);
                digest.update(chunk);
                jetStream.publish(chunks.account(), chunks.subject(), Map.of(), chunk);
            }
            Written written = new Written(size, count, digest.digest());
            verify(upload, written);
            return written;
        } catch (RuntimeException failed) {
            purgeNow(chunks);
            throw failed;
        }
    }

    /** Shorter than {@code bytes} only at the end. */
    private static byte[] read(InputStream content, Transfer transfer, int bytes, long began, long before) {
        byte[] chunk = new byte[bytes];
        int filled = 0;
        try {
            while (filled < bytes) {
                int read = content.read(chunk, filled, bytes - filled);
                if (read < 0) {
                    return Arrays.copyOf(chunk, filled);
                }
                filled += read;
                if (ObjectChunks.isTooSlow(began, transfer.pausedNanos(), before + filled)) {
                    throw ProblemException.of(
                            ErrorCode.INVALID_REQUEST,
                            "The upload is slower than 32 KiB a second, or took over an hour.");
                }
            }
            return chunk;
        } catch (IOException cut) {
            throw incomplete();
        }
    }

    private static void verify(Upload upload, Written written) {
        if (upload.size() >= 0 && upload.size() != written.size()) {
            throw incomplete();
        }
        if (upload.digest() != null && !MessageDigest.isEqual(upload.digest(), written.digest())) {
            throw ProblemException.of(
                            ErrorCode.VALIDATION_FAILED,
                            "The content that arrived does not have the digest of Repr-Digest. Nothing was stored.")
                    .param("digest", ObjectChunks.formatDigest(written.digest()));
        }
    }

    private static ProblemException incomplete() {
        return ProblemException.of(ErrorCode.INVALID_REQUEST, "The body did not arrive whole. Nothing was stored.");
    }

    private ObjectNode metadata(Upload upload, ObjectChunks chunks, Written written, int chunkBytes) {
        ObjectNode meta = JsonNodeFactory.instance.objectNode().put("name", upload.name());
        if (upload.description() != null) {
            meta.put("description", upload.description());
        }
        meta.putObject("options").put("max_chunk_size", chunkBytes);
        return meta.put("bucket", upload.bucket().name())
                .put("nuid", chunks.nuid())
                .put("size", written.size())
                .put("mtime", clock.instant().toString())
                .put("chunks", written.chunks())
                .put("digest", ObjectChunks.formatDigest(written.digest()));
    }

    /** The expected sequence lets only one of two concurrent uploads replace a version, so each version's chunks get purged. */
    private JsonNode commit(Upload upload, ObjectChunks chunks, ObjectNode meta) {
        Optional<ObjectItems.Stored> earlier;
        JsonNode ack;
        try {
            String fresh = ObjectItems.subjects(upload.bucket(), upload.name()).getFirst();
            long last = jetStream
                    .lastMessage(upload.account(), chunks.stream(), fresh)
                    .map(message -> message.path("seq").asLong())
                    .orElse(0L);
            earlier = check(upload);
            long expected = earlier.map(ObjectItems.Stored::seq).orElse(last);
            ack = jetStream.publish(
                    upload.account(),
                    earlier.map(ObjectItems.Stored::subject).orElse(fresh),
                    Map.of("Nats-Rollup", "sub", "Nats-Expected-Last-Subject-Sequence", Long.toString(expected)),
                    meta.toString().getBytes(StandardCharsets.UTF_8));
        } catch (ProblemException failed) {
            // Without an answer the metadata may be stored yet; the task decides later.
            if (failed.code().status() < 500) {
                purgeNow(chunks);
            }
            throw failed;
        }
        earlier.ifPresent(old -> remove(old.chunks(upload.account(), upload.bucket()), upload.name()));
        return ack;
    }

    private void remove(ObjectChunks replaced, String name) {
        if (!purgeNow(replaced)) {
            access.require(replaced.account(), (scope, row) -> {
                tasks.add(scope, KIND, ref(replaced, name), replaced.account(), clock.instant());
                return null;
            });
        }
    }

    private boolean purgeNow(ObjectChunks chunks) {
        try {
            chunks.purge(jetStream);
            return true;
        } catch (ProblemException failed) {
            LOG.warnf(
                    "chunks %s of %s could not be deleted, will retry: %s",
                    chunks.subject(), chunks.account(), failed.getMessage());
            return false;
        }
    }

    private static String ref(ObjectChunks chunks, String name) {
        return String.join(
                " ",
                chunks.account(),
                chunks.bucket().name(),
                chunks.nuid(),
                Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public boolean removesData() {
        return true;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        String[] ref = task.ref().split(" ", 4);
        String name = new String(Base64.getDecoder().decode(ref[3]), StandardCharsets.UTF_8);
        try {
            String stream = names.live(ref[0], StreamKind.OBJECT_BUCKET.stream(ref[1]));
            ObjectChunks chunks = new ObjectChunks(ref[0], new StoredBucket(stream, ref[1]), ref[2]);
            boolean used = items.find(chunks.account(), chunks.bucket(), name)
                    .filter(stored ->
                            stored.chunks(chunks.account(), chunks.bucket()).equals(chunks))
                    .isPresent();
            if (!used) {
                chunks.purge(jetStream);
            }
        } catch (ProblemException failed) {
            // The bucket or the account is gone, or the bucket is sealed.
            if (failed.code().status() >= 500 && !failed.params().containsKey(Broker.UNKNOWN_ACCOUNT)) {
                throw failed;
            }
        }
    }
}
