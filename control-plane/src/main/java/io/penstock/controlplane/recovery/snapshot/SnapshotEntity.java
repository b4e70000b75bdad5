package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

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

    @Column(name = "org_id")
    String orgId;

    @Column(name = "account_id")
    String accountId;

    String stream;
    String region;
    String description;
    boolean scheduled;

    @Column(name = "with_consumers")
    boolean withConsumers;

    @Enumerated(EnumType.STRING)
    State state;

    String error;
    String config;
    long messages;
    long consumers;

    @Column(name = "stream_bytes")
    long streamBytes;

    @Column(name = "stored_bytes")
    long storedBytes;

    String digest;

    @Column(name = "data_key")
    String dataKey;

    @Column(name = "restore_config")
    String restoreConfig;

    @Column(name = "restored_bytes")
    long restoredBytes;

    int attempts;

    @Column(name = "lease_holder")
    String leaseHolder;

    @Column(name = "lease_until")
    Instant leaseUntil;

    @Column(name = "created_at")
    Instant createdAt;

    @Column(name = "taken_at")
    Instant takenAt;

    SnapshotStorage.Place place() {
        return new SnapshotStorage.Place(accountId, region, id);
    }

    SnapshotStorage.Secrets secrets() {
        return new SnapshotStorage.Secrets(dataKey, digest);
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
