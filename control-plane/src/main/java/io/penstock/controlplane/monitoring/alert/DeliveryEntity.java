package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Table;
import java.time.Instant;

/** One notice for one channel. Its id is the same in every attempt, so a receiver can drop a repeat. */
@Entity
@Table(name = "alert_delivery")
public class DeliveryEntity extends TenantEntity {
    public enum State {
        PENDING,
        DELIVERED,
        /** Every attempt failed. */
        FAILED,
        /** It was not sent, because of a quota or the channel's state. */
        DROPPED
    }

    public String channelId;

    /** Null for a test, like {@link #alertId}. */
    public String accountId;

    public String alertId;

    /** JSON of {@link Notice}, which is also a webhook's body. */
    public String notice;

    @Enumerated(EnumType.STRING)
    public State state;

    public int attempts;

    /** The time of the next attempt; during one, the end of its lease. */
    public Instant dueAt;

    /** The HTTP status of the last attempt. */
    public Integer status;

    public String error;
    public Instant createdAt;
    public Instant finishedAt;

    void finish(State end, String why, Instant now) {
        state = end;
        error = why;
        dueAt = null;
        finishedAt = now;
    }
}
