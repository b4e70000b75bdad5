package io.penstock.jetstream.config;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;

/** The number of replicas that a stream's application asked for. It is kept in the metadata, and left out of the stream's info. */
public final class DeclaredReplicas {
    /** Streams from before release 0.5.0 have no record, and nor have those of accounts that cannot raise them. */
    public static final int UNKNOWN = 0;

    private static final String KEY = "_nats.replicas.declared";

    private DeclaredReplicas() {}

    public static int of(StreamConfig config) {
        String value = config.metadata().get(KEY);
        return value == null || value.length() != 1 ? UNKNOWN : Math.max(UNKNOWN, Character.digit(value.charAt(0), 10));
    }

    public static StreamConfig set(StreamConfig config, int declared) {
        if (declared == of(config)) {
            return config;
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(KEY, (_, _) -> declared == UNKNOWN ? null : Integer.toString(declared));
        return config.toBuilder().metadata(metadata).build();
    }

    public static StreamConfig hide(StreamConfig config) {
        return set(config, UNKNOWN);
    }

    /**
     * An update with the present number declares nothing, because tools send back what they read. Nor does the control
     * plane when it adds replicas: the application still expects what it asked for.
     */
    public static int afterUpdate(StreamConfig before, int wanted, boolean management) {
        boolean keeps = wanted == before.numReplicas() || (management && wanted > before.numReplicas());
        return keeps ? of(before) : Math.max(1, wanted);
    }
}
