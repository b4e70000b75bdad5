package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.RateLimits;
import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** A user of the broker: a name under which credentials are issued. */
@Entity
@Table(name = "broker_user")
public class UserEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String groupId;
    public String name;
    public String state;
    public boolean disabled;

    /** Whether an edge site logs in as this user. */
    @Column(updatable = false)
    public boolean edgeSite;

    /** Life of a JWT when an issue does not say; null for the default. */
    public String jwtTtl;

    /** Tags with line ends between. */
    public String tags = "";

    /** The user's own rates, for the next JWT. */
    public RateLimits rateLimits = RateLimits.NONE;

    /** A deleted user keeps its row, without a group, for the ledger. */
    public Instant deletedAt;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
