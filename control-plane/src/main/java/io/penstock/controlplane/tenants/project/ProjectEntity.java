package io.penstock.controlplane.tenants.project;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** Groups accounts within an organisation. */
@Entity
@Table(name = "project")
public class ProjectEntity extends TenantEntity {
    public String name;
    public String description = "";

    /** development or production. */
    public String environment = "development";

    public boolean deletionProtection;

    /** The fewest replicas of a new stream, unless its creator asks for one on purpose. */
    public int minReplicas = 1;

    /** Set while accounts of a deleted project can still be restored. */
    public Instant deletedAt;

    public boolean isProduction() {
        return "production".equals(environment);
    }

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
