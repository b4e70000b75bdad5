package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.DynamicUpdate;

/** What the advisor keeps of one account, whose id it shares. */
@Entity
@DynamicUpdate
@Table(name = "advisor_state")
public class AdvisorStateEntity extends TenantEntity {
    /** JSON of the thresholds that the account has set. */
    public String settings;

    /** Null before the first check. A sample from before this time is ignored. */
    public Instant checkedAt;

    /** Whether the last sample showed everything. */
    public boolean complete;

    /** Findings beyond {@link AdvisorStates#MAX_FINDINGS}. */
    public int omitted;

    /** JSON of {@link Review.Memory}. */
    public String trends;

    /** JSON list of {@link Review.Entry}. */
    public String findings;
}
