package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** Where an organisation's notices go. */
@Entity
@Table(name = "notification_channel")
public class ChannelEntity extends TenantEntity {
    public enum Type {
        EMAIL,
        WEBHOOK,
        SLACK,
        PAGERDUTY
    }

    public String name;

    @Enumerated(EnumType.STRING)
    public Type type;

    /** The e-mail address or the URL; of Slack's URL only the origin. */
    public String target;

    public boolean enabled;

    /** A webhook's signing key, Slack's URL or PagerDuty's routing key, sealed. */
    public byte[] secret;

    public long secretsVersion;

    /** Of the code that was last mailed to the address. */
    public byte[] codeMac;

    public Instant codeExpiresAt;

    /** Whether the code was entered. A member's address needs none. */
    public boolean confirmed;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
