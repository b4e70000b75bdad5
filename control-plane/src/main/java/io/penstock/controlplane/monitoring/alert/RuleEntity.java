package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.List;

/** When an account's alerts fire, and where they go. */
@Entity
@Table(name = "alert_rule")
public class RuleEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String name;
    public boolean enabled;

    /** JSON of {@link Condition}. */
    public String condition;

    public List<String> channelIds;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
