package io.penstock.controlplane.alert;

import io.penstock.controlplane.tenancy.TenantEntity;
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
        WEBHOOK
    }

    public String name;

    @Enumerated(EnumType.STRING)
    public Type type;

    /** The e-mail address or the URL. */
    public String target;

    public boolean enabled;

    /** A webhook's signing key, sealed. */
    public byte[] secret;

    /** Of the code that was last mailed to the address. */
    @Column(name = "code_mac")
    public byte[] codeMac;

    @Column(name = "code_expires_at")
    public Instant codeExpiresAt;

    /** Whether the code was entered. A member's address needs none. */
    public boolean confirmed;

    @Version
    public long version;

    @Column(name = "created_at", updatable = false)
    public Instant createdAt;

    @Column(name = "updated_at")
    public Instant updatedAt;
}
