package io.penstock.broker.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;

/**
 * The message that ends an object's put. Subjects are wire bytes.
 *
 * @param upload the subject of the object's chunks
 * @param chunks 0 for a link, and for a deleted or empty object
 */
public record ObjectDescription(String upload, long chunks, boolean deleted, String digest) {
    /** A larger description is not parsed. */
    public static final int MAX_BYTES = 64 << 10;

    public static final String PREFIX = "$O.";

    /** A header for the bucket's leader: a leaf link has brought this description, and none of its chunks. */
    public static final String UNCHECKED = "Penstock-Unchecked";

    /** A header of a chunk that crossed a leaf link: the SHA-256 of the upload's chunks on that link so far, in URL-safe Base64. */
    public static final String DIGEST_SO_FAR = "Penstock-Digest";

    private static final String CHUNKS = ".C.";
    private static final String DESCRIPTIONS = ".M.";

    /** Libraries name an upload with 22 characters. */
    private static final int MAX_ID_LENGTH = 128;

    /** Libraries differ in the alphabet and the padding of Base64. A digest of another kind is not checked. */
    public boolean hasDigest(String sha256) {
        return !digest.startsWith("SHA-256=")
                || digest.replace('+', '-').replace('/', '_').contains(sha256);
    }

    public static boolean isChunk(String subject) {
        return subject.startsWith(CHUNKS, endOfBucket(subject));
    }

    public static boolean isDescription(String subject) {
        return subject.startsWith(DESCRIPTIONS, endOfBucket(subject));
    }

    /** The pattern of all descriptions in the bucket of this upload. */
    public static String allBeside(String upload) {
        return upload.substring(0, endOfBucket(upload)) + DESCRIPTIONS + ">";
    }

    /** Negative unless the subject belongs to a bucket. */
    private static int endOfBucket(String subject) {
        return subject.startsWith(PREFIX) ? subject.indexOf('.', PREFIX.length()) : -1;
    }

    /** Returns null unless the message is a description that names an upload. */
    public static ObjectDescription parse(String subject, byte[] json) {
        if (!isDescription(subject) || json.length > MAX_BYTES) {
            return null;
        }
        JsonNode object;
        try {
            object = JetStreamJson.read(json, JsonNode.class, false);
        } catch (InvalidJsonException _) {
            return null;
        }
        String id = object == null ? "" : object.path("nuid").asText();
        if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
            return null;
        }
        boolean deleted = object.path("deleted").asBoolean();
        boolean hasContent = !deleted && !object.path("options").hasNonNull("link");
        return new ObjectDescription(
                subject.substring(0, endOfBucket(subject)) + CHUNKS + Subjects.fromUtf8(id),
                hasContent ? Math.max(0, object.path("chunks").asLong()) : 0,
                deleted,
                object.path("digest").asText());
    }
}
