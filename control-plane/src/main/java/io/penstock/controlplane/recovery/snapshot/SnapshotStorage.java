package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamBackups.Readers;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Moves snapshots within the broker. Calls block, can be repeated, and fail with a {@code ProblemException}. */
public interface SnapshotStorage {
    /**
     * A snapshot's place.
     *
     * @param region null where the service has one
     */
    record Place(String account, String region, String snapshot) {}

    /**
     * What a snapshot holds.
     */
    record Taken(
            JsonNode config,
            long messages,
            long consumers,
            PrivateConsumers privateConsumers,
            long streamBytes,
            long storedBytes,
            Secrets secrets) {}

    /** The ids of the connectors that have a consumer in a snapshot, and the number of mirrors and sources that do. */
    record PrivateConsumers(List<String> connectors, long copies) {
        public static final PrivateConsumers NONE = new PrivateConsumers(List.of(), 0);
    }

    /**
     * What reads a stored archive, in hex.
     *
     * @param digest the archive's SHA-256
     */
    record Secrets(String key, String digest) {}

    /**
     * Replaces what an earlier attempt stored.
     *
     * @param config the stream's, for its name
     * @param progress hears how many bytes are stored
     */
    Taken take(Place place, JsonNode config, boolean withConsumers, LongConsumer progress);

    /**
     * Makes a stream with this configuration, unless an earlier attempt has.
     *
     * @param progress hears how many bytes are sent
     */
    void restore(Place place, ObjectNode config, Readers readers, Secrets secrets, LongConsumer progress);

    /** A stored archive. */
    interface Archive {
        /** Hands over one decrypted chunk at a time, and fails after the last one unless the digest matches. */
        void transferTo(Consumer<byte[]> chunks);
    }

    /** Fails if the archive is gone or cannot be reached. */
    Archive open(Place place, Secrets secrets);

    void delete(Place place);
}
