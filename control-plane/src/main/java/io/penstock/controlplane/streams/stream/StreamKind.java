package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.platform.web.Names;
import java.util.regex.Pattern;

/** What a stream is to the user, by the conventions that all clients keep. */
public enum StreamKind {
    /** A stream as such. */
    STREAM("", "stream", "streams"),
    /** The stream of a key-value bucket. */
    KV_BUCKET("KV_", "kv_bucket", "kv"),
    /** The stream of an object bucket. */
    OBJECT_BUCKET("OBJ_", "object_bucket", "objects");

    /** With a snapshot's id, the name of the stream that stores it. */
    public static final String SNAPSHOT_PREFIX = "PENSTOCK_SNAPSHOT_";

    private static final Pattern SNAPSHOT = Pattern.compile(SNAPSHOT_PREFIX + "snap_[0-9A-Z]{26}");

    private final String prefix;
    private final String noun;
    private final String collection;

    StreamKind(String prefix, String noun, String collection) {
        this.prefix = prefix;
        this.noun = noun;
        this.collection = collection;
    }

    /** As it stands in answers and audit events. */
    public String noun() {
        return noun;
    }

    /** The stream of a bucket. */
    public String stream(String name) {
        return prefix + name;
    }

    /** The bucket of a stream of this kind. */
    public String name(String stream) {
        return stream.substring(prefix.length());
    }

    public boolean holds(String stream) {
        return this == STREAM ? !stream.isEmpty() && !storesSnapshot(stream) : Names.isBucketStream(prefix, stream);
    }

    /** The API shows such a stream only as its snapshot. */
    public static boolean storesSnapshot(String stream) {
        return SNAPSHOT.matcher(stream).matches();
    }

    /** The address of what this stream is to the user. */
    public String path(String account, String stream) {
        return "/v1/accounts/" + account + "/" + collection + "/" + Names.inPath(name(stream));
    }

    public static StreamKind of(String stream) {
        return KV_BUCKET.holds(stream) ? KV_BUCKET : OBJECT_BUCKET.holds(stream) ? OBJECT_BUCKET : STREAM;
    }
}
