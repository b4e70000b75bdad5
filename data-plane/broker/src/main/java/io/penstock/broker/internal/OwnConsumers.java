package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.penstock.claims.PresetMarks;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The streams on which an end user may use only the consumers that it created. Clients name consumers at random, so the user's
 * permissions allow any name and carry a {@link PresetMarks#ownConsumers mark}. Immutable; names are wire bytes.
 */
public final class OwnConsumers {
    /** The header in which the user's node names the owner of a pull or an acknowledgement. */
    public static final String HEADER = "Penstock-Owner";

    /** The key of the owner in a consumer's metadata. */
    public static final String KEY = "_nats.owner";

    /** The owner for a user who lacks the tags that identify it. No consumer has this owner. */
    public static final String NOBODY = "nobody";

    /** The request whose right also counts for acknowledgements. */
    private static final String PULL = "MSG.NEXT";

    private static final String PULLS = ".API.CONSUMER." + PULL + ".";
    private static final String ACKS = "$JS.ACK.";

    /** From this many tokens on, an acknowledgement has a domain and an account before its stream. */
    private static final int LONG_ACK_TOKENS = 11;

    private static final int OWNER_CHARS = 22;

    private final PublishRights rights;
    private final Map<String, String> ownerByStream = new HashMap<>();

    public OwnConsumers(PublishRights rights) {
        this.rights = rights;
        for (String entry : rights.allow()) {
            if (entry.startsWith(PresetMarks.CREATE_PREFIX) && entry.contains(PresetMarks.OWN_TOKEN)) {
                String[] tokens =
                        entry.substring(PresetMarks.CREATE_PREFIX.length()).split("\\.", 3);
                if (tokens.length > 1 && tokens[1].equals(PresetMarks.OWN_TOKEN)) {
                    ownerByStream.merge(tokens[0], tokens.length > 2 ? tokens[2] + " " : "", String::concat);
                }
            }
        }
        ownerByStream.replaceAll((_, ids) -> ids.isEmpty() ? NOBODY : hash(ids));
    }

    public boolean isEmpty() {
        return ownerByStream.isEmpty();
    }

    /**
     * The owner that the consumer must have for this request. Null if it needs none, because the stream has no mark or another
     * entry allows the request.
     *
     * @param request such as {@code DELETE}
     */
    public String requiredOwner(String request, String stream, String consumer) {
        String owner = ownerByStream.get(stream);
        if (owner == null) {
            return null;
        }
        String prefix = "$JS.API.CONSUMER." + request + "." + stream + ".";
        String subject = prefix + consumer;
        List<String> narrowed = List.of(prefix + "*", prefix + ">", PresetMarks.ownConsumers(stream));
        return rights.entriesFor(subject).stream()
                        .anyMatch(entry -> Subjects.isSubset(subject, entry) && !narrowed.contains(entry))
                ? null
                : owner;
    }

    /** The owner that the consumer of a pull or an acknowledgement must have. Null if it needs none, and for other subjects. */
    public String requiredOwner(String subject) {
        String[] tokens = subject.split("\\.", -1);
        int stream = subject.startsWith(ACKS)
                ? (tokens.length < LONG_ACK_TOKENS ? 2 : 4)
                : subject.startsWith("$JS.") && subject.contains(PULLS) ? tokens.length - 2 : tokens.length;
        return stream + 1 < tokens.length ? requiredOwner(PULL, tokens[stream], tokens[stream + 1]) : null;
    }

    /** @param owner the one that the sender's permissions require; null if they require none */
    public static boolean isOpenTo(ConsumerConfig consumer, String owner) {
        return owner == null || owner.equals(consumer.metadata().get(KEY));
    }

    /** End users may choose their ids, so the hash is long enough that none can find another's. */
    private static String hash(String ids) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(ids.getBytes(ISO_8859_1));
            return Base64.getUrlEncoder().encodeToString(digest).substring(0, OWNER_CHARS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
