package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import org.hibernate.annotations.DynamicUpdate;

/**
 * An export offered to one account, perhaps of another organisation. The only row that two organisations see: the exporter's, and the one
 * that owns `targetPublicKey`.
 */
@Entity
@DynamicUpdate
@Table(name = "share")
public class ShareEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    @Column(updatable = false)
    public String exportId;

    @Column(updatable = false)
    public String targetPublicKey;

    /** Only within the organisation. */
    @Column(updatable = false)
    public String targetAccountId;

    /** offered, accepted, declined or revoked. */
    public String state;

    @Column(updatable = false)
    public Instant expiresAt;

    public Instant decidedAt;

    /** Unix second of the revocation: activations issued until then are void. */
    public Long revokedSecond;

    @Column(updatable = false)
    public String exporterPublicKey;

    /** Organisation and account, as they were called when the share was made. */
    @Column(updatable = false)
    public String exporterName;

    public String exportName;
    public String subject;

    @Column(updatable = false)
    public String type;

    public String description;
    public String responseType;
    public int accountTokenPosition;

    /** The activation; good for its target alone, so not secret. */
    public String token;

    /** The target's own, not shown to the exporter. */
    public String importerOrgId;

    public String importerAccountId;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;

    /** False once the export has moved to a subject that leaves the import's out. */
    boolean covers(ImportEntity row) {
        return SubjectPatterns.isWithin(row.subject, subject);
    }

    boolean isOver(Instant now) {
        return "revoked".equals(state) || (expiresAt != null && !expiresAt.isAfter(now));
    }
}
