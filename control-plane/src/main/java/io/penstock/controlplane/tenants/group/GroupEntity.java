package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** A signing-key group: a template of rights and, in account-service, the keys that sign under it. */
@Entity
@Table(name = "signing_key_group")
public class GroupEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String name;
    public String description;

    /** JSON of {@link ScopeTemplate}. */
    public String template;

    public String publicKey;
    public Long keyVersion;
    public long desiredGeneration;
    public long observedGeneration;
    public String syncState;
    public String syncError;
    public Instant syncSince;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
