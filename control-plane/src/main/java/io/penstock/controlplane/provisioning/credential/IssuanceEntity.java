package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.DynamicUpdate;

/** One JWT that was given out; never the JWT or a seed itself. */
@Entity
@DynamicUpdate // Noting a connection must not undo a concurrent revocation.
@Table(name = "issuance")
public class IssuanceEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    @Column(updatable = false)
    public String userId;

    @Column(updatable = false)
    public String userName;

    @Column(updatable = false)
    public String groupId;

    public String userPublicKey;
    public String jti;

    /** The user's tags at the time, with line ends between; null for a JWT of an earlier release. */
    public String tags;

    /** pending, issued, revoked or failed; what is past its end shows as expired. */
    public String state;

    /** creds or password. */
    public String format = Issuing.CREDS;

    public String channel;
    public String issuedBy;
    public Instant issuedAt;
    public Instant expiresAt;
    public Instant revokedAt;

    /** When a rotation revokes it. */
    public Instant revokeAt;

    /** At most one JWT is issued for a user and this key. */
    public String issueKey;

    public Instant firstConnectedAt;
    public Instant lastConnectedAt;
    public String clientLang;
    public String clientVersion;
    public String clientIp;
}
