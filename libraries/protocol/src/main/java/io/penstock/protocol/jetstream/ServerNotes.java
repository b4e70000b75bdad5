package io.penstock.protocol.jetstream;

/** The keys that a server adds to a stream's metadata. */
public final class ServerNotes {
    /** Every configuration that a server shows has it. */
    public static final String REQUIRED_LEVEL = "_nats.req.level";

    /** Says that a mirror was created with {@code mirror_direct}, and so follows its origin's deletions. */
    public static final String MIRROR_FOLLOWS = "_nats.mirror.follows";

    /** The replicas that clients read. A tool that saw another number after a restore would replace the stream. */
    public static final String SHOWN_REPLICAS = "_nats.replicas.shown";

    /** Says that a stream was a mirror of another account or domain, and may hold schedules that were cancelled there. */
    public static final String MIRRORED_EXTERNAL = "_nats.mirror.was_external";

    private ServerNotes() {}

    /** Whether a copy of a configuration leaves the key out, because the server writes it anew. */
    public static boolean isWrittenAnew(String key) {
        return key.startsWith("_nats.")
                && !key.equals(MIRROR_FOLLOWS)
                && !key.equals(SHOWN_REPLICAS)
                && !key.equals(MIRRORED_EXTERNAL);
    }
}
