package io.penstock.protocol.text;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Gatherers;

/**
 * The names whose streams take no message until they have their schemas. An account's claims carry them, so they outlast a
 * stream. Tags are short and in lower case, so each holds a run of hashes.
 *
 * @param hashes of the names; see {@link #hash}
 */
public record BoundStreams(Set<String> hashes) {
    /** No name is bound. */
    public static final BoundStreams NONE = new BoundStreams(Set.of());

    private static final String TAG = "penstock.bound:";
    private static final int HASH_CHARS = 10;
    private static final int HASHES_PER_TAG = 24;

    /** Keeps a copy of the hashes. */
    public BoundStreams {
        hashes = Set.copyOf(hashes);
    }

    /**
     * Hashes a name.
     *
     * @param stream a stream's name
     * @return what stands for it in a tag
     */
    public static String hash(String stream) {
        UUID hash = UUID.nameUUIDFromBytes(stream.getBytes(StandardCharsets.UTF_8));
        return hash.toString().substring(36 - HASH_CHARS);
    }

    /**
     * Reads the names.
     *
     * @param tags all of an account's claims
     * @return those that the tags bind
     */
    public static BoundStreams of(Collection<String> tags) {
        Set<String> hashes = new HashSet<>();
        for (String tag : tags) {
            for (int at = TAG.length(); tag.startsWith(TAG) && at + HASH_CHARS <= tag.length(); at += HASH_CHARS) {
                hashes.add(tag.substring(at, at + HASH_CHARS));
            }
        }
        return new BoundStreams(hashes);
    }

    /**
     * Writes the names.
     *
     * @return tags that are equal for equal names
     */
    public List<String> tags() {
        return hashes.stream()
                .sorted()
                .gather(Gatherers.windowFixed(HASHES_PER_TAG))
                .map(run -> TAG + String.join("", run))
                .toList();
    }
}
