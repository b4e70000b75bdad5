package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** An edge site. */
@Entity
@Table(name = "edge_site")
public class EdgeSiteEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    @Column(updatable = false)
    public String userId;

    public String name;

    /** The JetStream domain of its server. */
    @Column(updatable = false)
    public String domain;

    /** The region that it dials; null for the account's home region. */
    public String region;

    /** See {@link EdgeStream#write}. */
    public String edgeStreams;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
