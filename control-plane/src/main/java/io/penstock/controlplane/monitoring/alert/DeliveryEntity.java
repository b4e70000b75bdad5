package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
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

    @Column(name = "channel_id")
    public String channelId;

    /** Null for a test, like {@link #alertId}. */
    @Column(name = "account_id")
    public String accountId;

    @Column(name = "alert_id")
    public String alertId;

    /** JSON of {@link Notice}, which is also a webhook's body. */
    public String notice;

    @Enumerated(EnumType.STRING)
    public State state;

    public int attempts;

    /** The time of the next attempt; during one, the end of its lease. */
    @Column(name = "due_at")
    public Instant dueAt;

    /** The HTTP status of the last attempt. */
    public Integer status;

    public String error;

    @Column(name = "created_at")
    public Instant createdAt;

    @Column(name = "finished_at")
    public Instant finishedAt;

    void finish(State end, String why, Instant now) {
        state = end;
        error = why;
        dueAt = null;
        finishedAt = now;
    }
}
