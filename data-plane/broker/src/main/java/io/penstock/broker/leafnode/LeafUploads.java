package io.penstock.broker.leafnode;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.client.SubscriptionMemory;
import io.penstock.broker.internal.ObjectDescription;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Checks the digest of each object that is put through one link. On the link's loop.
 *
 * <p>A nats-server answers "no responders" by itself while the link is down or lacks the bucket's interest. nats.go then
 * repeats the chunk late and from a buffer that it has reused, so the number of chunks is right and their content is not.
 * If the edge site then changes links, the description comes alone. So each chunk carries the digest so far, for the bucket's leader.
 */
final class LeafUploads {
    private static final byte[] OBJECTS = ObjectDescription.PREFIX.getBytes(StandardCharsets.ISO_8859_1);
    private static final String ALGORITHM = "SHA-256";

    /** Beyond this, the upload that has been silent longest is forgotten. */
    private static final int MAX_UPLOADS = 1_024;

    /** The heap bytes of an upload beside its subject. */
    private static final int UPLOAD_BYTES = 640;

    private static final int BYTES_PER_WORK_UNIT = 512;

    private static final class Upload {
        final MessageDigest digest = newDigest();
        long chunks;

        String digestSoFar() {
            try {
                return Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(((MessageDigest) digest.clone()).digest());
            } catch (CloneNotSupportedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private final Lane lane;
    private final SubscriptionMemory memory;

    /** By the subject of their chunks. */
    private final SequencedMap<String, Upload> open = new LinkedHashMap<>();

    LeafUploads(Lane lane, SubscriptionMemory memory) {
        this.lane = lane;
        this.memory = memory;
    }

    /** Returns false if the message must not go on. Its publisher has then got an error. */
    boolean admit(Envelope message) {
        if (!message.subjectSlice().startsWith(OBJECTS) || message.replySlice().isEmpty()) {
            return true;
        }
        PublishFailure failure = ObjectDescription.isChunk(message.route()) ? add(message) : finish(message);
        if (failure != null) {
            failure.send(message.account().internalClient(ConnectionKind.JETSTREAM), message.reply());
        }
        return failure == null;
    }

    private PublishFailure add(Envelope chunk) {
        Slice payload = chunk.content().payloadInArray();
        Upload upload = open.get(chunk.route());
        if (upload == null) {
            if (open.size() == MAX_UPLOADS) {
                forget(open.firstEntry().getKey());
            }
            if (!memory.tryCharge(UPLOAD_BYTES + chunk.route().length())) {
                return PublishFailure.NO_MEMORY;
            }
            upload = new Upload();
        }
        open.putLast(chunk.route(), upload);
        upload.digest.update(payload.bytes(), payload.offset(), payload.length());
        // nats.net ends some uploads with an empty chunk that it does not count.
        upload.chunks += payload.isEmpty() ? 0 : 1;
        lane.spend(payload.length() / BYTES_PER_WORK_UNIT);
        if (isForHub(chunk)) {
            chunk.content()
                    .setHeaders(
                            HeaderBlock.with(chunk.headers(), ObjectDescription.DIGEST_SO_FAR, upload.digestSoFar()));
        }
        return null;
    }

    private PublishFailure finish(Envelope message) {
        if (message.content().payloadLength() > ObjectDescription.MAX_BYTES) {
            return null;
        }
        lane.spend(message.content().payloadLength() / BYTES_PER_WORK_UNIT);
        ObjectDescription description = ObjectDescription.parse(message.route(), message.payload());
        Upload upload = description == null ? null : forget(description.upload());
        if (description == null || description.chunks() == 0) {
            return null;
        }
        if (upload == null) {
            // A new name or new metadata comes without chunks.
            if (isForHub(message)) {
                message.content().setHeaders(HeaderBlock.with(message.headers(), ObjectDescription.UNCHECKED, "true"));
            }
            return null;
        }
        if (upload.chunks < description.chunks()) {
            // A subscriber may have begun to watch a put into the other side's own bucket.
            return isForHub(message) ? PublishFailure.BROKEN_UPLOAD : null;
        }
        return description.hasDigest(upload.digestSoFar()) ? null : PublishFailure.BROKEN_UPLOAD;
    }

    private static boolean isForHub(Envelope message) {
        return message.account().streamFor(message.route()) != null;
    }

    private Upload forget(String subject) {
        Upload upload = open.remove(subject);
        if (upload != null) {
            memory.release(UPLOAD_BYTES + subject.length());
        }
        return upload;
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance(ALGORITHM);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
