package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** A machine that acts with tokens. */
@Entity
@Table(name = "service_account")
public class ServiceAccountEntity extends TenantEntity {
    @Column(updatable = false)
    public String projectId;

    public String name;
    public String description;
    public boolean disabled;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    @Column(updatable = false)
    public String createdBy;

    public Instant updatedAt;
}
