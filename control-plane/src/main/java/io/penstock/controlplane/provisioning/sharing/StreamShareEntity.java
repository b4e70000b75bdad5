package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** A stream that its account lets another one mirror. The owner's organisation and the target's both see the row. */
@Entity
@Table(name = "stream_share")
public class StreamShareEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    @Column(updatable = false)
    public String stream;

    /** The birth of the shared stream. Null until {@link ShareBinding} has seen a share that 0.6.0 made. */
    @Column(updatable = false)
    public String streamBirth;

    /** Whether the stream was gone at the last look. The broker does not rely on it. */
    @Column(updatable = false)
    public boolean streamGone;

    @Column(updatable = false)
    public String targetPublicKey;

    /** Only within the organisation. */
    @Column(updatable = false)
    public String targetAccountId;

    /** offered, accepted or declined. A revoked share has no row. */
    public String state;

    @Column(updatable = false)
    public Instant expiresAt;

    public Instant decidedAt;

    @Column(updatable = false)
    public String exporterPublicKey;

    @Column(updatable = false)
    public String exporterName;

    /** The activation for the requests of the target's mirrors. */
    @Column(updatable = false)
    public String apiToken;

    /** The activation for the messages that they get. */
    @Column(updatable = false)
    public String deliverToken;

    /** Set while the share is accepted; not shown to the owner. */
    public String importerOrgId;

    public String importerAccountId;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;

    boolean isExpired(Instant now) {
        return expiresAt != null && !expiresAt.isAfter(now);
    }

    String shownState(Instant now) {
        if (isExpired(now)) {
            return "expired";
        }
        return streamGone ? "ended" : state;
    }
}
