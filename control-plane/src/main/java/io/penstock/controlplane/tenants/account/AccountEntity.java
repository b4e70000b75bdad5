package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.databind.ObjectMapper;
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
    @Column(updatable = false)
    public String projectId;

    public String name;
    public String publicKey;
    public String state;

    /** JSON of {@link AccountLimits#withoutArchive}. */
    public String limits;

    public long archiveBytes;

    /** See {@link ChosenLimits}. */
    public String chosenLimits = "";

    /** JSON list of {@link LimitsDraft.Cut}. */
    public String cutLimits = "[]";

    /** The account's own rates. */
    public RateLimits rateLimits = RateLimits.NONE;

    /** The plan's rates, lowered by spent budgets. They are copied here because account-service takes only one content for each generation. */
    public RateLimits planRateLimits = RateLimits.NONE;

    /** See {@code Entitlement.tags}; separated by commas. */
    public String planTags = "";

    /** The tags of {@code BoundStreams}, separated by commas. */
    @Column(insertable = false, updatable = false)
    public String boundTags = "";

    /** Null for the default region. */
    public String homeRegion;

    /** The regions that it is opened to besides its home. */
    @Convert(converter = NamesColumn.class)
    public List<String> otherRegions = List.of();

    /** See {@link AccountRegions#standby}. Written by a statement only, so that the account's ETag stays. */
    @Column(insertable = false, updatable = false)
    public String standbyRegion;

    public boolean deletionProtection;

    /** JSON of {@link PermissionSet}, or null. */
    public String defaultPermissions;

    /** JSON list of {@link SubjectMapping}. */
    public String mappings = "[]";

    /** What the broker refuses the account, in the form of {@code Restriction.because}; null for nothing. */
    public String restriction;

    /** The generation in which the restriction last changed. */
    public long restrictionGeneration;

    /** Whether the broker counts each JetStream limit as one sum over the account, which a bounded pool needs. */
    public boolean pooled;

    /** JSON of {@link Hold}, or null. */
    public String held;

    public Instant deletedAt;

    /** From then on a deleted account is gone for good. */
    public Instant purgeAt;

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

    /** What the broker allows when the claims name no archive limit. */
    public long impliedArchiveLimit() {
        return pooled ? 0 : -1;
    }

    public void storeLimits(AccountLimits next, ObjectMapper json) {
        limits = next.withoutArchive(json).toString();
        archiveBytes = next.archiveBytes();
    }

    /** The rates in the claims: the lower of its own and the plan's. */
    public RateLimits effectiveRateLimits() {
        return rateLimits.min(planRateLimits);
    }
}
