package io.penstock.controlplane.tenants.account;

import io.penstock.claims.RateLimits;
import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.List;
import org.hibernate.annotations.DynamicUpdate;

/**
 * A tenant's broker account: what it should be, and how far the broker has got. Generations and sync columns are written by statements
 * only, of several transactions at once; so an update writes changed columns alone.
 */
@Entity
@DynamicUpdate
@Table(name = "account")
public class AccountEntity extends TenantEntity {
    @Column(name = "project_id", updatable = false)
    public String projectId;

    public String name;

    @Column(name = "public_key")
    public String publicKey;

    public String state;

    /** JSON of {@link AccountLimits}. */
    public String limits;

    /** See {@link ChosenLimits}. */
    @Column(name = "chosen_limits")
    public String chosenLimits = "";

    /** The account's own rates. */
    @Column(name = "rate_limits")
    public RateLimits rateLimits = RateLimits.NONE;

    /** The plan's rates, lowered by spent budgets. They are copied here because account-service takes only one content for each generation. */
    @Column(name = "plan_rate_limits")
    public RateLimits planRateLimits = RateLimits.NONE;

    /** Null for the default region. */
    @Column(name = "home_region")
    public String homeRegion;

    /** The regions that it is opened to besides its home. */
    @Column(name = "other_regions")
    @Convert(converter = NamesColumn.class)
    public List<String> otherRegions = List.of();

    @Column(name = "deletion_protection")
    public boolean deletionProtection;

    /** JSON of {@link PermissionSet}, or null. */
    @Column(name = "default_permissions")
    public String defaultPermissions;

    /** JSON list of {@link SubjectMapping}. */
    public String mappings = "[]";

    /** What the broker refuses the account, in the form of {@code Restriction.because}; null for nothing. */
    public String restriction;

    /** The generation in which the restriction last changed. */
    @Column(name = "restriction_generation")
    public long restrictionGeneration;

    /** Whether the broker counts each JetStream limit as one sum over the account, which a bounded pool needs. */
    public boolean pooled;

    /** JSON of {@link Hold}, or null. */
    public String held;

    @Column(name = "deleted_at")
    public Instant deletedAt;

    /** From then on a deleted account is gone for good. */
    @Column(name = "purge_at")
    public Instant purgeAt;

    @Column(name = "desired_generation")
    public long desiredGeneration;

    @Column(name = "observed_generation")
    public long observedGeneration;

    @Column(name = "sync_state")
    public String syncState;

    @Column(name = "sync_error")
    public String syncError;

    @Column(name = "sync_since")
    public Instant syncSince;

    @Column(name = "onboarding_dismissed_at")
    public Instant onboardingDismissedAt;

    @Version
    public long version;

    @Column(name = "created_at", updatable = false)
    public Instant createdAt;

    @Column(name = "updated_at")
    public Instant updatedAt;

    /** The rates in the claims: the lower of its own and the plan's. */
    public RateLimits effectiveRateLimits() {
        return rateLimits.min(planRateLimits);
    }
}
