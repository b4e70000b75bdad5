package io.penstock.accountservice.store;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** A role of an account, with signing keys whose users all get the role's template. */
@Entity
@Table(name = "signing_key_group")
public class GroupEntity {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    public Long id;

    public String accountId;
    public String groupId;
    public String role;
    public String description;

    /** JSON of TemplateSpec. */
    public String template;

    @Enumerated(EnumType.STRING)
    public GroupState state;

    /** Made by this service for its own use; not shown to tenants. */
    public boolean internal;

    /** The public key whose seed the tenant holds; null if this service holds the group's keys. */
    public String tenantKey;

    /** Also set in an active group, when an older database had forgotten the removal. */
    public boolean tenantKeyRemoved;

    /** Whether users carry their own permissions in place of the template. Only for a tenant-held key. */
    public boolean unscoped;

    public Instant createdAt;

    public boolean hasLiveTenantKey() {
        return tenantKey != null && !tenantKeyRemoved && state == GroupState.ACTIVE;
    }
}
