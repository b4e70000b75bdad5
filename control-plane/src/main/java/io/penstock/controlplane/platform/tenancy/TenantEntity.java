package io.penstock.controlplane.platform.tenancy;

import jakarta.persistence.Column;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;

/** A row of one organisation. */
@MappedSuperclass
public abstract class TenantEntity {
    @Id
    public String id;

    @Column(nullable = false, updatable = false)
    public String orgId;
}
