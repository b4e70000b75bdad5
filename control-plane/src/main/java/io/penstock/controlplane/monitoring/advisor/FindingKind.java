package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.platform.tenancy.Permission;
import java.util.Optional;

/** What the advisor looks for, with the permissions to see and to dismiss it. */
public enum FindingKind {
    ACK_WAIT_TOO_SHORT(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    REDELIVERY_STORM(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    NO_MAX_DELIVER(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    NO_DEAD_LETTERS(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    ABANDONED_CONSUMER(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    DROPPING_UNREAD(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    REFUSED_PUBLISHES(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    NO_BYTE_LIMIT(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    MEMORY_IN_PRODUCTION(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    ONE_REPLICA_IN_PRODUCTION(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    NO_REPLICA_TO_SPARE(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    EDGE_SITE_FLAPPING(Permission.CREDENTIALS_READ, Permission.CREDENTIALS_WRITE),
    CREDENTIAL_UNUSED(Permission.CREDENTIALS_READ, Permission.CREDENTIALS_WRITE),
    CREDENTIAL_EXPIRING(Permission.CREDENTIALS_READ, Permission.CREDENTIALS_WRITE),
    DEAD_LETTERS_WAITING(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    DEAD_LETTERS_REFUSED(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    ORIGIN_STALLED(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    EDGE_SITE_DISCONNECTED(Permission.CREDENTIALS_READ, Permission.CREDENTIALS_WRITE),
    CONNECTOR_STALLED(Permission.CONNECTORS_READ, Permission.CONNECTORS_WRITE),
    SNAPSHOT_FAILED(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    ARCHIVE_FULL(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    SCHEMA_VIOLATIONS(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    MQTT_MESSAGES_DROPPED(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    MQTT_PUBLISHES_REFUSED(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    MQTT_SESSIONS_FULL(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    MQTT_RETAINED_FULL(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    RETENTION_NEAR(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    CONSUMER_STUCK(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    UNROUTED_MESSAGES(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    SLOW_CONSUMERS(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    CONNECTIONS_FULL(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    STREAM_UNAVAILABLE(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    STREAM_FULL(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    STREAM_CONFLICT(Permission.STREAMS_READ, Permission.STREAMS_WRITE),
    CONSUMER_BEHIND(Permission.CONSUMERS_READ, Permission.CONSUMERS_WRITE),
    STORAGE_FULL(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    MEMORY_FULL(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    STREAMS_FULL(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    CONSUMERS_FULL(Permission.ACCOUNTS_READ, Permission.CREDENTIALS_WRITE),
    NO_STANDBY(Permission.STREAMS_READ, Permission.STREAMS_WRITE);

    private final Permission read;
    private final Permission write;

    FindingKind(Permission read, Permission write) {
        this.read = read;
        this.write = write;
    }

    /** Empty for a kind that only a later release knows. */
    public static Optional<FindingKind> of(String code) {
        return Codes.find(FindingKind.class, code);
    }

    public Permission read() {
        return read;
    }

    Permission write() {
        return write;
    }

    /** Whether a mild case is advice and a worse one a warning. */
    public boolean startsAsAdvice() {
        return this == CONSUMER_BEHIND || this == STORAGE_FULL || this == MEMORY_FULL;
    }

    @JsonValue
    public String code() {
        return Codes.of(this);
    }
}
