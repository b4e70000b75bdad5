package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamBackups;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A snapshot, and the work that is due on it. */
@Entity
@Table(name = "stream_snapshot")
class SnapshotEntity {
    /**
     * {@code CREATING} ends as {@code READY} or {@code FAILED}. A restore leads from {@code READY} to {@code RESTORING} and
     * back. Every state but {@code RESTORING} can become {@code DELETING}, which the API does not show.
     */
    enum State {
        CREATING,
        READY,
        RESTORING,
        FAILED,
        DELETING
    }

    private static final ObjectMapper JSON = new ObjectMapper();

    @Id
    String id;

    String orgId;
    String accountId;
    String stream;
    String region;
    String description;
    boolean scheduled;
    boolean withConsumers;

    @Enumerated(EnumType.STRING)
    State state;

    String error;
    String config;
    long messages;
    long consumers;

    /** Separated by spaces. Null if an earlier release took the snapshot. */
    String connectorIds;

    long copyConsumers;
    long streamBytes;
    long storedBytes;
    String digest;
    String dataKey;
    String restoreConfig;
    long restoredBytes;
    int attempts;
    String leaseHolder;
    Instant leaseUntil;
    Instant createdAt;
    Instant takenAt;

    SnapshotStorage.Place place() {
        return new SnapshotStorage.Place(accountId, region, id);
    }

    SnapshotStorage.Secrets secrets() {
        return new SnapshotStorage.Secrets(dataKey, digest);
    }

    /** Who reads a stream that is restored under this name and on these subjects, given its connectors. */
    StreamBackups.Readers readers(String name, JsonNode subjects, List<String> connectors) {
        ObjectNode taken = parse(config);
        boolean ownName = name.equals(stream) || name.equals(FailoverMetadata.firstName(taken));
        // The original cannot have its subjects any more.
        boolean ownSubjects = !subjects.isEmpty() && subjects.equals(taken.path("subjects"));
        return new StreamBackups.Readers(
                connectors, ownName, !ownName && !ownSubjects, /* uploaded= */ false, List.of());
    }

    long consumersKeptFor(StreamBackups.Readers readers) {
        long ofOtherConnectors = Stream.of(Objects.toString(connectorIds, "").split(" ", -1))
                .filter(connector ->
                        !connector.isEmpty() && !readers.connectors().contains(connector))
                .count();
        return Math.max(0, consumers - ofOtherConnectors - (readers.copies() ? 0 : copyConsumers));
    }

    /** Whether the whole archive is stored. */
    boolean isTaken() {
        return state == State.READY || state == State.RESTORING;
    }

    String path() {
        return collection(accountId) + id;
    }

    static String collection(String account) {
        return "/v1/accounts/" + account + "/snapshots/";
    }

    static ObjectNode parse(String config) {
        try {
            return (ObjectNode) JSON.readTree(config);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a snapshot's stored configuration cannot be read", e);
        }
    }
}
