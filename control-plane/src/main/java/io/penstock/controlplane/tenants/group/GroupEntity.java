package io.penstock.controlplane.tenants.group;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.Map;
import org.hibernate.annotations.DynamicUpdate;

/** A signing-key group: a template of rights and, in account-service, the keys that sign under it. */
@Entity
@DynamicUpdate
@Table(name = "signing_key_group")
public class GroupEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String name;
    public String description;

    /** JSON of {@link ScopeTemplate}, without its connections. */
    public String template;

    /** Null in a group that an earlier release made. */
    public Long userConnections;

    /** Whether the tenant holds the seed of {@link #publicKey} and signs user JWTs itself. */
    @Column(updatable = false)
    public boolean tenantHeld;

    /** Whether each user JWT brings its own permissions instead of the template's. */
    @Column(updatable = false)
    public boolean unscoped;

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

    public Map<String, Object> auditDetails() {
        return tenantHeld
                ? Map.of("name", name, "key_holder", "tenant", "public_key", publicKey, "unscoped", unscoped)
                : Map.of("name", name);
    }

    /** Whether account-service may not know the group yet, and so could not remember its deletion. */
    public boolean awaitsRegistration() {
        return keyVersion == null;
    }
}
